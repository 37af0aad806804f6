import { NO_ANSWER, type Row, type StoreCell } from './rows.js';

/** The store that a fault targets. `number` is its index in a row's `proc` and `status_ms` fields. */
export interface Target {
  readonly id: string;
  readonly number: number;
}

/** One sample (row) of the cluster's state, with the earlier samples and fault details needed to detect an event. */
export interface RowContext {
  readonly row: Row;
  /** The previous row. */
  readonly last: Row;
  /** The row before the fault. */
  readonly before: Row;
  /** The store that the fault targets, or `null` for PD faults. */
  readonly target: Target | null;
  readonly pdLeaderBefore: string;
}

/** An event to look for in recorded samples of a cluster's state, such as a store's process exiting. */
export interface SequenceEvent {
  readonly name: string;
  /**
   * Maximum difference between the event's time in the simulator and on the real cluster that still counts as a match,
   * in seconds of the `real` timing profile.
   */
  readonly toleranceS: number;
  matches(scene: RowContext): boolean;
}

/**
 * Time tolerance for effects that are immediate. A row is recorded every second, and an immediate effect appears in the
 * first or second row after its cause, so three seconds leaves a margin.
 */
const IMMEDIATE_TOLERANCE_S = 3;
/** Time tolerance for events that depend on a Raft election. The election timeout is random, between 10 and 20 s. */
const ELECTION_TOLERANCE_S = 6;
/** Tolerance for data that arrives with store heartbeats. Each store sends one every 10 s on its own schedule. */
const HEARTBEAT_TOLERANCE_S = 10;

/**
 * Threshold for a significant `network_slow_score`. The score must also have risen, so that a high score left by an
 * earlier fault does not count.
 */
const SLOW_SCORE_THRESHOLD = 80;
const MIN_SLOW_SCORE_RISE = 10;

const defineEvent = (name: string, toleranceS: number, matches: (scene: RowContext) => boolean): SequenceEvent => ({
  name,
  toleranceS,
  matches,
});

/** Builds an event that is detected from the targeted store's entry in PD's store list. */
const defineTargetEvent = (
  name: string,
  toleranceS: number,
  predicate: (now: StoreCell, before: StoreCell) => boolean,
): SequenceEvent =>
  defineEvent(name, toleranceS, ({ row, before, target }) => {
    const [now, then] = [row, before].map(
      ({ stores }) => listStoreCells(stores).find(([id]) => id === target?.id)?.[1],
    );
    return now !== undefined && then !== undefined && predicate(now, then);
  });

const defineStoresEvent = (
  name: string,
  predicate: (cells: readonly StoreCell[], scene: RowContext) => boolean,
): SequenceEvent =>
  defineEvent(name, HEARTBEAT_TOLERANCE_S, (context) => {
    const cells = listStoreCells(context.row.stores).map(([, cell]) => cell);
    return cells.length > 0 && predicate(cells, context);
  });

/**
 * Defines an event for a client error. The error must appear in two consecutive samples, because a single slow attempt
 * is normal on a busy machine.
 */
const defineClientErrorEvent = (name: string, kind: RegExp): SequenceEvent =>
  defineEvent(name, IMMEDIATE_TOLERANCE_S, ({ row, last }) =>
    [row, last].every(({ err }) => Object.keys(err).some((key) => kind.test(key))),
  );

const defineOperatorEvent = (name: string): SequenceEvent =>
  defineEvent(`operators ${name}`, IMMEDIATE_TOLERANCE_S, ({ row: { ops } }) =>
    Object.keys(ops).some((key) => key.startsWith(name)),
  );

