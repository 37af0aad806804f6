import type { Target } from '../../../src/domain/ids.js';
import { formatPreciseAge } from '../../../src/domain/text/age.js';
import type { Assessment, CandidateCause } from '../../../src/subject/candidate.js';
import { open, refuted, supported, tooEarly, undecided } from '../../shared/verdicts/assessment.js';
import { getProcessCommands } from '../processes.js';
import { buildStatusPortQuery, buildStoreQuery } from '../services.js';
import { describeReachability } from '../state/format.js';
import { findStore, getAgeMs, getTimings, isResponding } from '../state/lookup.js';
import { getPdStoreView, isUpWithFreshHeartbeat } from '../state/pd-store-view.js';
import {
  getLeaderLoss,
  getNetworkProblems,
  getSlowResponseTimes,
  getSlowScoreRise,
  getStoreLatency,
  getUnresponsiveMs,
  type NetworkProblems,
} from '../state/trends.js';
import type { Reachability, ScoreRise, TikvState } from '../state.js';
import type { TikvFacts } from './responses.js';
import { getHostReport, getStatusPortReport } from './responses.js';

type TikvCandidate = CandidateCause<TikvState>;

/** Commands that distinguish between kinds of network problem. */
export const HOST_NETWORK_HINT = 'on the host: `ss -ti` (rtt, retransmits, Send-Q), `iptables -S`, `tc -s qdisc`';
const HOST_CPU_HINT = 'on the host: nr_throttled in `cpu.stat`, and the machine load';
const HOST_DISK_HINT = 'on the host: disk latency (`iostat -x`)';

/**
 * Lists the candidate causes that slow a store without stopping it. The slow scores that reveal them reach PD with
 * heartbeats, so the scores lag behind the fault.
 */
export function listSlowStoreCandidates(store: Target, state: TikvState): readonly TikvCandidate[] {
  const pd = findStore(state, store)?.pd;
  const id = pd?.known ? (pd.value?.id ?? null) : null;
  const queries = [getProcessCommands(state, store).status, buildStatusPortQuery(store), buildStoreQuery(id)];
  const candidate = (name: string, claim: string, assess: (sight: SlownessFacts) => Assessment): TikvCandidate => ({
    cause: { class: name, target: store },
    claim,
    queries,
    assess: (facts) => assessRunning(facts, store, assess),
  });
  return [
    candidate('cpu-starved', `${store} is starved of CPU`, assessCpu),
    candidate('disk-slow', `the disk of ${store} is slow`, assessDisk),
    candidate('link-slow', `all links of ${store} are slow, lossy or short of bandwidth`, assessLinks),
    candidate('peer-link-loss', `the link between ${store} and one other store is down`, assessPeerLink),
  ];
}

/** Inputs for assessing why a store is slow. */
interface SlownessFacts {
  readonly facts: TikvFacts;
  readonly store: Target;
  readonly port: Reachability;
  readonly slow: ScoreRise | null;
  readonly network: NetworkProblems;
  /** Evidence IDs of all the queries, for citation. */
  readonly all: readonly Assessment['for'][number][];
}

/**
 * Calls `assess` only if the store's process is running and its slow score history is available. That history requires
 * continuous monitoring.
 */
function assessRunning(facts: TikvFacts, store: Target, assess: (sight: SlownessFacts) => Assessment): Assessment {
  const host = getHostReport(facts, store);
  if (!host.value) return open(0.2, host.why);
  if (host.value.state !== 'running')
    return refuted(`the host shows ${store} ${host.value.state}, so this is not a slowdown`, { against: [host.id] });
  const port = getStatusPortReport(facts, store);
  if (!port.value) return open(0.2, port.why);
  const slow = getSlowScoreRise(facts.state, store);
  const network = getNetworkProblems(facts.state, store);
  if (!slow.known || !network.known) return open(0.2, `the slow scores are unknown: ${slow.known ? '' : slow.reason}`);
  const all = [host.id, port.id, facts.stateId].filter((id) => id !== null);
  return assess({ facts, store, port: port.value, slow: slow.value, network: network.value, all });
}

