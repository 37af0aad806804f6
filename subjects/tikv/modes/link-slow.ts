import type { Assessment } from '../../../src/subject/candidate.js';
import type { FailureMode } from '../../../src/subject/failure-mode.js';
import { refuted, supported, tooEarly } from '../../shared/verdicts/assessment.js';
import { allOf, ifAvailable } from '../../shared/verdicts/verdict.js';
import { checkNetworkHealthy, checkStoreLatency, checkStoreServing } from '../diagnosis/recovery.js';
import {
  assessUnexplained,
  describeNetworkScores,
  diagnoseSlowness,
  HOST_NETWORK_HINT,
  isRiseRecent,
  type SlownessFacts,
} from '../diagnosis/slowness.js';
import { findPdStore } from '../state/lookup.js';
import { isUp } from '../state/pd-store-view.js';
import { describeSlowScoreRise, getLeaderLoss } from '../state/trends.js';
import type { TikvState } from '../state.js';

export const linkSlow: FailureMode<TikvState> = {
  id: 'link-slow',
  title: "all of a store's links are slow, lossy or short of bandwidth, but still up",
  advice: "Measure latency and packet loss from the store's host, and check its interface for errors and saturation.",
  explains: ['store-degraded'],
  diagnose: (inquiry) =>
    diagnoseSlowness(inquiry, `all links of ${inquiry.target} are slow, lossy or short of bandwidth`, assessLinks),
  isGone: (state, store) =>
    allOf(
      checkStoreServing(state, store),
      checkNetworkHealthy(state, store),
      ...ifAvailable(state.health.probe, checkStoreLatency(state, store)),
    ),
};

/** A store whose links are all slow but not cut keeps its leaders, because Raft heartbeats get through. */
function assessLinks(slowness: SlownessFacts): Assessment {
  const { facts, slow, network, store, all } = slowness;
  if (slow)
    return refuted(`${describeSlowScoreRise(slow)}, which a network problem would not explain`, { against: all });
  if (!isUp(facts.state, store))
    return refuted(`PD is not receiving heartbeats from ${store}`, { against: [facts.stateId] });
  const reporters = new Set([...network.about.map(({ reporter }) => reporter), ...network.recent]);
  if (reporters.size > 1 && network.about.length > 0) {
    if (!hasHeartbeatSinceRise(slowness))
      return tooEarly(0.4, `${store} has sent no heartbeat since other stores reported it as slow`);
    if (getLeaderLoss(facts.state, store)?.isLoss)
      return refuted(`${store} lost its leaders, which a slow link would not explain`, { against: all });
    if (network.isSlow)
      return supported(
        0.8,
        `${describeNetworkScores(network)}, but the store's heartbeats still arrive and it keeps its leaders`,
        { for: all },
      );
  }
  if (network.with.size > 0 && isRiseRecent(slowness))
    return tooEarly(0.4, 'waiting to see whether other stores also report slow links');
  if (network.with.size > 0)
    return refuted(`only the link between ${[...network.with].join(', ')} and ${store} is slow`, { against: all });
  const message = `no store reports ${store} as slow, and it is no slower than the others`;
  return assessUnexplained(slowness, HOST_NETWORK_HINT) ?? refuted(message, { against: all });
}

/** A heartbeat since other stores began to report the store as slow shows that it is not cut off. */
function hasHeartbeatSinceRise({ facts, store, network }: SlownessFacts): boolean {
  const heartbeat = findPdStore(facts.state, store)?.lastHeartbeat ?? null;
  const first = network.about.map(({ since }) => since).sort()[0];
  return heartbeat !== null && first !== undefined && heartbeat > first;
}