/** The events to detect between the injection of the fault and its removal. `T` stands for the targeted store. */
export const FAULT_EVENTS: readonly SequenceEvent[] = [
  defineEvent('process of T exits', IMMEDIATE_TOLERANCE_S, ({ row, target }) =>
    '-Z'.includes(row.proc[target?.number ?? -1] ?? 'S'),
  ),
  defineEvent(
    'process of T is frozen',
    IMMEDIATE_TOLERANCE_S,
    ({ row, target }) => row.proc[target?.number ?? -1] === 'T',
  ),
  defineEvent(
    'status port of T refuses connections',
    IMMEDIATE_TOLERANCE_S,
    ({ row, target }) => row.status_ms[target?.number ?? -1] === 'refused',
  ),
  // Require timeouts in two consecutive samples, because a single one may be a delay in the sampling process itself.
  defineEvent('status port of T times out', IMMEDIATE_TOLERANCE_S, ({ row, last, target }) =>
    [row, last].every(({ status_ms }) => status_ms[target?.number ?? -1] === 'timeout'),
  ),
  defineClientErrorEvent('clients are refused', /connection refused/),
  defineClientErrorEvent('client requests time out', /DeadlineExceeded/),
  defineClientErrorEvent('clients are sent to another store', /NotLeader/),
  { ...defineClientErrorEvent('clients give up', /GAVE UP/), toleranceS: ELECTION_TOLERANCE_S },
  defineTargetEvent(
    'the first leader moves off T',
    ELECTION_TOLERANCE_S,
    ([, leaders], [, before]) => leaders < before,
  ),
  defineTargetEvent(
    'the last leader moves off T',
    ELECTION_TOLERANCE_S,
    ([, leaders], [, before]) => leaders === 0 && before > 0,
  ),
  defineEvent(
    'first pending peer',
    ELECTION_TOLERANCE_S,
    ({ row, before }) => getPendingPeerCount(row) > getPendingPeerCount(before),
  ),
  defineTargetEvent('T Disconnected', IMMEDIATE_TOLERANCE_S, ([state]) => state === 'Disconnected'),
  defineEvent('first network score about T', HEARTBEAT_TOLERANCE_S, (context) => countSlowScoreReporters(context) > 0),
  defineEvent(
    'network scores about T from all others',
    HEARTBEAT_TOLERANCE_S,
    (context) =>
      countSlowScoreReporters(context) > 0 &&
      countSlowScoreReporters(context) >= listStoreCells(context.row.stores).length - 1,
  ),
  defineTargetEvent('slow_score of T rises', HEARTBEAT_TOLERANCE_S, (now, before) => now[4] > Math.max(before[4], 1)),
  defineEvent('PD lists no stores', IMMEDIATE_TOLERANCE_S, ({ row }) => row.stores === NO_ANSWER),
  defineEvent('a PD member refuses connections', IMMEDIATE_TOLERANCE_S, ({ row }) =>
    listPdResponses(row).includes('refused'),
  ),
  defineEvent('PD says "redirect failed"', IMMEDIATE_TOLERANCE_S, ({ row }) =>
    listPdResponses(row).some((a) => a.includes('redirect failed')),
  ),
  defineEvent('PD reports a member as unhealthy', IMMEDIATE_TOLERANCE_S, ({ row }) => row.unhealthy.length > 0),
  defineEvent('PD has another leader', ELECTION_TOLERANCE_S, ({ row, pdLeaderBefore }) => {
    const [leader] = listReportedPdLeaders(row);
    return leader !== undefined && leader !== pdLeaderBefore;
  }),
  defineStoresEvent('all stores Disconnected', (cells) => cells.every(([state]) => state === 'Disconnected')),
  defineStoresEvent('no store has a slow_score', (cells) => cells.every((cell) => cell[4] === 0)),
  defineStoresEvent(
    'all stores Up again',
    (cells, { last }) => areAllStoresUp(cells) && !areAllStoresUp(listStoreCells(last.stores).map(([, cell]) => cell)),
  ),
  defineTargetEvent('T Offline', IMMEDIATE_TOLERANCE_S, ([state]) => state === 'Offline'),
  defineTargetEvent('peers leave T', IMMEDIATE_TOLERANCE_S, ([, , regions], [, , before]) => regions < before),
  defineEvent('T is not listed', ELECTION_TOLERANCE_S, ({ row, target }) => {
    const ids = listStoreCells(row.stores).map(([id]) => id);
    return target !== null && ids.length > 0 && !ids.includes(target.id);
  }),
  defineEvent('leaders move', IMMEDIATE_TOLERANCE_S, ({ row, before }) =>
    listStoreCells(row.stores).some(([id, [, leaders]]) => Math.abs(leaders - getLeaderCount(before, id)) >= 2),
  ),
  defineTargetEvent('leaders move to T', IMMEDIATE_TOLERANCE_S, ([, leaders], [, before]) => leaders > before + 1),
  defineOperatorEvent('replace-rule-offline'),
  defineOperatorEvent('evict-stopping-store'),
];