/**
 * Assesses whether a store is starved of CPU. TiKV raises `slow_score` only for the store's own delays. The score rises
 * every 10 s, through 2, 8, 16, 64 and 100, before any peer reports slowness.
 */
function assessCpu(slowness: SlownessFacts): Assessment {
  const { port, slow, network, store, all } = slowness;
  if (slow && isSlowToRespond(port))
    return supported(
      0.8,
      `${describeSlowScoreRise(slow)}, and a check that needs no disk I/O is also slow (${describeStatusPort(port)})`,
      {
        for: all,
      },
    );
  if (slow)
    return undecided(
      `${describeSlowScoreRise(slow)}, but a check that needs no disk I/O is not slow (${describeStatusPort(port)})`,
      { checkNext: HOST_CPU_HINT },
      { for: all },
    );
  if (network.about.length > 1)
    return refuted(
      `${describeNetworkScores(network)}; CPU starvation would raise slow_score of ${store} first, ` +
        'but that score has not risen',
      { against: all },
    );
  return (
    assessUnexplained(slowness, HOST_CPU_HINT) ?? refuted(`slow_score of ${store} has not risen`, { against: all })
  );
}

function assessDisk({ port, slow, store, all }: SlownessFacts): Assessment {
  if (!slow) return refuted(`slow_score of ${store} has not risen`, { against: all });
  if (isSlowToRespond(port))
    return refuted(
      `a check that needs no disk I/O is also slow (${describeStatusPort(port)}), which a slow disk would not explain`,
      { against: all },
    );
  return undecided(
    `${describeSlowScoreRise(slow)}, while a check that needs no disk I/O is not slow (${describeStatusPort(port)})`,
    { checkNext: HOST_DISK_HINT },
    { for: all },
  );
}

/**
 * Assesses whether all of a store's links are slow but none is cut. Such a store keeps its leaders, because Raft
 * heartbeats still get through.
 */
function assessLinks(slowness: SlownessFacts): Assessment {
  const { facts, slow, network, store, all } = slowness;
  if (slow)
    return refuted(`${describeSlowScoreRise(slow)}, which a network problem would not explain`, { against: all });
  if (!hasFreshHeartbeat(facts.state, store))
    return refuted(`PD is not receiving heartbeats from ${store}`, { against: [facts.stateId] });
  const loss = getLeaderLoss(facts.state, store);
  const reporters = new Set([...network.about.map(({ reporter }) => reporter), ...network.recent]);
  if (reporters.size > 1 && network.about.length > 0) {
    if (!hasHeartbeatSinceRise(slowness))
      return tooEarly(0.4, `${store} has sent no heartbeat since other stores reported it as slow`);
    if (loss?.known && loss.value.isLoss)
      return refuted(`${store} lost its leaders, which a slow link would not explain`, { against: all });
    if (network.isSlow)
      return supported(
        0.8,
        `${describeNetworkScores(network)}, but the store's heartbeats still arrive and it keeps its leaders`,
        {
          for: all,
        },
      );
  }
  if (network.with.size > 0 && isRiseRecent(slowness))
    return tooEarly(0.4, 'waiting to see whether other stores also report slow links');
  if (network.with.size > 0)
    return refuted(`only the link between ${[...network.with].join(', ')} and ${store} is slow`, { against: all });
  const message = `no store reports ${store} as slow, and it is no slower than the others`;
  return assessUnexplained(slowness, HOST_NETWORK_HINT) ?? refuted(message, { against: all });
}

/**
 * Assesses whether the link between one pair of stores is cut. The slow scores do not show which direction is blocked:
 * both stores report the problem, because blocking one direction also drops the acknowledgements for the other.
 */
function assessPeerLink(slowness: SlownessFacts): Assessment {
  const { facts, network, store, all } = slowness;
  const [other] = network.with;
  if (other === undefined) return refuted(`no network slow score of ${store} has risen`, { against: all });
  if (network.with.size > 1)
    return refuted(`the store's links to ${[...network.with].join(', ')} are slow, so more than one link is affected`, {
      against: all,
    });
  const others = [...network.recent].filter((name) => name !== other);
  if (others.length > 0)
    return refuted(`${others.join(', ')} also reported the store as slow in the last minute`, { against: all });
  const otherProblems = getNetworkProblems(facts.state, other);
  if (otherProblems.known && otherProblems.value.with.size > 1)
    return refuted(`${other} also has slow links to other stores, so the problem is on ${other}`, { against: all });
  if (isRiseRecent(slowness)) return tooEarly(0.4, 'waiting to see whether other stores also report slow links');
  return supported(0.8, `only ${store} and ${other} report a slow link, and all heartbeats arrive`, { for: all });
}

