import type { HealthCheck } from '../../src/subject/protocol.js';
import { leadersBalancedCheck, storeHasSpaceCheck } from './invariants/balance.js';
import { leadersSpreadCheck } from './invariants/concentration.js';
import { ignoreWhenOverloaded } from './invariants/in-time.js';
import { defaultSchedulingCheck } from './invariants/orders.js';
import { pdLeaderCheck, pdMembersCheck, pdQuorumCheck } from './invariants/pd.js';
import {
  regionsHaveLeaderCheck,
  noDownPeerCheck,
  noMissingPeerCheck,
  noPendingPeerCheck,
} from './invariants/regions.js';
import { probeLatencyCheck, probeOkCheck } from './invariants/service.js';
import { responseLatencyCheck, leaderLatencyCheck, leaderRetentionCheck, peerNetworkCheck, storeNotSlowCheck } from './invariants/slowness.js';
import { storeReachableCheck, storeServesCheck, storeUpCheck } from './invariants/stores.js';
import type { TikvState } from './picture.js';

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
