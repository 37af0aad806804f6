import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Instant, instant } from '../../src/domain/ids.js';
import { gap, known, type Reading, unavailableGap } from '../../src/domain/monitor/reading.js';
import type { ProcessStatus } from '../../subjects/shared/processes/status.js';
import { createLeaderWatch } from '../../subjects/tikv/observe/leader-memory.js';
import { createTrendWatch } from '../../subjects/tikv/observe/trend-watch.js';
import { PROFILES } from '../../subjects/tikv/profiles.js';
import type {
  ClientPort,
  PdMember,
  PdStore,
  Probe,
  Reachability,
  Scheduling,
  Store,
  StoreState,
  TikvState,
} from '../../subjects/tikv/state.js';

/** Recordings in tests/fixtures/tikv-fault-rows. The first has no fault, and the others have one each. */
export const SCENARIOS = [
  'baseline',
  'node_kill',
  'node_kill_few_leaders',
  'node_kill_down',
  'process_pause',
  'network_partition',
  'oneway_drop_to_one_peer',
  'store_cannot_reach_pd_leader',
  'packet_loss_30',
  'latency_100ms',
  'latency_350ms',
  'bandwidth_cap',
  'cpu_throttle',
  'disk_nearly_full',
  'grpc_pause',
  'graceful_restart',
  'leader_schedule_limit_0',
  'leader_concentration',
  'leader_concentration_2',
  'leader_concentration_grant',
  'store_offline_by_mistake',
  'store_join',
  'pd_follower_kill',
  'pd_leader_kill',
  'two_pds_killed',
] as const;
export type Scenario = (typeof SCENARIOS)[number];

/** One second of a recording. */
export interface TimedState {
  /** Seconds since the fault. */
  readonly s: number;
  readonly clusterState: TikvState;
}

type RecordedStore = [
  StoreState,
  number,
  number,
  number,
  number,
  number,
  { network_slow_score?: Record<string, number> }?,
];

interface Row {
  readonly s: number;
  readonly pd: string | readonly string[];
  readonly proc: string;
  readonly check: Readonly<Record<string, number>> | 'no answer';
  readonly regions: number | 'no answer';
  readonly stores: Readonly<Record<string, RecordedStore>> | 'no answer';
  readonly status_ms: readonly (number | string)[];
  readonly err?: Readonly<Record<string, number>>;
  readonly c: readonly number[];
  readonly c_store?: Readonly<Record<string, readonly number[]>>;
  readonly avail: Readonly<Record<string, number>>;
}

interface Recording {
  readonly what: string;
  readonly fault_at_unix: number;
  readonly stores_by_id: Readonly<Record<string, string>>;
  /** Seconds from the injection of the fault to its removal. Omitted if there was no fault. */
  readonly healed_at_s?: number;
  readonly schedulers_seen?: readonly [number, readonly string[]];
  readonly capacity?: Readonly<Record<string, string>>;
  readonly unlisted_from_s?: Readonly<Record<string, number>>;
  readonly rows: readonly (Partial<Row> & { readonly s: number })[];
}

const PDS = ['pd0', 'pd1', 'pd2'];
/** Store names, in the order in which a recording's `proc` and `status_ms` fields list the stores. */
const STORES = ['tikv0', 'tikv1', 'tikv2', 'tikv3'];
const LONG_AGO_S = 3_600;
const NO_HEARTBEAT_AGE_S = 1_000_000;

export interface Replay {
  readonly moments: readonly TimedState[];
  /** Time at which the fault was removed, or the end of the recording if there was no fault. */
  readonly healedAtS: number;
}

/** Directory of the recordings, relative to the project root. */
const RECORDINGS_DIR = 'tests/fixtures/tikv-fault-rows';

/**
 * Converts a recording to the cluster states that Medic would have observed in a test cluster with full host access,
 * one per second. Anything not recorded becomes a missing reading.
 */
export function readRecording(scenario: Scenario, folder = RECORDINGS_DIR): Replay {
  const recording = JSON.parse(readFileSync(join(folder, `${scenario}.json`), 'utf8')) as Recording;
  const moments = buildTimedStates(recording);
  return { moments, healedAtS: recording.healed_at_s ?? moments.at(-1)?.s ?? 0 };
}

/**
 * Like `readRecording`, but for a cluster where Medic knows only the PD addresses, so it has no host queries or write
 * probes. PD configuration changes during the fault are inferred from the recording's description.
 */
