import type { Comparison, Difference } from '../../domain/drift/comparison.js';
import { msBetween } from '../../domain/ids.js';
import { parseExit, parseHoldingUnit } from '../values.js';
import { isIncidental, type LineChange, rankLineChanges } from './changed-lines.js';
import {
  type Clue,
  findClassCausedBy,
  findStrongest,
  isAboutAccess,
  listClues,
  POINTS,
  type Signal,
  signalIf,
  sumPoints,
} from './clues.js';
import { containsTerm, DATA_DAMAGE, REJECTED_CONFIGURATION } from './mentions.js';
import { listNetworkSignals } from './network-signals.js';
import { isNeededPath, listPathSignals } from './path-signals.js';
import { listSettingSignals } from './setting-signals.js';

export interface RankedDifference {
  readonly difference: Difference;
  /** At {@link EXPLAINS_FAILURE} or above, the difference could explain the failure by itself. */
  readonly score: number;
  readonly reasons: readonly string[];
  /** The error or symptom that points at the difference most directly. */
  readonly message: string | null;
  /** For a file, its edits, most suspicious first. */
  readonly lines: readonly LineChange[];
}

/**
 * The score at which a change on a node is enough to explain its failure. Reaching this score requires an error that
 * names the change, or two independent pieces of evidence. Being recent is never enough.
 */
export const EXPLAINS_FAILURE = 4;

export function rankDifferences(comparison: Comparison, symptoms: readonly string[] = []): readonly RankedDifference[] {
  const clues = listClues(comparison, symptoms);
  return comparison.differences
    .map((difference) => {
      const lines = rankLineChanges(difference, comparison, clues);
      // What matters is the container that was created from the file.
      if (difference.definesContainer) return { difference, score: 0, reasons: [], message: null, lines };
      const links =
        difference.kind === 'file'
          ? listFileSignals(difference, lines, comparison, clues)
          : listSignals(difference, comparison, clues);
      const signals = [...links, ...(sumPoints(links) > 0 ? listTimeSignals(difference, comparison) : [])];
      return {
        difference,
        score: Math.max(0, sumPoints(signals)),
        reasons: signals.toSorted((a, b) => b.points - a.points).map(({ reason }) => reason),
        message: links.find(({ clue }) => clue)?.clue?.text ?? null,
        lines,
      };
    })
    .toSorted((a, b) => b.score - a.score);
}

function listSignals(difference: Difference, comparison: Comparison, clues: readonly Clue[]): readonly Signal[] {
  switch (difference.kind) {
    case 'file':
    case 'program':
    case 'entry':
    case 'owner':
    case 'mode':
    case 'attribute':
    case 'mount':
    case 'space':
    case 'certificate':
      return listPathSignals(difference, comparison, clues);
    case 'object':
      // The failure modes of pods decide which object to blame.
      return [];
    case 'data':
      return listDataSignals(clues);
    case 'listener':
    case 'lock':
      return listHolderSignals(difference, comparison, clues);
    case 'unit':
    case 'limit':
    case 'sysctl':
    case 'setting':
      return listSettingSignals(difference, comparison, clues);
    case 'job':
      return difference.current === null
        ? []
        : [
            ...listClassSignals(difference, clues),
            { points: POINTS.related, reason: "this cron job or systemd unit can stop the node's process" },
          ];
    case 'account':
    case 'clock':
      return [
        ...listClassSignals(difference, clues),
        { points: POINTS.related, reason: `the node depends on the ${difference.kind} that changed` },
      ];
    default:
      return [...listClassSignals(difference, clues), ...listNetworkSignals(difference, comparison)];
  }
}

/** Scores missing data high if the process aborted or exited with an error, and low if, say, it was killed. */
function listDataSignals(clues: readonly Clue[]): readonly Signal[] {
  const codes = clues.flatMap(({ text, isFatal }) => (isFatal && parseExit(text)?.code) || []);
  const hasAborted = clues.some(({ text, isFatal }) => isFatal && text.includes('SIGABRT'));
  const hasGivenUp = hasAborted || codes.some((code) => !KILLED_CODES.includes(code));
  const points = hasGivenUp ? POINTS.named + POINTS.weak : POINTS.weak;
  return [{ points, reason: 'the missing data files were present when the node was healthy' }];
}

/** The exit codes with which a shell or a container engine reports SIGKILL and SIGTERM. */
const KILLED_CODES = [137, 143];

