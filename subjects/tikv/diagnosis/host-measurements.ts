import type { Cause } from '../../../src/domain/diagnosis/cause.js';
import type { Target } from '../../../src/domain/ids.js';
import { parseAddress } from '../../../src/subject/address.js';
import type { Assessment, CandidateCause } from '../../../src/subject/candidate.js';
import type { TicketFacts } from '../../../src/subject/failure-mode.js';
import { lowerMedian } from '../../../src/util/statistics.js';
import { describeNetworkQuality, getNetworkQuality } from '../../shared/host-diagnostics/network-quality.js';
import { MIN_PRESSURE_PERCENT } from '../../shared/host-diagnostics/state.js';
import { getHostState } from '../../shared/host-diagnostics/view.js';
import { refuted, supported, tooEarly } from '../../shared/verdicts/assessment.js';
import { findStore, getProcessState } from '../state/lookup.js';
import type { TikvState } from '../state.js';
import type { TikvFacts } from './facts.js';

export const CAUSES_WHILE_LISTENING: readonly string[] = [
  'process-frozen',
  'link-loss',
  'link-slow',
  'peer-link-loss',
  'cpu-starved',
  'disk-slow',
  'grpc-paused',
];

/**
 * Uses the hosts' kernel metrics to distinguish causes that look alike from outside the host. The metrics show CPU wait
 * and delayed, lost or blocked packets. If they are unavailable, each candidate keeps its original assessment.
 */
export function weighHostMeasurements(
  candidate: CandidateCause<TikvState>,
  { state }: TicketFacts<TikvState>,
): CandidateCause<TikvState> {
  const { class: id, target: store } = candidate.cause;
  if (!CAUSES_WHILE_LISTENING.includes(id) || !findStore(state, store)) return candidate;
  return { ...candidate, assess: (facts) => assessByHosts(facts, candidate.cause, candidate.assess(facts)) };
}

function assessByHosts(facts: TikvFacts, cause: Cause, fromOutside: Assessment): Assessment {
  const store = cause.target;
  if (getProcessState(facts.state, store) !== 'running') return fromOutside;
  const found = diagnoseFromHosts(facts.state, store);
  if (found?.cause === cause.class) return supported(0.9, found.because, { for: [facts.stateId] });
  const rising = found ? null : assessRisingCpuPressure(facts, cause, fromOutside);
  if (rising) return rising;
  if (fromOutside.status === 'refuted') return fromOutside;
  const against = found?.because ?? explainRuledOut(facts.state, store, fromOutside, cause.class);
  return against ? refuted(against, { against: [facts.stateId] }) : fromOutside;
}

function diagnoseFromHosts(state: TikvState, store: Target): { cause: string; because: string } | null {
  const waiting = getCpuPressure(state, store);
  if (waiting?.isStarved) return { cause: 'cpu-starved', because: describeCpuPressure(store, waiting) };
  const cuts = listBrokenLinks(state, store);
  if (cuts.length > 0) return { cause: cuts.length === 1 ? 'peer-link-loss' : 'link-loss', because: cuts.join('; ') };
  const networkQuality = getNetworkQuality(state, store);
  if (networkQuality?.isSlow || networkQuality?.isLossy)
    return { cause: 'link-slow', because: describeNetworkQuality(store, networkQuality) };
  return networkQuality && isOnlyNodeWaitingForCpu(waiting) && waiting.percent >= SOLE_STARVED_PERCENT
    ? { cause: 'cpu-starved', because: describeCpuPressure(store, waiting) }
    : null;
}

/**
 * Percentage of time spent waiting for CPU at which a node counts as starved, provided that the network is healthy and
 * no other node is waiting. CPU wait below half of this value is treated as normal and is not reported.
 */
const SOLE_STARVED_PERCENT = 40;

const isOnlyNodeWaitingForCpu = (waiting: CpuPressure | null): waiting is CpuPressure =>
  waiting !== null && waiting.percent > 0 && waiting.othersPercent === 0;

/**
 * Assesses a store whose CPU wait may still be rising. The kernel reports a 10-second average, which is still low just
 * after a ticket opens. To its peers, such a store looks as if it had a slow link.
 */