export function readRecordingPdOnly(scenario: Scenario, folder = RECORDINGS_DIR): Replay {
  const { what, schedulers_seen, stores_by_id } = JSON.parse(
    readFileSync(join(folder, `${scenario}.json`), 'utf8'),
  ) as Recording;
  const replay = readRecording(scenario, folder);
  const [, spared] = /all stores but (\w+)/.exec(what) ?? [];
  const [, granted] = /grant-leader-scheduler for (\w+)/.exec(what) ?? [];
  const listStoreIds = (isHeld: (name: string) => boolean) =>
    Object.keys(stores_by_id).filter((id) => isHeld(stores_by_id[id] ?? ''));
  const moments = replay.moments.map(({ s, clusterState }) => {
    const isOn = s >= 0 && s < replay.healedAtS;
    const seen = { at: clusterState.at, source: 'pd' };
    const away = unavailableGap('no host can be queried', seen);
    const { pd, stores, ...health } = clusterState.health;
    const scheduling: Scheduling = {
      schedulers: known(isOn && schedulers_seen ? schedulers_seen[1] : DEFAULT_SCHEDULERS, seen),
      paused: known([], seen),
      limits: known(
        {
          leaders: isOn && what.includes('leader-schedule-limit 0') ? 0 : 4,
          halted: false,
          regions: 2_048,
          replicas: 64,
          stores: {},
        },
        seen,
      ),
      held: known(
        {
          ...(isOn && spared && { 'evict-leader-scheduler': listStoreIds((name) => name !== spared) }),
          ...(isOn && granted && { 'grant-leader-scheduler': listStoreIds((name) => name === granted) }),
        },
        seen,
      ),
      copies: known({ fewestVoters: 3, mostVoters: 3, leadersOn: [[]] }, seen),
    };
    return {
      s,
      clusterState: {
        ...clusterState,
        units: [],
        health: {
          ...health,
          pd: pd.map((member) => ({ ...member, witness: away })),
          stores: stores.map((store) => ({ ...store, witness: away })),
          probe: unavailableGap('no test writes are sent', seen),
          scheduling: health.leadership.known ? scheduling : health.scheduling,
        },
      },
    };
  });
  return { ...replay, moments };
}

const DEFAULT_SCHEDULERS = [
  'balance-hot-region-scheduler',
  'balance-leader-scheduler',
  'balance-region-scheduler',
  'evict-slow-store-scheduler',
  'evict-stopping-store-scheduler',
];

function buildTimedStates(recording: Recording): TimedState[] {
  const { rows, fault_at_unix, stores_by_id } = recording;
  const trackLeadership = createLeaderWatch();
  const trackTrends = createTrendWatch(PROFILES.real.cluster.regionHeartbeatMs);
  const heartbeats = new Map<string, number>();
  const processes = new Map<string, ProcessStatus>();
  const refusing = new Set<string>();
  const listed = rows[0]?.stores ?? {};
  const inventory = STORES.filter((name) => Object.keys(listed).some((id) => stores_by_id[id] === name));
  let row = {} as Row;
  return rows.map((changes, index) => {
    const changesWithDefaults = { err: {}, c_store: {}, ...changes };
    row = {
      ...row,
      ...changesWithDefaults,
      stores: applyStoreChanges(recording, row, changes),
      avail: { ...row.avail, ...changes.avail },
    };
    const epoch = (fault_at_unix + row.s) * 1_000;
    const at = instant(epoch);
    trackHeartbeats(heartbeats, epoch, changes.stores);
    const around = [rows[index - 1] ?? {}, rows[index + 1] ?? {}];
    const rowContext: RowContext = {
      row,
      epoch,
      at,
      names: stores_by_id,
      heartbeats,
      processes,
      refusing,
      recording,
      around,
    };
    const pd = PDS.map((name) => buildPdMember(rowContext, name));
    const leadership = trackLeadership(buildMembersReading(rowContext), pd);
    const stores = [...inventory, ...listUnknownStores(rowContext, inventory)].map((name) =>
      buildStore(rowContext, name),
    );
    return {
      s: row.s,
      clusterState: {
        at,
        profile: 'real',
        health: {
          pd,
          leadership,
          stores,
          regions: buildRegionReadings(rowContext),
          probe: known(buildProbeResult(row, stores_by_id), { at, source: 'probe' }),
          scheduling: buildScheduling(rowContext),
          trends: trackTrends({ at, leadership, stores }),
        },
        placement: gap('not requested', { at, source: 'pd' }),
      },
    };
  });
}

