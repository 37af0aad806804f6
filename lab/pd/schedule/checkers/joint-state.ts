import type { RegionReport } from '../../model.js';
import { leaveJoint } from '../build.js';
import type { OperatorDraft } from '../operator.js';
import { selectNextLeader } from '../placement.js';
import type { SchedulingRound } from '../scheduler.js';
import { isInJointState } from '../step.js';

/**
 * Proposes a scheduling task that finishes an abandoned Raft membership change, taking the region out of joint
 * consensus (PD: `joint_state_checker.go`).
 */
export function checkJointState(round: SchedulingRound, report: RegionReport): OperatorDraft | null {
  if (!isInJointState(report)) return null;
  const newLeader = selectNextLeader(round, report, report.leader?.storeId ?? 0);
  return leaveJoint({ desc: 'leave-joint-state', kinds: [], priority: 'repair', report }, newLeader);
}
