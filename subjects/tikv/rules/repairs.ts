import type { StepDraft } from '../../../src/domain/approval/proposal.js';
import type { Target } from '../../../src/domain/ids.js';
import type { RepairPlan } from '../../../src/subject/candidate.js';
import type { StrayFile } from '../../shared/host-diagnostics/volume.js';

/**
 * Repair for a process that the host reports as frozen.
 *
 * @param port - The port on which the node is not responding.
 */
export const buildResumeRepair = (node: Target, port: 'client' | 'status'): RepairPlan => ({
  title: `resume the ${node} process`,
  wouldHaveRefuted: `the host showing ${node} as running, or a response on its ${port} port`,
  effect: `${node} continues where it stopped, with its data and connections intact`,
  risk: 'low: no other node is affected, and the resumed node revalidates its leases before serving requests',
  steps: [buildResumeStep(node)],
});

export const buildStartMemberRepair = (member: Target): RepairPlan => ({
  title: `start PD member ${member}`,
  wouldHaveRefuted: `a ${member} process that is running or was stopped deliberately`,
  effect: `${member} rejoins the PD group with its existing data, which restores PD's fault tolerance`,
  risk: RISK_OF_START,
  steps: [buildStartStep(member)],
});

/** Repair for a store whose removal has started but not finished. */
export const buildCancelRemovalRepair = (store: Target): RepairPlan => ({
  title: `cancel the removal of ${store}`,
  wouldHaveRefuted: `evidence that PD considers ${store} Up, or that its process is not running`,
  effect: `PD reports ${store} as Up again and stops moving its regions away`,
  risk: 'if the removal was intended, an operator must start the removal again; regions that have already moved stay where they are',
  steps: [{ kind: 'action', action: 'cancel-removal', target: store }],
});

/** Repair for a disk that was filled by something other than the store. */
export const buildMoveFilesRepair = (store: Target, files: readonly StrayFile[]): RepairPlan => ({
  title: `move ${files.map(({ path }) => path).join(' and ')} off the disk of ${store}`,
  wouldHaveRefuted: `evidence that only the store's own data fills the disk of ${store}`,
  effect: `${store} has free space again, and the file is kept on another disk of the same host`,
  risk: 'a process that is still writing to the file will keep filling the disk; the file can be moved back',
  steps: files.map(({ path }) => ({ kind: 'action', action: 'move-file-aside', target: `${store} ${path}` })),
});

/** A PD member that is needed to restore quorum. */
export interface MissingMember {
  readonly member: Target;
  /** True if the process is frozen rather than exited. */
  readonly isFrozen: boolean;
}

/** Repair for a PD without quorum. Restores the members one at a time. */
export function buildRestoreQuorumRepair(missing: readonly MissingMember[]): RepairPlan {
  const names = missing.map(({ member }) => member).join(' and ');
  return {
    title: `restore ${names} to service`,
    wouldHaveRefuted: `evidence that ${names} are still running or were stopped deliberately`,
    effect: 'the members rejoin the PD group with their existing data, and PD regains its quorum',
    risk: RISK_OF_START,
    steps: missing.map(({ member, isFrozen }) => (isFrozen ? buildResumeStep(member) : buildStartStep(member))),
  };
}

const RISK_OF_START = 'low: no other node is affected; if the process exits again, the cluster is no worse off';

const buildResumeStep = (target: Target): StepDraft => ({ kind: 'action', action: 'resume-process', target });
const buildStartStep = (target: Target): StepDraft => ({ kind: 'action', action: 'start-pd-member', target });
