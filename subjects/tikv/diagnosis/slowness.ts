import type { Target } from '../../../src/domain/ids.js';
import { formatPreciseAge } from '../../../src/domain/text/age.js';
import type { Assessment } from '../../../src/subject/candidate.js';
import type { Inquiry, ModeCandidate } from '../../../src/subject/failure-mode.js';
import { unanswered } from '../../shared/processes/reported.js';
import { open, refuted, tooEarly, undecided } from '../../shared/verdicts/assessment.js';
import { describeReachability } from '../state/format.js';
import { getAgeMs, getTimings, isResponding } from '../state/lookup.js';
import {
  describeResponseTimes,
  describeStoreLatency,
  getNetworkProblems,
  getSlowResponseTimes,
  getSlowScoreRise,
  getStoreLatency,
  getUnresponsiveMs,
  type NetworkProblems,
} from '../state/trends.js';
import type { Reachability, ScoreRise, TikvState } from '../state.js';
import { getHostReport, getStatusPortReport, listStoreQueries, type TikvFacts } from './facts.js';

/** Commands that distinguish between kinds of network problem. */
export const HOST_NETWORK_HINT = 'on the host: `ss -ti` (rtt, retransmits, Send-Q), `iptables -S`, `tc -s qdisc`';

export interface SlownessFacts {
  readonly facts: TikvFacts;
  readonly store: Target;
  readonly port: Reachability;
  readonly slow: ScoreRise | null;
  readonly network: NetworkProblems;
  readonly all: readonly Assessment['for'][number][];
}

/**
 * Builds a hypothesis for a cause that slows a store without stopping it. `assess` is called only if the process is
 * running and its slow scores are known. The scores reach PD with heartbeats, so they lag behind the fault.
 */
export const diagnoseSlowness = (
  { target: store, state }: Inquiry<TikvState>,
  claim: string,
  assess: (slowness: SlownessFacts) => Assessment,
): ModeCandidate<TikvState> => ({
  claim,
  queries: listStoreQueries(state, store),
  assess(facts) {
    const host = getHostReport(facts, store);
    if (!host.value) return unanswered(0.2, host);
    if (host.value.state !== 'running')
      return refuted(`the host shows ${store} ${host.value.state}, so this is not a slowdown`, { against: [host.id] });
    const port = getStatusPortReport(facts, store);
    if (!port.value) return open(0.2, port.why);
    const slow = getSlowScoreRise(facts.state, store);
    const network = getNetworkProblems(facts.state, store);
    if (!slow.known || !network.known)
      return open(0.2, `the slow scores are unknown: ${slow.known ? '' : slow.reason}`);
    const all = [host.id, port.id, facts.stateId].filter((id) => id !== null);
    return assess({ facts, store, port: port.value, slow: slow.value, network: network.value, all });
  },
});

/**
 * Assesses a store that is slow or unresponsive to Medic although no slow score has risen. If the store is
 * unresponsive, first allows time for scores to arrive. Returns `null` if the store is neither slow nor unresponsive.
 */
export function assessUnexplained(
  { facts, store, port, network, all }: SlownessFacts,
  decidedBy: string,
): Assessment | null {
  const { state } = facts;
  const isSilent = !isResponding(port);
  const late = describeSlowness(state, store);
  if (!isSilent && late === null) return null;
  const message = isSilent
    ? `the status port is failing (${describeReachability(port)}), but none of the store's slow scores has risen`
    : `${late}; no slow score has risen`;
  const waitedMs = getUnresponsiveMs(state, store);
  if (isSilent && network.with.size === 0 && waitedMs <= HEARTBEATS_UNTIL_SCORES * getTimings(state).storeHeartbeatMs)
    return tooEarly(0.4, `${message} in ${formatPreciseAge(waitedMs)}`);
  return undecided(message, { checkNext: decidedBy }, { for: all });
}

/** Medic's probe measures the slowness, or else the status port does. Returns `null` if the store is not slow. */
function describeSlowness(state: TikvState, store: Target): string | null {
  const [latency, times] = [getStoreLatency(state, store), getSlowResponseTimes(state, store)];
  return latency?.isSlow ? describeStoreLatency(store, latency) : times && describeResponseTimes(store, times);
}

/** Number of heartbeat intervals after which every peer has reported its network slow score for a store. */
const HEARTBEATS_UNTIL_SCORES = 3;

/** Just after one network slow score rises, other stores may not have reported their own rises yet. */
export function isRiseRecent({ facts, network }: SlownessFacts): boolean {
  const ages = [...network.about, ...network.by].map(({ since }) => getAgeMs(facts.state, since));
  return Math.min(...ages) <= 1.5 * getTimings(facts.state).storeHeartbeatMs;
}

/** This is far longer than a status port normally takes, even on a busy machine. */
const SLOW_RESPONSE_MS = 300;

export const isSlowToRespond = (port: Reachability): boolean =>
  !isResponding(port) || (port.kind === 'answers' && port.ms >= SLOW_RESPONSE_MS);

export const describeStatusPort = (port: Reachability): string => `status port: ${describeReachability(port)}`;

export const describeNetworkScores = ({ about }: NetworkProblems): string =>
  `peers raised their network slow scores for the store: ${about.map(({ reporter, to }) => `${reporter} reports ${to}`).join(', ')}`;
