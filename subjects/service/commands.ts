import { CONFIG_READ, type ShellCall } from '../../src/domain/diagnosis/query.js';
import { quote } from '../../src/util/quote.js';
import type { NodeLayout } from './state.js';

/** Quotes a path only if it needs quotes, because people read these commands. */
const formatPath = (path: string): string => (/^[\w@+./-]+$/.test(path) ? path : quote(path));

const buildQueries = (node: NodeLayout | undefined, commands: readonly string[] = []): readonly ShellCall[] =>
  node?.hasHostAccess ? commands.map((command) => ({ kind: 'shell', host: node.host, command })) : [];

export const listLogQueries = (node?: NodeLayout): readonly ShellCall[] =>
  buildQueries(
    node,
    node?.logFiles.map((file) => `tail -n 50 ${formatPath(file)}`),
  );

const listConfigQueries = (node: NodeLayout): readonly ShellCall[] =>
  buildQueries(
    node,
    node.configFiles.map((file) => `${CONFIG_READ} ${formatPath(file)}`),
  );

/** Every file system is listed, because `df` fails on a data directory that the login user cannot enter. */
export const listDiskQueries = (node?: NodeLayout): readonly ShellCall[] =>
  buildQueries(node, node?.dataDirs.length ? ['df -Pk'] : []);

/** Medic runs only the first few queries, so one of each kind comes before a second of any kind. */
export function listFileQueries(node: NodeLayout): readonly ShellCall[] {
  const kinds = [listLogQueries(node), listConfigQueries(node), listDiskQueries(node)];
  return [...kinds.flatMap((queries) => queries.slice(0, 1)), ...kinds.flatMap((queries) => queries.slice(1))];
}
