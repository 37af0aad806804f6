import type { HealthCheck } from '../../src/subject/protocol.js';
import { leadersBalanced, storeHasSpace } from './invariants/balance.js';
import { leadersSpread } from './invariants/concentration.js';
import { inTime } from './invariants/in-time.js';
import { ordersAsShipped } from './invariants/orders.js';
import { pdLeader, pdMembers, pdQuorum } from './invariants/pd.js';
import {
  regionsHaveLeader,
  regionsNoDownPeer,
  regionsNoMissingPeer,
  regionsNoPendingPeer,
} from './invariants/regions.js';
import { probeFast, probeOk } from './invariants/service.js';
import { answersQuick, leadersFast, leadersStay, peersFast, storeNotSlow } from './invariants/slowness.js';
import { storeReachable, storeServes, storeUp } from './invariants/stores.js';
import type { TikvState } from './picture.js';

/**
 * Health checks for a TiKV cluster. The `evidence` checks open no tickets until a recorded soak test under load shows
 * that they do not fire.
 */
export const HEALTH_CHECKS: readonly HealthCheck<TikvState>[] = [
  ...[
    storeReachable,
    storeUp,
    pdMembers,
    pdQuorum,
    pdLeader,
    regionsHaveLeader,
    regionsNoDownPeer,
    regionsNoPendingPeer,
    probeOk,
  ].map(inTime),
  ordersAsShipped,
  leadersSpread,
  regionsNoMissingPeer,
  probeFast,
  leadersBalanced,
  storeHasSpace,
  storeServes,
  peersFast,
  answersQuick,
  storeNotSlow,
  leadersFast,
  leadersStay,
];