function assessRisingCpuPressure(facts: TikvFacts, cause: Cause, fromOutside: Assessment): Assessment | null {
  const store = cause.target;
  const [way, waiting] = [getNetworkQuality(facts.state, store), getCpuPressure(facts.state, store)];
  if (!way || !isOnlyNodeWaitingForCpu(waiting)) return null;
  if (cause.class === 'link-slow') return refuted(describeNetworkQuality(store, way), { against: [facts.stateId] });
  if (cause.class !== 'cpu-starved' || fromOutside.status === 'supported') return null;
  return {
    ...tooEarly(0.5, `${describeCpuPressure(store, waiting)}; the CPU wait may still be rising`, {
      for: [facts.stateId],
    }),
    decidedBy: `\`top\` on the host of ${store}, and the CPU limits of the underlying machine`,
  };
}

/**
 * Describes the round-trip time that rules out `link-slow`, or the CPU wait that rules out `cpu-starved`. Returns
 * `null` for other causes, if the cause is already decided, or if the measurement is unavailable.
 */
function explainRuledOut(state: TikvState, store: Target, { status }: Assessment, cause: string): string | null {
  if (status !== 'open') return null;
  const [way, waiting] = [getNetworkQuality(state, store), getCpuPressure(state, store)];
  if (cause === 'link-slow' && way) return describeNetworkQuality(store, way);
  return cause === 'cpu-starved' && waiting ? describeCpuPressure(store, waiting) : null;
}

/**
 * Describes each node that a node cannot reach, with the direction of the loss. If a host receives connection attempts but
 * its replies never arrive, its outbound traffic is lost. If neither side receives anything, both directions are
 * blocked.
 */
function listBrokenLinks(state: TikvState, node: Target): readonly string[] {
  const members = listMembers(state);
  const getAddress = (name: Target) => members.find((member) => member.name === name)?.address;
  const hears = (from: Target, to: Target) =>
    getHostState(state, from)?.roundTrips?.worst.find(({ address }) => address === getAddress(to))?.hears;
  return members.flatMap(({ name: other }) => {
    const [here, there] = [hears(node, other), hears(other, node)];
    if (other === node || (here === undefined && there === undefined)) return [];
    if (here === 'calls') return `packets from ${node} to ${other} are lost`;
    if (there === 'calls') return `packets from ${other} to ${node} are lost`;
    return here === there ? `${node} and ${other} cannot reach each other` : [];
  });
}

/** Percentage of time that a node is runnable but waiting for CPU, compared with the nodes on other hosts. */
interface CpuPressure {
  readonly percent: number;
  readonly othersPercent: number;
  readonly isStarved: boolean;
}

const STARVED_PERCENT = 60;

function getCpuPressure(state: TikvState, node: Target): CpuPressure | null {
  const shares = (state.units ?? []).flatMap((unit) => {
    const waiting = getHostState(state, unit.node)?.waiting;
    return waiting ? [{ node: unit.node, percent: waiting[unit.name] ?? 0 }] : [];
  });
  const own = shares.find((share) => share.node === node);
  if (!own) return null;
  const othersPercent = lowerMedian(shares.filter((share) => share !== own).map(({ percent }) => percent)) ?? 0;
  const isStarved = own.percent >= STARVED_PERCENT && own.percent >= 2 * othersPercent;
  return { percent: own.percent, othersPercent, isStarved };
}

const describeCpuPressure = (node: Target, { percent, othersPercent }: CpuPressure): string =>
  `${node} waits for CPU ${formatPressure(percent)} of the time, other nodes ${formatPressure(othersPercent)}`;

/** A host's state omits low values, so only their upper bound is known. */
const formatPressure = (percent: number): string =>
  percent < MIN_PRESSURE_PERCENT ? `under ${MIN_PRESSURE_PERCENT}%` : `${Math.round(percent)}%`;

/** Lists every node with the address that other nodes use for its host. */
const listMembers = ({ health }: TikvState): readonly { readonly name: Target; readonly address: string }[] => [
  ...health.pd.map(({ name, clientUrl }) => ({ name, address: new URL(clientUrl).hostname })),
  ...health.stores.flatMap(({ name, pd }) =>
    pd.known && pd.value?.address !== undefined ? [{ name, address: parseAddress(pd.value.address).host }] : [],
  ),
];
