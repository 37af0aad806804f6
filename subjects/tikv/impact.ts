import type { Target } from '../../src/domain/ids.js';
import type { Statement } from '../../src/domain/monitor/health.js';
import { getValueOrNull } from '../../src/domain/monitor/reading.js';
import { formatCountWithNoun } from '../../src/domain/render/format-values.js';
import {
  type AssessedNode,
  type GroupMargin,
  type HealthReport,
  type NodeCondition,
  type NodeObservation,
  type Outage,
  QUORUM,
  requireRole,
  type Stake,
} from '../../src/subject/health-report.js';
import { listClientGauges, listClusterGauges } from './gauges.js';
import { THRESHOLDS } from './profiles.js';
import { describeClientProblem, isFailing, sumRequests } from './state/clients.js';
import {
  doesRespond,
  findPdMember,
  findPdStore,
  findStore,
  isNotRunning,
  isTiFlashStore,
  isUnresponsive,
} from './state/lookup.js';
import { getPdStoreView, hasRecentHeartbeat, isStoreLost, knowsAllStores } from './state/pd-store-view.js';
import { countFailedRegions, getTestReads, outlastsElection } from './state/reads.js';
import type { PdMember, Store, TikvState } from './state.js';

const REGIONS: Stake = { ...QUORUM, unit: 'region' };
const NOT_MEASURED: Statement = { tone: 'unknown', text: 'The effect on clients is not measured.' };

export const TIKV_HEALTH: HealthReport<TikvState> = {
  assessClients: (state) => assessFailedReads(state) ?? assessMeasuredClients(state) ?? inferClients(state),
  observeNode(state, name) {
    const [store, member] = [findStore(state, name), findPdMember(state, name)];
    return store ? observeStore(state, store) : member && observeMember(state, member);
  },
  findOutage: (state, nodes) =>
    requireRole(nodes, 'store') ??
    requireRole(nodes, 'pd', 'PD member') ??
    findMajorityLoss(state, nodes) ??
    findFailingReads(state),
  permanentRoles: ['store', 'tiflash'],
  checkLabels: {
    'store-up': 'Leaving',
    'store-has-space': 'Low disk',
    'store-not-slow': 'Slow',
    'answers-quick': 'Slow',
    'peers-fast': 'Slow network',
    'regions-no-down-peer': 'Lagging',
    'regions-no-pending-peer': 'Lagging',
  },
  nouns: { store: 'store', tiflash: 'TiFlash store', pd: 'PD member' },
  getStake: ({ id }) => (id === 'pd' ? QUORUM : REGIONS),
  estimateMargin,
  listClientGauges,
  listGauges: listClusterGauges,
};

/** A known loss of majorities says more, because it counts every region. So does a probe that fails, because it writes. */
function assessFailedReads(state: TikvState): Statement | null {
  const reads = getTestReads(state);
  const loss = state.majorityLoss && getValueOrNull(state.majorityLoss);
  if (!reads?.failed || loss?.regions || assessMeasuredClients(state)?.tone === 'bad') return null;
  return { tone: 'bad', text: `Reads are failing on ${countFailedRegions(reads, reads.failed)}.` };
}

function findFailingReads(state: TikvState): Outage | null {
  const failed = getTestReads(state)?.failed;
  if (!failed) return null;
  const isCertain = outlastsElection(state, failed);
  return { nodes: [], reason: "Medic's test reads are failing", isCertain, isPending: !isCertain };
}

function assessMeasuredClients({ health }: TikvState): Statement | null {
  const probe = getValueOrNull(health.probe);
  const stores = Object.values((health.clients && getValueOrNull(health.clients)) ?? {});
  const { served, failed } = sumRequests(stores);
  if (probe && probe.regionsFailed > 0) {
    const total = formatCountWithNoun(probe.regionsOk + probe.regionsFailed, 'region');
    return { tone: 'bad', text: `Requests are failing on ${probe.regionsFailed} of ${total}.` };
  }
  if (stores.some(({ now }) => isFailing(now)))
    return { tone: 'bad', text: `Requests are failing: ${failed} of the last ${served + failed}.` };
  if (served === 0 && !probe?.regionsOk) return null;
  const slow = stores.filter((store) => describeClientProblem(store)).flatMap(({ now }) => now.p99Ms ?? []);
  if (probe?.p99Ms && probe.p99Ms > THRESHOLDS.probeP99Ms) slow.push(probe.p99Ms);
  if (slow.length > 0)
    return {
      tone: 'warning',
      text: `Requests are slow, and may time out: p99 is ${Math.round(Math.max(...slow))} ms.`,
    };
  if (failed > 0)
    return { tone: 'warning', text: `${failed} of the last ${served + failed} measured requests failed.` };
  // Other clients may take another path, or give up sooner.
  const latency = probe?.p99Ms ? `, with a p99 of ${Math.round(probe.p99Ms)} ms` : '';
  return { tone: 'ok', text: `${served > 0 ? 'The measured' : "Medic's test"} requests succeed${latency}.` };
}

