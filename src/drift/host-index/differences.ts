import type { Difference } from '../../domain/drift/comparison.js';
import { instant } from '../../domain/ids.js';
import { buildHunks } from '../compare/hunks.js';
import { compareByKey } from '../keys/compare-keys.js';
import { describeLines, SECRET_FILE } from '../snapshot/path-facts.js';
import { joinLines } from '../snapshot/secrets.js';
import { alignLines } from '../snapshot/stored-masks.js';
import { type FileVersion, getLines, type HostFiles } from './files.js';

/** One step from a version of a path to the next. `null` stands for a path that does not exist. */
export interface FileChange {
  readonly path: string;
  readonly before: FileVersion | null;
  readonly after: FileVersion | null;
  readonly atMs: number;
  /** Set if only the interval is known. */
  readonly notBeforeMs?: number;
}

/** Lists the changes after a time, newest first. */
export const listFileChanges = ({ past, current }: HostFiles, sinceMs: number): FileChange[] =>
  Object.entries(past)
    .flatMap(([path, versions]) =>
      versions.map(({ version: before, untilMs, lastSeenMs }, at): FileChange => {
        const next = versions[at + 1];
        const after = next ? next.version : (current[path] ?? null);
        return { path, before, after, atMs: untilMs, notBeforeMs: lastSeenMs };
      }),
    )
    .filter(({ atMs }) => atMs > sinceMs)
    .reverse()
    .sort((a, b) => b.atMs - a.atMs);

/** Without both texts, the size and the time of the last write decide. */
export function hasSameContent(a: FileVersion | null, b: FileVersion | null): boolean {
  if (!a || !b || a.entry !== 'file' || b.entry !== 'file') return a?.entry === b?.entry;
  if (a.content?.kind === 'text' && b.content?.kind === 'text')
    return (
      a.content.text === b.content.text ||
      joinLines(alignLines(getLines(a) ?? [], getLines(b) ?? [])) === b.content.text
    );
  if (a.content?.kind === 'summary' && b.content?.kind === 'summary') return a.content.text === b.content.text;
  return a.sizeBytes === b.sizeBytes && a.modifiedAtMs === b.modifiedAtMs;
}

export const isSameVersion = (a: FileVersion | null, b: FileVersion | null): boolean =>
  a?.owner === b?.owner && a?.mode === b?.mode && hasSameContent(a, b);

function describeContent(version: FileVersion): string {
  const { content, sizeBytes, modifiedAtMs } = version;
  if (content?.kind === 'text') return describeLines(getLines(version) ?? []);
  if (content?.kind === 'summary') return content.text;
  const what = content?.kind === 'secret' ? SECRET_FILE : 'text not kept';
  return `${what}, ${sizeBytes} bytes, modified ${instant(modifiedAtMs)}`;
}

/** Describes a change as a node's comparison would. It is empty if only the layout of a file with keys has changed. */
export function toDifferences({ path: name, before, after, atMs }: FileChange, isFailing = false): Difference[] {
  const common = { name, basis: 'snapshot', changedAt: instant(atMs) } as const;
  const lost = before && before.entry !== after?.entry && { permissions: { owner: before.owner, mode: before.mode } };
  const access = (['owner', 'mode'] as const).flatMap((kind): Difference | [] =>
    before && after && before.entry === after.entry && before[kind] !== after[kind]
      ? { ...common, kind, healthy: before[kind], current: after[kind] }
      : [],
  );
  if (hasSameContent(before, after)) return access;
  if ([before, after].some((one) => one && one.entry !== 'file'))
    return [{ ...common, ...lost, kind: 'entry', healthy: before?.entry ?? null, current: after?.entry ?? null }];
  const text = compareLines(name, before && getLines(before), after && getLines(after), isFailing);
  if (before && after && text.hunks?.length === 0 && !text.syntaxError) return access;
  const [healthy, current] = [before && describeContent(before), after && describeContent(after)];
  return [{ ...common, ...lost, kind: 'file', healthy, current, ...text }, ...access];
}

type Lines = readonly string[] | null | undefined;

function compareLines(
  path: string,
  before: Lines,
  after: Lines,
  isFailing: boolean,
): Pick<Difference, 'hunks' | 'syntaxError'> {
  if (before === undefined || after === undefined) return {};
  const healthy = before && alignLines(before, after ?? []);
  const byKey =
    healthy && after
      ? compareByKey({ path, healthy: [healthy], current: after, unredacted: undefined, isFailing })
      : {};
  return { ...byKey, hunks: byKey.hunks ?? buildHunks(healthy, after) };
}
