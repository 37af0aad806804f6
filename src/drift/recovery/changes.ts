import type { Comparison, Difference } from '../../domain/drift/comparison.js';
import type { HostProcess, ProcessTable } from '../../domain/drift/processes.js';
import type { NodeRecovery, UnitEvent } from '../../domain/drift/recovery.js';
import { instant, msBetween } from '../../domain/ids.js';
import { listDifferences } from '../compare/compare.js';
import { toDifferences } from '../host-index/differences.js';
import { isNearby, listChangesSince, mergeDifferences } from '../host-index/node-view.js';
import type { Collection } from '../snapshot/collect.js';
import { getFact, isInDataDir, type Snapshot } from '../snapshot/snapshot.js';
import { alignMasks } from '../snapshot/stored-masks.js';
import type { Period } from './journal.js';

/** A node as it was during a fault. */
export interface FaultReading {
  readonly snapshot: Snapshot;
  readonly processes: ProcessTable;
  readonly notChecked: Comparison['notChecked'];
}

const MAX_DIFFERENCES = 12;
const MAX_DIFFERENCE_CHARS = 3_000;
/** A busy process that is younger than this is probably a short job, or one of Medic's own reads. */
const MIN_BUSY_MS = 10_000;

/** Lists what differs between the broken and the recovered node, except what a running service changes itself. */
export function compareReadings(
  broken: Snapshot,
  { snapshot: healthy, report, hostFiles, hash }: Pick<Collection, 'snapshot' | 'report' | 'hostFiles' | 'hash'>,
  { toMs, offsetMs }: Period,
): Pick<NodeRecovery, 'differences' | 'notChecked'> {
  const own = listDifferences({
    current: alignMasks(broken, healthy, hash),
    baseline: { atStart: healthy, latest: healthy },
    peers: [],
    isHealthy: true,
    isFailing: broken.process.state === 'stopped',
    runtimeDirs: report.runtimeDirs ?? [],
    moves: new Map(),
    clockOffsetMs: offsetMs,
  });
  const changes = hostFiles?.ok
    ? listChangesSince(hostFiles.value, { sinceMs: Date.parse(broken.at) }, (path) => isNearby(healthy, path))
    : [];
  const indexed = changes.flatMap((one) => toDifferences({ ...one, before: one.after, after: one.before }));
  const all = mergeDifferences(own, indexed, [broken, healthy]);
  const edits = all.flatMap(({ hunks = [] }) => hunks.flatMap((one) => [...one.healthy, ...one.current])).join('\n');
  const isConsequence = ({ kind, name, current, healthy: value }: Difference) => {
    if (kind === 'listener' || kind === 'lock' || kind === 'data') return true;
    if (kind === 'limit') return broken.process.runId !== healthy.process.runId;
    if (kind === 'unit' || kind === 'setting') return edits.includes(name.split('.').at(-1) ?? name);
    if (kind !== 'entry' || !isInDataDir(healthy, name) || (current !== null && value !== null)) return false;
    return getFact(current === null ? healthy : broken, { kind: 'owner', name }) === healthy.dependencies.user;
  };
  const isLate = ({ kind, name }: Difference) =>
    (kind === 'file' && (healthy.inodes[name]?.modifiedAtMs ?? 0) - offsetMs > toMs) ||
    changes.some(({ path, atMs }) => path === name && atMs > toMs);
  return limitChanges(
    all.filter((one) => !isConsequence(one)),
    isLate,
  );
}

/** Keeps as much as a ticket has room for, and nothing that was written after the recovery. */
export function limitChanges(
  all: readonly Difference[],
  isLate: (difference: Difference) => boolean,
): Pick<NodeRecovery, 'differences' | 'notChecked'> {
  const changes = all.filter((one) => !isLate(one));
  const kept = changes.slice(0, MAX_DIFFERENCES);
  const isLong = (one: Difference) => JSON.stringify(one).length > MAX_DIFFERENCE_CHARS;
  const omitted = changes.length - MAX_DIFFERENCES;
  return {
    differences: kept.map((one) => {
      const { hunks, includes, plainRules, ...brief } = one;
      return isLong(one) ? brief : one;
    }),
    notChecked: [
      ...all.filter(isLate).map(({ name }) => ({ what: name, why: 'it was written after the recovery' })),
      ...kept
        .filter(isLong)
        .map(({ name }) => ({ what: `changed lines of ${name}`, why: 'there are too many to list' })),
      ...(omitted > 0 ? [{ what: `${omitted} more differences`, why: `the limit is ${MAX_DIFFERENCES}` }] : []),
    ],
  };
}

/** Lists the processes whose end is worth reporting. A node's ordinary workers come and go. */
export const listSuspects = ({ snapshot, processes: { own, others } }: FaultReading): readonly HostProcess[] => [
  ...own.filter(({ state, holds }) => state === 'stopped' || holds),
  ...others.filter(
    ({ holds = [], startedAt }) =>
      holds.some(({ kind }) => kind !== 'cpu' && kind !== 'memory') || msBetween(startedAt, snapshot.at) >= MIN_BUSY_MS,
  ),
];

export const listResumed = ({ processes }: FaultReading, healthy: Snapshot): readonly HostProcess[] =>
  processes.own.filter(
    ({ pid, state }) =>
      state === 'stopped' && healthy.processes?.some((one) => one.pid === pid && one.state === 'running'),
  );

/** Without a journal, the age of the process still shows a start, but not who asked for it. */
export function inferStart(unit: string, broken: Snapshot | undefined, healthy: Snapshot, period: Period): UnitEvent[] {
  const { state, startedAtMs, restarts, runId } = healthy.process;
  const atMs = Math.round((startedAtMs ?? 0) - period.offsetMs);
  if (state !== 'running' || atMs < period.fromMs || atMs > period.toMs || broken?.process.runId === runId) return [];
  const isAutomatic = (restarts ?? 0) > (broken?.process.restarts ?? Number.POSITIVE_INFINITY);
  const action = isAutomatic || broken?.process.state === 'running' ? 'restart' : 'start';
  return [{ at: instant(atMs), action, unit, isOwn: true, ...(isAutomatic && { isAutomatic }) }];
}