/**
 * Assesses a store that is slow or unresponsive to Medic although no slow score has risen. If the store is
 * unresponsive, first allows time for scores to arrive. Returns `null` if the store is neither slow nor unresponsive.
 */
function assessUnexplained({ facts, store, port, network, all }: SlownessFacts, decidedBy: string): Assessment | null {
  const { state } = facts;
  const isUnresponsive = !isResponding(port);
  const late = describeSlowness(state, store);
  if (!isUnresponsive && late === null) return null;
  const message = isUnresponsive
    ? `the status port is failing (${describeReachability(port)}), but none of the store's slow scores has risen`
    : `${late}; no slow score has risen`;
  const waitedMs = getUnresponsiveMs(state, store);
  if (
    isUnresponsive &&
    network.with.size === 0 &&
    waitedMs <= HEARTBEATS_UNTIL_SCORES * getTimings(state).storeHeartbeatMs
  )
    return tooEarly(0.4, `${message} in ${formatPreciseAge(waitedMs)}`);
  return undecided(message, { checkNext: decidedBy }, { for: all });
}

/**
 * Describes the store's slowness as measured by Medic's probe, or on its status port if there is no probe. Returns
 * `null` if it is not slow.
 */
function describeSlowness(state: TikvState, store: Target): string | null {
  const service = getStoreLatency(state, store);
  if (service?.isSlow)
    return `${store} serves requests in ${Math.round(service.p50Ms)} ms, the other stores in ${Math.round(service.othersMs)} ms`;
  const answers = getSlowResponseTimes(state, store);
  return answers && `${store} takes at least ${answers.quickestMs} ms to respond, up from ${answers.usualMs} ms`;
}

/** Number of heartbeat intervals after which every peer has reported its network slow score for a store. */
const HEARTBEATS_UNTIL_SCORES = 3;

/**
 * Checks whether the latest rise in a network slow score is so recent that other stores may not have reported their own
 * rises yet.
 */
function isRiseRecent({ facts, network }: SlownessFacts): boolean {
  const ages = [...network.about, ...network.by].map(({ since }) => getAgeMs(facts.state, since));
  return Math.min(...ages) <= 1.5 * getTimings(facts.state).storeHeartbeatMs;
}

/**
 * Checks whether PD has received a heartbeat from the store since other stores began reporting it as slow. If so, the
 * store is not cut off from the network.
 */
function hasHeartbeatSinceRise({ facts, store, network }: SlownessFacts): boolean {
  const pd = findStore(facts.state, store)?.pd;
  const heartbeat = pd?.known ? (pd.value?.lastHeartbeat ?? null) : null;
  const first = network.about.map(({ since }) => since).sort()[0];
  return heartbeat !== null && first !== undefined && heartbeat > first;
}

/**
 * Response time at which a status port counts as slow. It is far longer than the port normally takes, even on a busy
 * machine.
 */
const SLOW_RESPONSE_MS = 300;

const isSlowToRespond = (port: Reachability): boolean =>
  !isResponding(port) || (port.kind === 'answers' && port.ms >= SLOW_RESPONSE_MS);

function hasFreshHeartbeat(state: TikvState, name: Target): boolean {
  const store = findStore(state, name);
  return store !== null && isUpWithFreshHeartbeat(state, getPdStoreView(state, store));
}

const describeSlowScoreRise = ({ about, from, to }: ScoreRise): string =>
  `slow_score of ${about} rose from ${from} to ${to}`;
const describeStatusPort = (port: Reachability): string => `status port: ${describeReachability(port)}`;
const describeNetworkScores = ({ about }: NetworkProblems): string =>
  `peers raised their network slow scores for the store: ${about.map(({ reporter, to }) => `${reporter} reports ${to}`).join(', ')}`;
