import { ignoreWhenOverloaded, type TikvCheck } from './checks/define.js';
import { pdLeaderCheck, pdMembersCheck, pdQuorumCheck } from './checks/pd.js';
import { regionsServeReadsCheck } from './checks/reads.js';
import {
  noDownPeerCheck,
  noMissingPeerCheck,
  noPendingPeerCheck,
  regionsHaveLeaderCheck,
  regionsHaveMajorityCheck,
} from './checks/regions.js';
import { defaultSchedulingCheck, leadersBalancedCheck, leadersSpreadCheck } from './checks/scheduling.js';
import { clientsServedCheck, probeLatencyCheck, probeOkCheck } from './checks/service.js';
import {
  leaderLatencyCheck,
  leaderRetentionCheck,
  peerNetworkCheck,
  responseLatencyCheck,
  storeNotSlowCheck,
} from './checks/slowness.js';
import { storeHasSpaceCheck, storeReachableCheck, storeServesCheck, storeUpCheck } from './checks/stores.js';
import { pdClusterIdCheck } from './modes/pd-data-lost.js';

/**
 * What Medic knows about clients beyond its test reads: their `metrics`, its own `probes`, or nothing. Probes write, so
 * Medic sends them only to a cluster that it created.
 */
export type ClientData = 'metrics' | 'probes' | 'none';

/**
 * Builds the health checks for a TiKV cluster. Checks marked `use: 'evidence'` open no tickets. A check should keep
 * that mark until a recorded soak test under load shows that it raises no false alarms.
 */
export function buildHealthChecks(clientData: ClientData): readonly TikvCheck[] {
  const hasProbes = clientData === 'probes';
  // Makes a check open tickets, unless Medic's test reads and writes (probes) already detect the same problems.
  const ticketing = (check: TikvCheck): TikvCheck => (hasProbes ? check : { ...check, use: 'files' });
  const timed = (check: TikvCheck): TikvCheck => (hasProbes ? check : ticketing(ignoreWhenOverloaded(check)));
  return [
    ...[
      storeReachableCheck,
      storeUpCheck,
      pdMembersCheck,
      pdQuorumCheck,
      pdLeaderCheck,
      regionsHaveLeaderCheck,
      noDownPeerCheck,
      noPendingPeerCheck,
    ].map(ignoreWhenOverloaded),
    { ...ignoreWhenOverloaded(probeOkCheck), use: clientData === 'none' ? 'evidence' : 'files' },
    defaultSchedulingCheck,
    leadersSpreadCheck,
    noMissingPeerCheck,
    probeLatencyCheck,
    leadersBalancedCheck,
    // Not wrapped in `ignoreWhenOverloaded`, because an overloaded machine cannot cause low disk space.
    ticketing(storeHasSpaceCheck),
    ...[storeServesCheck, peerNetworkCheck, responseLatencyCheck, storeNotSlowCheck].map(timed),
    leaderLatencyCheck,
    leaderRetentionCheck,
    ...(hasProbes ? [] : [pdClusterIdCheck, ignoreWhenOverloaded(regionsHaveMajorityCheck)]),
    { ...ignoreWhenOverloaded(regionsServeReadsCheck), use: hasProbes ? 'evidence' : 'files' },
    ...(clientData === 'metrics' ? [ignoreWhenOverloaded(clientsServedCheck)] : []),
  ];
}
