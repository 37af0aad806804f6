import type { HealthCheck } from '../../src/subject/protocol.js';
import { leadersBalancedCheck, storeHasSpaceCheck } from './checks/balance.js';
import { leadersSpreadCheck } from './checks/concentration.js';
import { ignoreWhenOverloaded } from './checks/overload.js';
import { pdLeaderCheck, pdMembersCheck, pdQuorumCheck } from './checks/pd.js';
import { noDownPeerCheck, noMissingPeerCheck, noPendingPeerCheck, regionsHaveLeaderCheck } from './checks/regions.js';
import { defaultSchedulingCheck } from './checks/scheduler-config.js';
import { probeLatencyCheck, probeOkCheck } from './checks/service.js';
import {
  leaderLatencyCheck,
  leaderRetentionCheck,
  peerNetworkCheck,
  responseLatencyCheck,
  storeNotSlowCheck,
} from './checks/slowness.js';
import { storeReachableCheck, storeServesCheck, storeUpCheck } from './checks/stores.js';
import type { TikvState } from './state.js';

/**
 * Health checks for a TiKV cluster. The `evidence` checks open no tickets until a recorded soak test under load shows
 * that they do not fire.
 */
export const HEALTH_CHECKS: readonly HealthCheck<TikvState>[] = [
  ...[
    storeReachableCheck,
    storeUpCheck,
    pdMembersCheck,
    pdQuorumCheck,
    pdLeaderCheck,
    regionsHaveLeaderCheck,
    noDownPeerCheck,
    noPendingPeerCheck,
    probeOkCheck,
  ].map(ignoreWhenOverloaded),
  defaultSchedulingCheck,
  leadersSpreadCheck,
  noMissingPeerCheck,
  probeLatencyCheck,
  leadersBalancedCheck,
  storeHasSpaceCheck,
  storeServesCheck,
  peerNetworkCheck,
  responseLatencyCheck,
  storeNotSlowCheck,
  leaderLatencyCheck,
  leaderRetentionCheck,
];
