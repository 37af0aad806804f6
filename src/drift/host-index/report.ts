import type { HostChange, HostChanges } from '../../domain/drift/host-changes.js';
import { instant } from '../../domain/ids.js';
import { formatCountWithNoun, formatFirst } from '../../domain/render/format-values.js';
import { groupBy } from '../../util/group-by.js';
import { describeDifference, listChangedLines } from '../compare/render.js';
import { type FileChange, isSameVersion, listFileChanges, toDifferences } from './differences.js';
import { ALWAYS_EXCLUDED, type HostFiles, isUnder, LIMITS } from './files.js';
import { omitFolders } from './log-changes.js';
import { listNamedFiles } from './named-files.js';

export interface ReportOptions {
  readonly host: string;
  readonly sinceMs: number;
  readonly nowMs: number;
  readonly under?: readonly string[];
  /** The paths that the node's own differences show. */
  readonly shown?: readonly string[];
}

const MAX = { changes: 20, lines: 60, lineChars: 400, written: 12 };
const WRITTEN_MS = 24 * 3_600_000;

/** Lists a host's changes in a period, with their lines. */
export function reportChanges(
  files: HostFiles,
  { host, sinceMs, nowMs, under, shown = [] }: ReportOptions,
): HostChanges {
  const isWanted = (path: string) => !under || isUnder(path, under);
  const all = omitFolders(listFileChanges(files, sinceMs).filter(({ path }) => isWanted(path)));
  const changes = takeTurns(foldUndone(all.filter(({ path }) => !shown.includes(path))), files.scope.roots);
  const writtenSinceMs = Math.max(sinceMs, nowMs - WRITTEN_MS);
  const written = Object.entries(files.current)
    .filter(([path, { entry }]) => entry === 'file' && isWanted(path) && !files.past[path])
    .map(([path, { fromMs, modifiedAtMs }]) => ({ path, atMs: Math.min(fromMs, modifiedAtMs) }))
    .filter(({ atMs }) => atMs > writtenSinceMs && atMs <= files.sinceMs)
    .sort((a, b) => b.atMs - a.atMs);
  return {
    host,
    since: instant(Math.min(nowMs, Math.max(sinceMs, files.sinceMs, nowMs - LIMITS.pastMs))),
    at: instant(nowMs),
    ...(under && { under }),
    changes: changes.slice(0, MAX.changes).map(describe),
    omitted: Math.max(0, changes.length - MAX.changes),
    shownElsewhere: new Set(all.flatMap(({ path }) => (shown.includes(path) ? path : []))).size,
    written: written.slice(0, MAX.written).map(({ path, atMs }) => ({ path, at: instant(atMs) })),
    gaps: listGaps(files),
  };
}

type Folded = FileChange & { readonly undoesAtMs?: number };

/** A change and its reversal, as by a repair, are one entry. */
function foldUndone(newestFirst: readonly FileChange[]): readonly Folded[] {
  const folded = [...groupBy(newestFirst, ({ path }) => path).values()].flatMap((ofPath) => {
    const kept: Folded[] = [];
    for (const change of ofPath.toReversed()) {
      const last = kept.at(-1);
      if (last && last.undoesAtMs === undefined && isSameVersion(last.before, change.after))
        kept.splice(-1, 1, { ...change, undoesAtMs: last.atMs });
      else kept.push(change);
    }
    return kept;
  });
  return folded.sort((a, b) => b.atMs - a.atMs);
}

/** Each folder gets a line before any gets another, so that a package with a hundred files hides no other change. */
function takeTurns(newestFirst: readonly Folded[], roots: readonly string[]): readonly Folded[] {
  const turns = new Map<string, number>();
  return newestFirst
    .map((change) => {
      const root = roots.find((one) => isUnder(change.path, [one])) ?? '/';
      const folder = change.path.split('/', root.split('/').length + 1).join('/');
      turns.set(folder, (turns.get(folder) ?? 0) + 1);
      return { change, turn: (turns.get(folder) ?? 0) + Number(change.undoesAtMs !== undefined) };
    })
    .sort((a, b) => a.turn - b.turn)
    .map(({ change }) => change);
}

function describe(change: Folded): HostChange {
  const { path, atMs, undoesAtMs } = change;
  const differences = toDifferences(change);
  const lines = differences.flatMap(listChangedLines).map((line) => line.slice(0, MAX.lineChars));
  const text = differences.map(describeDifference).join('; ') || `file ${path}: only its comments or layout changed`;
  return {
    path,
    kinds: differences.map(({ kind }) => kind),
    text: undoesAtMs === undefined ? text : `${text} (back to what it was before ${instant(undoesAtMs).slice(0, 19)}Z)`,
    lines: lines.length > MAX.lines ? [...lines.slice(0, MAX.lines), `and ${lines.length - MAX.lines} more`] : lines,
    at: instant(atMs),
  };
}

/** Says where the index is blind, and which of its limits it has reached. */
export function listGaps(files: HostFiles): readonly string[] {
  const { scope, current } = files;
  const { omitted } = listNamedFiles(files, scope);
  const overLimit = Object.values(current).filter(({ content }) => content?.kind === 'over-limit').length;
  const excluded = scope.excluded.filter((one) => !ALWAYS_EXCLUDED.includes(one) && isUnder(one, scope.roots));
  return [
    scope.isCut === true &&
      `the paths beyond the limit of ${LIMITS.entries.toLocaleString('en')}, and new or deleted ones`,
    scope.lacksNamed === true && !scope.isCut && 'the files outside /etc (they could not all be listed)',
    omitted > 0 && `${formatCountWithNoun(omitted, 'path')} outside /etc (the limit is ${LIMITS.named})`,
    overLimit > 0 &&
      `the text of ${formatCountWithNoun(overLimit, 'file')} (the limit is ${LIMITS.textBytes / 1024 ** 2} MiB in all)`,
    scope.closed.length > 0 && `${formatFirst(scope.closed)} (permission denied)`,
    excluded.length > 0 && `${formatFirst(excluded)} (excluded)`,
  ].filter((gap) => gap !== false);
}
