import { instant } from '../../domain/ids.js';
import type { LogSeen, SeenChange } from '../../evidence/seen-changes.js';
import { groupBy } from '../../util/group-by.js';
import { describeTextEdit, limitEdits } from '../seen/describe-edits.js';
import { type FileChange, hasSameContent, toDifferences } from './differences.js';
import { getLines, getStamp, type HostFiles, isUnder } from './files.js';

/**
 * Opens the change log for one of a host's services, or for the host itself. Returns `undefined` for a service that no
 * longer runs there.
 */
export type OpenLog = (service?: string) => LogSeen | undefined;

/**
 * Logs each change under the services that use the path, or else under the host. Outside the roots, a node's own
 * readings log its files, because they can tell a release or an upgrade from an edit.
 *
 * @returns `false` if the log could not be written.
 */
export async function logFileChanges(
  changes: readonly FileChange[],
  { claims, scope }: HostFiles,
  openLog: OpenLog,
): Promise<boolean> {
  const live = Object.values(claims).filter(({ service }) => openLog(service));
  const entries = omitFolders(changes).flatMap((one) => {
    const { path } = one;
    const isInRoots = isUnder(path, scope.roots);
    if (!isInRoots && live.some(({ files }) => files.some((file) => isUnder(file, [path])))) return [];
    const change = toSeenChange(one);
    const users = live.filter(({ files, folders }) => files.includes(path) || isUnder(path, folders));
    const services = new Set(users.length > 0 ? users.map(({ service }) => service) : ['']);
    return change ? [...services].map((service) => ({ service, path, change })) : [];
  });
  for (const [service, edits] of groupBy(entries, (one) => one.service))
    if ((await openLog(service || undefined)?.(limitEdits(edits))) === false) return false;
  return true;
}

/** Leaves out a folder that came or went together with its files. */
export function omitFolders(changes: readonly FileChange[]): FileChange[] {
  const parents = new Set(changes.map(({ path }) => path.slice(0, path.lastIndexOf('/'))));
  return changes.filter(({ path, before, after }) => (before && after) || !parents.has(path));
}

function toSeenChange(change: FileChange): SeenChange | null {
  const { path, before, after, atMs, notBeforeMs } = change;
  const parts = describe(change);
  if (parts.length === 0) return null;
  return {
    at: instant(atMs),
    ...(notBeforeMs !== undefined && { notBefore: instant(notBeforeMs) }),
    key: `${path} ${after ? 'to' : 'from'} ${getStamp(after ?? before)}`,
    kind: 'edit',
    summary: `${path} ${parts.join('; ')}`,
    series: path,
  };
}

function describe(change: FileChange): readonly string[] {
  const { path, before, after } = change;
  if (!before || !after) return [after ? 'was created' : 'was deleted'];
  if (before.entry !== after.entry) return [`is now a ${after.entry}`];
  const access = (['owner', 'mode'] as const)
    .filter((kind) => before[kind] !== after[kind])
    .map((kind) => `changed ${kind} from ${before[kind]} to ${after[kind]}`);
  const edit = !hasSameContent(before, after) && toDifferences(change).find(({ kind }) => kind === 'file');
  if (!edit) return access;
  const text = edit.hunks ? describeTextEdit(path, getLines(after) ?? [], edit) : 'was replaced';
  return text === null ? access : [text, ...access];
}