const listClassSignals = ({ kind }: Difference, clues: readonly Clue[]): readonly Signal[] =>
  findStrongest(clues, (clue) => {
    const caused = findClassCausedBy(clue, kind);
    return caused ? { points: POINTS.related, reason: `the change can cause ${caused.name}` } : null;
  });

/** A port or lock that is simply free gets no points, because that is a symptom rather than a cause. */
function listHolderSignals(
  difference: Difference,
  { dependencies }: Comparison,
  clues: readonly Clue[],
): readonly Signal[] {
  const { kind, name, current } = difference;
  const isNeeded = kind === 'lock' || dependencies.ports.some((port) => name === `tcp/${port}`);
  const holder = parseHoldingUnit(current)?.replace(/\.service$/, '');
  const isOwn = holder !== undefined && holder === dependencies.unit?.replace(/\.service$/, '');
  if (current === null || isOwn || !isNeeded) return [];
  const points = current === 'unknown' ? POINTS.related : POINTS.named;
  return [
    ...listClassSignals(difference, clues),
    { points, reason: 'the node needs this port or lock, but another process holds it' },
  ];
}

/** An error about stored data may not be the configuration's fault, because the data may be missing. */
const STORED_STATE = /\b(data|database|exists?)\b/i;

function listFileSignals(
  file: Difference,
  lines: readonly LineChange[],
  comparison: Comparison,
  clues: readonly Clue[],
): readonly Signal[] {
  const isNamed = ({ text, paths }: Clue) => paths.includes(file.name) || containsTerm(text, file.name);
  if (comparison.dependencies.nearbyFiles?.includes(file.name) && !clues.some(isNamed))
    return [{ points: 0, reason: 'the file may affect the node, but no error names it' }];
  const isNewAndOpaque = file.healthy === null && file.hunks === undefined;
  if (file.current === null || isNewAndOpaque) return listPathSignals({ ...file, kind: 'entry' }, comparison, clues);
  const [top] = lines;
  // The content of keys, certificates and binary files is not stored, so only an error can link them to the failure.
  const opaqueKind = file.healthy?.startsWith('certificate') ? 'certificate' : 'program';
  if (file.hunks === undefined) return listPathSignals({ ...file, kind: opaqueKind }, comparison, clues);
  if (!top) return signalIf(!file.syntaxError, 0, 'the edit only raised limits, or changed comments or blank lines');
  const { process, startedAt, dependencies } = comparison;
  const isStartFile = dependencies.startFiles.includes(file.name);
  const isPending = process === 'running' && startedAt && file.changedAt && msBetween(startedAt, file.changedAt) > 0;
  if (isStartFile && isPending)
    return [
      {
        points: 0,
        reason: 'the file changed after the process started, so the edit is in effect only if it was reloaded',
      },
    ];
  const named = findStrongest(clues, (clue) => {
    const { text, label, paths, isFatal } = clue;
    // If the file cannot be opened, its content is not the problem.
    if (isAboutAccess(clue) || text.includes('Failed at step')) return null;
    if (isNamed(clue)) return { points: POINTS.related, reason: `${label} names the file` };
    const mayBeData = DATA_DAMAGE.test(text) || (STORED_STATE.test(text) && top.signals.length === 0);
    if (mayBeData || lines.every((line) => isIncidental(line, file, comparison))) return null;
    const isElsewhere = file.name.includes('/systemd/') || paths.some((path) => isNeededPath(path, dependencies));
    // Also match an error that starts with the file's extension, as parser errors do: `yaml: found a tab`.
    const isRejected = REJECTED_CONFIGURATION.test(text) || text.startsWith(`${file.name.split('.').at(-1)}: `);
    if (isStartFile && isFatal && !isElsewhere && isRejected)
      return { points: POINTS.related, reason: `${label} rejects the configuration` };
    return isStartFile && /\b(config|configuration|option|argument|flag|usage|syntax|parse)\b/i.test(text)
      ? { points: POINTS.weak, reason: `${label} is about configuration` }
      : null;
  });
  return [...top.signals, ...named, { points: POINTS.related, reason: 'the node reads this file' }];
}

const RECENT_MS = 30 * 60_000;

function listTimeSignals({ changedAt, wasHealthyWith }: Difference, { at }: Comparison): readonly Signal[] {
  if (wasHealthyWith) return [{ points: -POINTS.related, reason: 'the node was healthy with this value' }];
  const isRecent = changedAt !== undefined && msBetween(changedAt, at) <= RECENT_MS;
  return signalIf(isRecent, POINTS.recent, 'the change was made in the last 30 minutes');
}