interface RowContext {
  readonly row: Row;
  readonly epoch: number;
  readonly at: Instant;
  readonly names: Readonly<Record<string, string>>;
  /** Time of the last heartbeat in epoch milliseconds, keyed by store ID. */
  readonly heartbeats: Map<string, number>;
  readonly processes: Map<string, ProcessStatus>;
  readonly recording: Recording;
  /** Stores whose client port refused the most recent connection attempt. */
  readonly refusing: Set<string>;
  /** The previous and next rows. */
  readonly around: readonly Partial<Row>[];
}

/** Merges store changes and drops tombstoned stores, whose removal the rows do not record. */
function applyStoreChanges(
  { unlisted_from_s = {} }: Recording,
  before: Row,
  now: Partial<Row> & { s: number },
): Row['stores'] {
  const merged = mergeStores(before.stores, now.stores);
  if (merged === 'no answer') return merged;
  const stays = ([id]: readonly [string, RecordedStore]) => now.s < (unlisted_from_s[id] ?? Number.POSITIVE_INFINITY);
  return Object.fromEntries(Object.entries(merged).filter(stays));
}

/** Returns the stores that PD lists but that are not in the inventory. */
function listUnknownStores({ row, names }: RowContext, inventory: readonly string[]): string[] {
  const listed = row.stores === 'no answer' ? [] : Object.keys(row.stores);
  return listed.map((id) => names[id] ?? `store-${id}`).filter((name) => !inventory.includes(name));
}

function mergeStores(before: Row['stores'] | undefined, now: Row['stores'] | undefined): Row['stores'] {
  if (now === undefined) return before ?? 'no answer';
  if (now === 'no answer' || before === 'no answer' || before === undefined) return now;
  return { ...before, ...now };
}

const findPdLeader = ({ pd }: Row): string | null =>
  (typeof pd === 'string' ? [pd] : pd).find((answer) => PDS.includes(answer)) ?? null;

function buildMembersReading({ row, at }: RowContext) {
  const seen = { at, source: 'pd GET /pd/api/v1/members' };
  const leader = findPdLeader(row);
  if (leader === null) return gap(`no leader: ${[row.pd].flat().join('; ')}`, seen);
  return known(
    { members: PDS.map((name) => ({ name })), leader: { name: leader }, etcd_leader: { name: leader } },
    seen,
  );
}

const isPdDown = ({ pd }: Row, name: string): boolean => typeof pd !== 'string' && pd[PDS.indexOf(name)] === 'refused';

function buildPdMember(rowContext: RowContext, name: string): PdMember {
  const { row, at } = rowContext;
  const seen = { at, source: name };
  const processStatus = updateProcessStatus(rowContext, name, isPdDown(row, name) ? '-' : 'S');
  const healthy = PDS.filter((pd) => !isPdDown(row, pd)).length >= 2;
  const dead = isPdDown(row, name);
  return {
    name,
    clientUrl: `http://${name}:2379`,
    reach: known<Reachability>(dead ? { kind: 'refused' } : { kind: 'answers', status: 200, ms: 3 }, seen),
    startedAt:
      (processStatus.starts ?? 1) > 1 && !dead ? known(processStatus.startedAt, seen) : gap('not recorded', seen),
    quorum: dead ? gap('connection refused', seen) : known({ healthy, reason: healthy ? '' : 'RAFT NO LEADER' }, seen),
    witness: known(processStatus, seen),
  };
}

/** Updates a process's status from its Linux process state letter. */
function updateProcessStatus({ at, epoch, processes }: RowContext, name: string, stateCode: string): ProcessStatus {
  const before = processes.get(name) ?? buildRunningStatus(instant(epoch - LONG_AGO_S * 1_000), 1);
  const now = getNextProcessStatus(before, stateCode, at);
  processes.set(name, now);
  return now;
}

function getNextProcessStatus(before: ProcessStatus, stateCode: string, at: Instant): ProcessStatus {
  if ('-Z'.includes(stateCode))
    return before.state === 'exited'
      ? before
      : { ...before, state: 'exited', pid: null, finishedAt: at, exitCode: 137, signal: 'SIGKILL' };
  const { isStarting, ...started } = before;
  // One start can span several rows.
  if (stateCode === 'N' && isStarting && before.state === 'running') return before;
  const next = buildRunningStatus(at, (before.starts ?? 1) + 1);
  if (stateCode === 'N') return { ...next, isStarting: true };
  return before.state === 'exited' ? next : { ...started, state: stateCode === 'T' ? 'paused' : 'running' };
}

