import type { Comparison, NamedPath } from '../../domain/drift/comparison.js';
import { instant } from '../../domain/ids.js';
import { isFrame } from '../../domain/text/tracebacks.js';
import { runAndCollect } from '../../host/collect.js';
import type { Host } from '../../host/host.js';
import { READ_AS_ROOT } from '../../host/own-traces.js';
import { isReadable } from '../../policy/classifiers/restricted-paths.js';
import { literal } from '../../policy/shell/words.js';
import type { NodeDescription } from '../../subject/members.js';
import { buildShellScript } from '../../util/shell-file.js';
import { classifyError } from '../rank/error-classes.js';
import { listNamedPaths } from '../rank/mentions.js';
import { parseStat } from '../snapshot/path-facts.js';
import { Records } from '../snapshot/records.js';
import { sortErrors } from './render-errors.js';

const MAX_PATHS = 8;
const MAX_SHOWN = 4;
const SCRIPT_SECONDS = 2;
const PATH_FACTS = ['entry', 'owner', 'mode', 'attribute', 'mount', 'space'];

interface PathSource {
  readonly node: NodeDescription;
  readonly host: Host | undefined;
  readonly clockOffsetMs: number;
  readonly signal?: AbortSignal;
}

/**
 * Reads the owner, mode, mount and free space of the paths that errors about files name. A snapshot may never have had
 * them. A container's paths are not those of its host, so they are not read.
 */
export async function readNamedPaths(comparison: Comparison, source: PathSource): Promise<readonly NamedPath[]> {
  const { node, host, clockOffsetMs, signal } = source;
  const paths = listSuspectPaths(comparison);
  if (!host || paths.length === 0 || node.runner.kind === 'container') return [];
  const request = {
    command: buildCommand(paths, node),
    timeoutMs: (SCRIPT_SECONDS + 2) * 1_000,
    maxBytes: 65_536,
    canShareConnection: true,
  };
  const records = new Records((await runAndCollect(host, request, signal)).output);
  const found = paths.flatMap((path) => describePath(path, records, clockOffsetMs) ?? []);
  // A program that cannot create one temporary file names a new one in each error.
  const getKey = ({ entries }: NamedPath) => entries[0]?.path;
  return found
    .filter((one, at) => found.findIndex((other) => getKey(other) === getKey(one)) === at)
    .slice(0, MAX_SHOWN);
}

function listSuspectPaths({ errors, dependencies }: Comparison): readonly string[] {
  const isAboutFile = (line: string) =>
    !isFrame(line) && classifyError(line).some(({ kinds }) => kinds.some((kind) => PATH_FACTS.includes(kind)));
  const paths = sortErrors(errors)
    .filter(({ isEarlier }) => !isEarlier)
    .flatMap(({ text, context = '' }) => `${text}\n${context}`.split('\n'))
    .filter(isAboutFile)
    // A host name or a module's name also has dots, but no slash.
    .flatMap((line) => line.split(/\s+/).filter((word) => word.includes('/') && !/:\/\/|HTTP\/\d/.test(word)))
    .flatMap((word) => listNamedPaths(word, dependencies.workingDirectory));
  return [...new Set(paths)].filter((path) => isReadable(literal(path))).slice(0, MAX_PATHS);
}

function buildCommand(paths: readonly string[], { sudo }: NodeDescription): string {
  const script = buildShellScript('src/drift/compare/named-paths.sh', { paths });
  if (!sudo) return script;
  const inputs = { script, seconds: SCRIPT_SECONDS, read_as_root: READ_AS_ROOT.split(' ') };
  return buildShellScript('src/drift/snapshot/script/as-root.sh', inputs);
}

function describePath(path: string, records: Records, clockOffsetMs: number): NamedPath | null {
  const nearest = records.all('nearest').get(path);
  if (nearest === undefined) return null;
  const entries = [...records.all('stat')]
    .filter(([one, text]) => text !== '' && `${nearest}/`.startsWith(`${one}/`))
    .sort(([a], [b]) => b.length - a.length)
    .map(([one, text]) => {
      const { inode, owner, mode } = parseStat(text);
      return {
        path: one,
        linksTo: records.all('link').get(one),
        type: inode.type,
        owner,
        mode,
        changedAt: instant(inode.changedAtMs - clockOffsetMs),
      };
    })
    .filter((entry) => entry.path === nearest || Number.parseInt(entry.mode, 8) % 2 === 0);
  return {
    path,
    isMissing: records.all('missing').has(path) || undefined,
    entries,
    volume: describeVolume(records.all('mount').get(path), records.all('space').get(path)),
  };
}

function describeVolume(mount = '', space = ''): string | undefined {
  const [target, type, options = ''] = mount.split(' ');
  const [freeBlocks = 0, blocks = 0, freeInodes = 0, inodes = 0] = space.split(' ').map(Number);
  const flags = options.split(',').filter((option) => ['ro', 'rw', 'noexec'].includes(option));
  const formatShare = (free: number, all: number, what: string) =>
    all > 0 ? [`${Math.floor((100 * free) / all)}% of its ${what}`] : [];
  const shares = [...formatShare(freeBlocks, blocks, 'space'), ...formatShare(freeInodes, inodes, 'inodes')];
  const name = target ? `${target} (${[type, ...flags].join(' ')})` : 'a file system';
  return shares.length > 0 ? `${name}, ${shares.join(' and ')} free` : target && name;
}
