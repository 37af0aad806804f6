import { none } from '../none.js';
import type { Fault } from '../protocol.js';
import { badOption } from './bad_option.js';
import { bandwidthCap } from './bandwidth_cap.js';
import { cpuThrottle } from './cpu_throttle.js';
import { crashLoop } from './crash_loop.js';
import { diskPressure } from './disk_pressure.js';
import { asymmetricPartition, networkPartition, packetLoss } from './filter-faults.js';
import { latency, latencyHigh } from './latency.js';
import { leaderConcentration, leaderConcentrationGrant, leaderConcentrationWeight } from './leader_concentration.js';
import { linkFlap } from './link_flap.js';
import { nodeKill } from './node_kill.js';
import { nodeRestart } from './node_restart.js';
import { pdLeaderKill } from './pd_leader_kill.js';
import { processPause } from './process_pause.js';
import { rulePutBack } from './rule_put_back.js';
import { schedulerPaused } from './scheduler_paused.js';
import { schedulingHalted } from './scheduling_halted.js';
import { settingChanged } from './setting_changed.js';
import { storeLimitStrangled, storeOfflineByMistake } from './store-config-faults.js';
import { transientPause } from './transient_pause.js';
import { twoAtOnce } from './two_at_once.js';
import { pdQuorumBeyondRestart, twoPdsDown } from './two_pds_down.js';

/**
 * Faults for the TiKV lab. The casts erase each fault's `Detail` type so that all faults fit in one list. This is safe
 * because a fault reads only the injection records that it created.
 */
export const FAULTS: readonly Fault[] = [
  nodeKill as Fault,
  processPause as Fault,
  nodeRestart as Fault,
  pdLeaderKill as Fault,
  twoPdsDown as Fault,
  crashLoop as Fault,
  badOption as Fault,
  pdQuorumBeyondRestart as Fault,
  schedulerPaused as Fault,
  schedulingHalted as Fault,
  storeOfflineByMistake as Fault,
  storeLimitStrangled as Fault,
  leaderConcentration as Fault,
  leaderConcentrationGrant as Fault,
  leaderConcentrationWeight as Fault,
  transientPause as Fault,
  asymmetricPartition as Fault,
  networkPartition as Fault,
  packetLoss as Fault,
  diskPressure as Fault,
  bandwidthCap as Fault,
  latency as Fault,
  latencyHigh as Fault,
  cpuThrottle as Fault,
  rulePutBack as Fault,
  settingChanged as Fault,
  twoAtOnce as Fault,
  linkFlap as Fault,
  none as Fault,
];