const buildRunningStatus = (startedAt: Instant, starts: number): ProcessStatus => ({
  state: 'running',
  stoppedByRequest: false,
  pid: 1_000 + starts,
  startedAt,
  finishedAt: null,
  exitCode: null,
  signal: null,
  starts,
});

function buildStore(rowContext: RowContext, name: string): Store {
  const { row, at } = rowContext;
  const index = STORES.indexOf(name);
  return {
    name,
    pd: buildPdStore(rowContext, name),
    reach: buildReachability(rowContext, index),
    clientPort: inferClientPort(rowContext, name),
    witness:
      index < 0
        ? gap(`${name} is not in the inventory`, { at, source: 'host' })
        : known(updateProcessStatus(rowContext, name, getProcessStateLetter(row, index)), { at, source: 'host' }),
  };
}

/**
 * Returns a store's process state letter. Returns `N` (starting) if the host shows the process but its port refuses
 * connections.
 */
function getProcessStateLetter({ proc, status_ms }: Row, index: number): string {
  const stateCode = proc[index] ?? 'S';
  return status_ms[index] === 'refused' && !'-ZT'.includes(stateCode) ? 'N' : stateCode;
}

/**
 * Infers the state of a store's client port from the recorded load client's results.
 *
 * Medic probes the port in every sample, but the load client contacted it only when looking for a leader. The port is
 * therefore assumed to keep its last known state for as long as the process runs. A `NotLeader` redirect shows that the
 * port is open. A refusal in only one row is ignored.
 */
function inferClientPort({ row, names, at, refusing, around }: RowContext, name: string): Reading<ClientPort> {
  const seen = { at, source: `${name} client port` };
  const id = Object.keys(names).find((one) => names[one] === name) ?? '';
  const refuses = ({ err }: Partial<Row>) => err?.[`s${id} rpc Unavailable: connection refused`] !== undefined;
  const isAnswered = Object.keys(row.err ?? {}).some((kind) => kind.startsWith(`s${id} NotLeader`));
  if (refuses(row) && around.some(refuses)) refusing.add(name);
  else if (isAnswered || (row.c_store?.[id]?.[0] ?? 0) > 0) refusing.delete(name);
  const isGone = row.status_ms[STORES.indexOf(name)] === 'refused';
  if (isGone) refusing.delete(name);
  return known({ kind: isGone || refusing.has(name) ? 'refused' : 'open' }, seen);
}

/**
 * Returns the state of PD's schedulers. Some recordings contain a single list of the schedulers, taken during the
 * fault. That list is assumed to apply from then until the fault is removed.
 */
function buildScheduling({ row, at, recording }: RowContext): Scheduling {
  const seen = { at, source: 'pd GET /pd/api/v1/schedulers' };
  const none = gap('not recorded', seen);
  const { schedulers_seen: [fromS, names] = [Number.POSITIVE_INFINITY, []], healed_at_s = 0 } = recording;
  const isSeen = row.s >= fromS && row.s < healed_at_s;
  return { schedulers: isSeen ? known(names, seen) : none, paused: none, limits: none, held: none };
}

/**
 * Returns the reachability of a store's status port. An isolated timeout counts as a missing reading, because the
 * recorder waited only 0.9 s, whereas Medic waits 3 s. The recorder itself was also busy once every three seconds,
 * which could cause a timeout.
 */
function buildReachability({ row, at, around }: RowContext, index: number): Reading<Reachability> {
  const status = row.status_ms[index] ?? '-';
  const seen = { at, source: 'GET /status' };
  const isLone = around.every(({ status_ms = [] }) => typeof (status_ms[index] ?? 0) === 'number');
  if (status === 'timeout' && isLone) return gap('a single timeout, attributed to the recorder', seen);
  if (typeof status === 'number') return known({ kind: 'answers', status: 200, ms: status }, seen);
  if (status === 'refused') return known({ kind: 'refused' }, seen);
  return status === 'timeout'
    ? known({ kind: 'silent', afterMs: 900, connected: true }, seen)
    : gap('not queried', seen);
}

