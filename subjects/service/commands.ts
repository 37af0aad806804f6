import type { ShellCall } from '../../src/domain/diagnosis/query.js';
import { quote } from '../../src/host/quote.js';
import type { NodeLayout } from './state.js';

/** Quotes a path only if it needs quotes, because people read these commands. */
export const formatPath = (path: string): string => (/^[\w@+./-]+$/.test(path) ? path : quote(path));

const buildQueries = ({ host, hasHostAccess }: NodeLayout, commands: readonly string[]): readonly ShellCall[] =>
  hasHostAccess ? commands.map((command) => ({ kind: 'shell', host, command })) : [];

export const listLogQueries = (node: NodeLayout): readonly ShellCall[] =>
  buildQueries(
    node,
    node.logFiles.map((file) => `tail -n 50 ${formatPath(file)}`),
  );

/**
 * Builds the queries that read a node's configuration files. They leave out comments and empty lines, which make up
 * most of a packaged configuration file.
 */
export const listConfigQueries = (node: NodeLayout): readonly ShellCall[] =>
  buildQueries(
    node,
    node.configFiles.map((file) => `grep -nEv '^[[:space:]]*(#|$)' ${formatPath(file)}`),
  );

/**
 * Builds the disk usage query for a node that has data directories. It lists every file system, because `df` fails on a
 * data directory that the login user cannot enter.
 */
export const listDiskQueries = (node: NodeLayout): readonly ShellCall[] =>
  buildQueries(node, node.dataDirs.length > 0 ? ['df -Pk'] : []);
