import { posix } from 'node:path';
import { getAudience } from '../../policy/secret-files.js';
import { listSteps } from '../snapshot/file-access.js';
import { type FileChange, isSameVersion } from './differences.js';
import {
  createCoverage,
  createExclusion,
  type FileVersion,
  type HostFiles,
  isUnder,
  LIMITS,
  type PastVersion,
} from './files.js';
import type { Listing } from './list-files.js';

/** A host's clock is only known to within the time that a command takes. */
const CLOCK_SLACK_MS = 2_000;

/**
 * Adds a pass to what is remembered. A path counts as created or deleted only if both passes looked for it.
 *
 * @param listing - With the content of each file that was read, or that has not changed.
 * @param lastSeenMs - When the host was last seen to match `earlier`.
 */
export function advance(
  earlier: HostFiles,
  { atMs, endedAtMs, digest, scope, entries }: Listing,
  lastSeenMs: number,
): { readonly files: HostFiles; readonly changes: readonly FileChange[] } {
  const [wasCovered, isCovered] = [createCoverage(earlier.scope), createCoverage(scope)];
  const current: Record<string, FileVersion> = Object.create(null);
  const past: Record<string, readonly PastVersion[]> = Object.assign(Object.create(null), earlier.past);
  const changes: FileChange[] = [];

  /** A file that was deleted, or moved here with its folder, has no time of its own. A folder above it has. */
  function findTime(path: string): Pick<FileChange, 'atMs' | 'notBeforeMs'> {
    for (let at = path; at !== '/'; at = posix.dirname(at)) {
      const fromMs = entries.get(at)?.fromMs ?? 0;
      if (fromMs >= lastSeenMs - CLOCK_SLACK_MS)
        return { atMs: Math.max(fromMs, lastSeenMs), ...(at !== path && { notBeforeMs: lastSeenMs }) };
    }
    return { atMs: endedAtMs, notBeforeMs: lastSeenMs };
  }

  function record(path: string, before: FileVersion | null, after: FileVersion | null): number {
    const [time, versions = []] = [findTime(path), past[path]];
    const fromMs = before?.fromMs ?? versions.at(-1)?.untilMs ?? earlier.sinceMs;
    past[path] = [...versions, { version: before, fromMs, untilMs: time.atMs, lastSeenMs: time.notBeforeMs }];
    changes.push({ path, before, after, ...time });
    return time.atMs;
  }

  for (const [path, after] of entries) {
    const before = earlier.current[path] ?? null;
    if (before && isSameVersion(before, after)) current[path] = { ...after, fromMs: before.fromMs };
    else current[path] = before || wasCovered(path) ? { ...after, fromMs: record(path, before, after) } : after;
  }
  for (const [path, before] of Object.entries(earlier.current)) {
    if (entries.has(path)) continue;
    if (isCovered(path)) record(path, before, null);
    else if (isUnder(path, scope.closed) || (scope.lacksNamed && !isUnder(path, scope.roots))) current[path] = before;
    else delete past[path];
  }
  return { files: { ...earlier, atMs, digest, scope, current, past: forgetOldest(past, atMs) }, changes };
}

const ENTRY_BYTES = 200;

function forgetOldest(past: HostFiles['past'], nowMs: number): HostFiles['past'] {
  const newestFirst = Object.entries(past)
    .flatMap(([path, versions]) => versions.slice(-LIMITS.versionsPerPath).map((one) => ({ path, one })))
    .reverse()
    .sort((a, b) => b.one.untilMs - a.one.untilMs);
  const kept: Record<string, readonly PastVersion[]> = Object.create(null);
  let bytes = 0;
  for (const { path, one } of newestFirst) {
    bytes += ENTRY_BYTES + (one.version?.content?.kind === 'text' ? one.version.sizeBytes : 0);
    if (bytes > LIMITS.pastBytes || nowMs - one.untilMs > LIMITS.pastMs) break;
    kept[path] = [one, ...(kept[path] ?? [])];
  }
  return kept;
}

export interface Restrictions {
  readonly excluded: readonly string[];
  /** @default true */
  readonly readAsRoot?: boolean;
}

/** Applies today's settings, also to what was stored before them. */
export function restrict(files: HostFiles, { excluded, readAsRoot = true }: Restrictions): HostFiles {
  const isExcluded = createExclusion(excluded);
  const entries = new Map(Object.entries(files.current));
  const withhold = (path: string, version: FileVersion): FileVersion => {
    if (readAsRoot || version.content?.kind !== 'text') return version;
    const folders = listSteps(posix.dirname(path)).map((folder) => entries.get(folder));
    const isOpen =
      [version, entries.get(path) ?? version].every(({ mode }) => getAudience(mode) === 'everyone') &&
      folders.every((folder) => folder?.entry === 'directory' && /[1357]$/.test(folder.mode));
    return isOpen ? version : { ...version, content: { kind: 'withheld', hasSecrets: version.content.hasSecrets } };
  };
  const current: Record<string, FileVersion> = Object.create(null);
  const past: Record<string, readonly PastVersion[]> = Object.create(null);
  for (const [path, version] of entries) if (!isExcluded(path)) current[path] = withhold(path, version);
  for (const [path, versions] of Object.entries(files.past))
    if (!isExcluded(path))
      past[path] = versions.map((one) => ({ ...one, version: one.version && withhold(path, one.version) }));
  return { ...files, current, past };
}
