import type { Target } from '../../../src/domain/ids.js';
import type { Assessment, CandidateCause } from '../../../src/subject/candidate.js';
import type { TicketFacts } from '../../../src/subject/contribution.js';
import { describeNetworkQuality, getNetworkQuality } from '../../shared/host-diagnostics/network-quality.js';
import { refuted, supported, tooEarly } from '../../shared/verdicts/assessment.js';
import { findStore, getProcessStatus } from '../state/lookup.js';
import { type CpuPressure, describeCpuPressure, getCpuPressure, listBrokenLinks } from '../state/round-trips.js';
import type { TikvState } from '../state.js';
import type { TikvFacts } from './facts.js';

/** Causes that are possible only while the node's process is listening on its ports. */
export const CAUSES_WHILE_LISTENING: readonly string[] = [
  'process-frozen',
  'link-loss',
  'link-slow',
  'peer-link-loss',
  'cpu-starved',
  'disk-slow',
  'grpc-paused',
];

type TikvCandidate = CandidateCause<TikvState>;

/**
 * Uses the hosts' kernel metrics to distinguish causes that look alike from outside the host. The metrics show CPU wait
 * and delayed, lost or blocked packets. If they are unavailable, each candidate keeps its original assessment.
 */
export function weighHostMeasurements(candidate: TikvCandidate, { state }: TicketFacts<TikvState>): TikvCandidate {
  const { class: id, target: store } = candidate.cause;
  if (!CAUSES_WHILE_LISTENING.includes(id) || !findStore(state, store)) return candidate;
  return { ...candidate, assess: (facts) => assessByHosts({ facts, store, candidate }) };
}

interface AssessmentInput {
  readonly facts: TikvFacts;
  readonly store: Target;
  readonly candidate: TikvCandidate;
}

function assessByHosts({ facts, store, candidate }: AssessmentInput): Assessment {
  const fromOutside = candidate.assess(facts);
  const processStatus = getProcessStatus(facts.state, store);
  if (!processStatus.known || processStatus.value.state !== 'running') return fromOutside;
  const found = diagnoseFromHosts(facts.state, store);
  if (found?.cause === candidate.cause.class) return supported(0.9, found.because, { for: [facts.stateId] });
  const rising = found ? null : assessRisingCpuPressure({ facts, store, candidate }, fromOutside);
  if (rising) return rising;
  if (fromOutside.status === 'refuted') return fromOutside;
  const against = found?.because ?? explainRuledOut(facts.state, store, fromOutside, candidate.cause.class);
  return against ? refuted(against, { against: [facts.stateId] }) : fromOutside;
}

interface HostDiagnosis {
  readonly cause: string;
  readonly because: string;
}

function diagnoseFromHosts(state: TikvState, store: Target): HostDiagnosis | null {
  const waiting = getCpuPressure(state, store);
  if (waiting?.isStarved) return { cause: 'cpu-starved', because: describeCpuPressure(store, waiting) };
  const cuts = listBrokenLinks(state, store);
  if (cuts.length > 0)
    return {
      cause: cuts.length === 1 ? 'peer-link-loss' : 'link-loss',
      because: cuts.map(({ description }) => description).join('; '),
    };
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
function assessRisingCpuPressure(
  { facts, store, candidate }: AssessmentInput,
  fromOutside: Assessment,
): Assessment | null {
  const [way, waiting] = [getNetworkQuality(facts.state, store), getCpuPressure(facts.state, store)];
  if (!way || !isOnlyNodeWaitingForCpu(waiting)) return null;
  if (candidate.cause.class === 'link-slow')
    return refuted(describeNetworkQuality(store, way), { against: [facts.stateId] });
  if (candidate.cause.class !== 'cpu-starved' || fromOutside.status === 'supported') return null;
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