/** The regions that have lost their majority are counted only once PD misses the stores' heartbeats. */
function findMajorityLoss(state: TikvState, nodes: readonly AssessedNode[]): Outage | null {
  const loss = state.majorityLoss && getValueOrNull(state.majorityLoss);
  if (loss && loss.regions > 0)
    return { nodes: loss.stores, reason: 'regions have lost their majority', isCertain: true };
  const down = nodes
    .filter(({ role, condition }) => role === 'store' && condition === 'down')
    .flatMap(({ name }) => (findPdStore(state, name)?.regions ? name : []));
  if (loss || down.length <= (countTolerated(state) ?? 1)) return null;
  return { nodes: down, reason: 'regions may have lost their majority', isCertain: false, isPending: true };
}

/** Without a probe or client metrics, Medic has its test reads, if it reaches the stores, and PD's view of the regions. */
function inferClients(state: TikvState): Statement {
  const { health, majorityLoss } = state;
  const loss = majorityLoss && getValueOrNull(majorityLoss);
  if (loss && loss.regions > 0) {
    const regions = `${loss.isPartial ? 'At least ' : ''}${formatCountWithNoun(loss.regions, 'region')}`;
    return { tone: 'bad', text: `${regions} cannot serve reads or writes.` };
  }
  if (!getValueOrNull(health.leadership)?.leader)
    return { tone: 'warning', text: 'Transactions may be failing, because Medic finds no PD leader.' };
  const lost = health.stores.filter(
    (store) => !isTiFlashStore(store) && (isNotRunning(store) || isStoreLost(state, store)),
  );
  const led = lost.reduce((sum, { pd }) => sum + (getValueOrNull(pd)?.leaders ?? 0), 0);
  if (led > 0)
    return {
      tone: 'warning',
      text: `Requests may be failing on ${formatCountWithNoun(led, 'region')} with no live leader.`,
    };
  // A region without a majority sends no heartbeats, so PD keeps showing its last leader, and the sample may miss it.
  if (lost.length > (countTolerated(state) ?? 0)) return NOT_MEASURED;
  const reads = getTestReads(state);
  if (reads && !reads.lost) {
    const where = `${formatCountWithNoun(reads.served, 'sampled region')}${reads.neverReached ? ', on the stores that it can reach' : ''}`;
    return { tone: 'ok', text: `Medic's test reads succeed on ${where}; writes are not tested.` };
  }
  const [total, withLeader] = [getValueOrNull(health.regions.total), getValueOrNull(health.regions.withLeader)];
  const isEveryRegionLed = total !== null && total > 0 && withLeader === total && knowsAllStores(state);
  return isEveryRegionLed
    ? { tone: 'unknown', text: 'PD reports a leader for every region; whether they serve is not measured.' }
    : NOT_MEASURED;
}

function observeStore(state: TikvState, store: Store): NodeObservation | null {
  const view = getPdStoreView(state, store);
  if (view.kind === 'unlisted') return { condition: 'failing', label: 'Not listed' };
  if (view.kind === 'unknown') return null;
  if (!hasRecentHeartbeat(state, view))
    return {
      condition: doesRespond(store) ? 'unreachable' : 'down',
      ...(!isNotRunning(store) && { label: 'Disconnected' }),
    };
  const port = getValueOrNull(store.clientPort);
  if (port && port.kind !== 'open' && !isUnresponsive(store))
    return { condition: port.kind === 'refused' ? 'failing' : 'unreachable', label: 'Not serving' };
  return { condition: 'up' };
}

function observeMember({ health }: TikvState, { name, quorum }: PdMember): NodeObservation | null {
  if (!quorum.known) return null;
  if (!quorum.value.healthy) return { condition: 'failing', label: 'No quorum' };
  return { condition: 'up', ...(getValueOrNull(health.leadership)?.leader === name && { label: 'Leader' }) };
}

/** Returns how many stores any region can lose, or `null` if the replica count is unknown. */
function countTolerated({ health: { scheduling } }: TikvState): number | null {
  const voters = scheduling.copies && getValueOrNull(scheduling.copies)?.fewestVoters;
  return voters ? Math.ceil(voters / 2) - 1 : null;
}

/** A routine sample does not list the regions, but PD says how many each store has. */
function estimateMargin(state: TikvState, conditions: ReadonlyMap<Target, NodeCondition>): GroupMargin | null {
  const lost = state.health.stores.flatMap((store) => {
    const regions = getValueOrNull(store.pd)?.regions ?? 0;
    const isOut = !['up', 'unknown'].includes(conditions.get(store.name) ?? 'unknown');
    return isOut && regions > 0 && !isTiFlashStore(store) ? { name: store.name, regions } : [];
  });
  const tolerated = countTolerated(state);
  if (!lost[0] || tolerated === null) return null;
  const margin = { stake: REGIONS, voter: lost[0].name };
  const loss = state.majorityLoss && getValueOrNull(state.majorityLoss);
  if (loss && loss.regions > 0 && !loss.isPartial) return { ...margin, spare: -1, count: loss.regions };
  const replicas = lost.reduce((sum, { regions }) => sum + regions, 0);
  const spare = loss?.regions === 0 && !loss.isPartial ? Math.max(0, tolerated - lost.length) : tolerated - lost.length;
  // Each region that is this close to losing its quorum has this many replicas on the lost stores.
  const count = Math.floor(replicas / (tolerated - Math.max(spare, -1)));
  const total = getValueOrNull(state.health.regions.total) ?? count;
  return { ...margin, spare, count: Math.min(count, total), isUncertain: true };
}