function buildPdStore(rowContext: RowContext, name: string): Reading<PdStore | null> {
  const { row, at, names } = rowContext;
  const seen = { at, source: 'pd GET /pd/api/v1/stores' };
  if (row.stores === 'no answer') return gap('no answer from any PD member', seen);
  const { stores } = row;
  const id = Object.keys(stores).find((one) => (names[one] ?? `store-${one}`) === name) ?? '';
  const store = stores[id];
  if (!store) return known(null, seen);
  const [state, leaders, regions, pendingPeers, slowScore, , more] = store;
  const scores = Object.entries(more?.network_slow_score ?? {}).map(([about, score]) => [names[about] ?? about, score]);
  return known(
    {
      id,
      state,
      lastHeartbeat: getLastHeartbeat(rowContext, id),
      startedAt: instant(estimateStoreStart(rowContext, id)),
      leaders,
      regions,
      leaderScore: leaders,
      regionScore: regions,
      pendingPeers,
      slowScore: slowScore || null,
      networkSlowScores: Object.fromEntries(scores),
      available: row.avail[id] === undefined ? '9.7GiB' : `${(row.avail[id] / 2 ** 20).toFixed(1)}MiB`,
      capacity: rowContext.recording.capacity?.[id] ?? '10GiB',
    },
    seen,
  );
}

/**
 * Returns a store's last heartbeat, or `null` if it never sent one. PD reports such a store's heartbeat as years old.
 */
function getLastHeartbeat({ heartbeats, epoch }: RowContext, id: string) {
  const last = heartbeats.get(id) ?? epoch;
  return epoch - last > NO_HEARTBEAT_AGE_S * 1_000 ? null : instant(last);
}

/**
 * Estimates a store's start time. A store listed in the first row started long ago. Any other started when it first
 * appeared.
 */
function estimateStoreStart({ recording: { rows, fault_at_unix }, epoch }: RowContext, id: string): number {
  const lists = ({ stores }: Partial<Row>) => stores !== undefined && stores !== 'no answer' && id in stores;
  const first = rows.find(lists);
  return first && first !== rows[0] ? (fault_at_unix + first.s) * 1_000 : epoch - LONG_AGO_S * 1_000;
}

/**
 * Updates each store's last heartbeat time from one row of a recording. A row always lists the stores whose heartbeat
 * is at least 12 s old, so an unlisted store must have sent one recently. If the time saved for an unlisted store is 12
 * s old or more, it is reset to 5 s ago.
 */
function trackHeartbeats(heartbeats: Map<string, number>, epoch: number, listed: Row['stores'] | undefined): void {
  const listedEntries = listed === undefined || listed === 'no answer' ? {} : listed;
  for (const [id, [, , , , , age]] of Object.entries(listedEntries)) heartbeats.set(id, epoch - age * 1_000);
  if (listed === 'no answer') return;
  for (const [id, last] of heartbeats)
    if (!(id in listedEntries) && epoch - last >= 12_000) heartbeats.set(id, epoch - 5_000);
}

function buildRegionReadings({ row, at }: RowContext): TikvState['health']['regions'] {
  const seen = { at, source: 'pd' };
  const none = gap('no answer from any PD member', seen);
  if (row.regions === 'no answer' || row.check === 'no answer' || row.stores === 'no answer')
    return { total: none, withLeader: none, pendingPeer: none, downPeer: none, missingPeer: none };
  const { check, stores } = row;
  const count = (name: string) => known(check[name] ?? 0, seen);
  return {
    total: known(row.regions, seen),
    withLeader: known(
      Object.values(stores).reduce((sum, [, leaders]) => sum + leaders, 0),
      seen,
    ),
    pendingPeer: count('pending-peer'),
    downPeer: count('down-peer'),
    missingPeer: count('miss-peer'),
  };
}

/**
 * Builds the result of Medic's read and write probe from the recorded load client's statistics. Refusals, deadline
 * errors and abandoned operations count as failures. Leader redirects are routine and do not.
 */
function buildProbeResult({ err = {}, c, c_store = {} }: Row, names: Recording['stores_by_id']): Probe {
  const kinds = Object.entries(err).filter(([kind]) => /refused|Deadline|Unavailable|GAVE UP/.test(kind));
  const failed = Math.min(
    24,
    kinds.reduce((sum, [, count]) => sum + count, 0),
  );
  const errors = Object.fromEntries(kinds.map(([kind, count]) => [kind, count]));
  const byStore = Object.fromEntries(Object.entries(c_store).map(([id, [, p50 = 0]]) => [names[id] ?? id, p50]));
  return { regionsOk: 24 - failed, regionsFailed: failed, errors, p50Ms: c[1] ?? null, p99Ms: c[2] ?? null, byStore };
}