/**
 * The events to detect after the fault is removed. An event is ignored if its condition was already true just before
 * the removal.
 */
export const RECOVERY_EVENTS: readonly SequenceEvent[] = [
  defineEvent(
    'status port of T responds',
    IMMEDIATE_TOLERANCE_S,
    ({ row, target }) => typeof row.status_ms[target?.number ?? -1] === 'number',
  ),
  defineEvent(
    'no peer is pending',
    ELECTION_TOLERANCE_S,
    ({ row, before }) => getPendingPeerCount(row) <= getPendingPeerCount(before),
  ),
  defineTargetEvent('T Up', HEARTBEAT_TOLERANCE_S, ([state]) => state === 'Up'),
  defineTargetEvent(
    'T Up and busy',
    HEARTBEAT_TOLERANCE_S,
    ([state, , , , , , others]) => state === 'Up' && others?.is_busy === true,
  ),
  defineTargetEvent('leaders return to T', HEARTBEAT_TOLERANCE_S, ([, leaders]) => leaders > 0),
  defineEvent('PD reports all members as healthy', IMMEDIATE_TOLERANCE_S, ({ row }) => row.unhealthy.length === 0),
  defineEvent('PD has a leader', ELECTION_TOLERANCE_S, ({ row }) => listReportedPdLeaders(row).length > 0),
  defineStoresEvent('all stores Disconnected', (cells) => cells.every(([state]) => state === 'Disconnected')),
  defineStoresEvent('all stores Up', areAllStoresUp),
  defineStoresEvent('every store has a slow_score', (cells) => cells.every((cell) => cell[4] > 0)),
];

/** Checks that all stores are `Up`. Returns `false` for an empty list, which means that PD has no information. */
function areAllStoresUp(cells: readonly StoreCell[]): boolean {
  return cells.length > 0 && cells.every(([state]) => state === 'Up');
}

const getLeaderCount = ({ stores }: Row, id: string): number =>
  listStoreCells(stores).find(([one]) => one === id)?.[1][1] ?? 0;

const listStoreCells = (stores: Row['stores']): [string, StoreCell][] =>
  stores === NO_ANSWER ? [] : Object.entries(stores);

const listPdResponses = ({ pd }: Row): readonly string[] => (typeof pd === 'string' ? [pd] : pd);

const listReportedPdLeaders = (row: Row): string[] => listPdResponses(row).filter((answer) => /^pd-?\d+$/.test(answer));

const getPendingPeerCount = ({ check }: Row): number => (check === NO_ANSWER ? 0 : (check['pending-peer'] ?? 0));

/**
 * Counts the stores that report a high network slow score for the target, where the score has risen since before the
 * fault.
 */
function countSlowScoreReporters({ row, before, target }: RowContext): number {
  if (target === null) return 0;
  const leftovers = new Map(listStoreCells(before.stores));
  const score = (cell: StoreCell | undefined) => cell?.[6]?.network_slow_score?.[target.id] ?? 1;
  return listStoreCells(row.stores).filter(
    ([id, cell]) =>
      id !== target.id &&
      score(cell) >= SLOW_SCORE_THRESHOLD &&
      score(cell) >= score(leftovers.get(id)) + MIN_SLOW_SCORE_RISE,
  ).length;
}
