import type { StepDraft } from '../../../src/domain/approval/proposal.js';
import type { Target } from '../../../src/domain/ids.js';
import type { RepairPlan } from '../../../src/subject/diagnosis-rule.js';
import type { ChangedSetting } from '../../shared/host-diagnostics/setting.js';
import type { StrayFile } from '../../shared/host-diagnostics/volume.js';

/**
 * Repair for a process that the host reports as frozen.
 *
 * @param otherwise - Other evidence that would have shown the process to be running.
 */
export const buildResumeRepair = (node: Target, otherwise: string): RepairPlan => ({
  title: `let the process of ${node} go on`,
  wouldHaveRefuted: `a process of ${node} that the host shows running, or ${otherwise}`,
  effect: `${node} goes on where it stopped, with its data and its connections`,
  risk: 'none for the others: it takes nothing away, and what it believes of its leases it checks before it serves',
  steps: [buildResumeStep(node)],
});

export const buildStartMemberRepair = (member: Target): RepairPlan => ({
  title: `start the PD member ${member}`,
  wouldHaveRefuted: `a process of ${member} that runs, or that was stopped by request`,
  effect: `${member} finds its group by its own data, and PD has its tolerance again`,
  risk: RISK_OF_START,
  steps: [buildStartStep(member)],
});

/** Repair for a store whose removal has started but not finished. */
export const buildCancelRemovalRepair = (store: Target): RepairPlan => ({
  title: `take the removal of ${store} back`,
  wouldHaveRefuted: `PD calling ${store} Up, or a process of it that does not run`,
  effect: `PD calls ${store} Up again and stops moving its regions away`,
  risk: 'if it was to be removed, it has to be removed again; regions that have left stay where they are',
  steps: [{ kind: 'action', action: 'cancel-removal', target: store }],
});

/** Repair for a disk that was filled by something other than the store. */
export const buildMoveFilesRepair = (store: Target, files: readonly StrayFile[]): RepairPlan => ({
  title: `move ${files.map(({ path }) => path).join(' and ')} off the disk of ${store}`,
  wouldHaveRefuted: `a disk of ${store} that only its own data fills`,
  effect: `${store} has space again, and the file is kept on another disk of its host`,
  risk: 'whoever still writes to the file goes on to fill the disk; it can be moved back',
  steps: files.map(({ path }) => ({ kind: 'action', action: 'move-file-aside', target: `${store} ${path}` })),
});

/** Repair for a process that has crashed on every start since its unit settings changed. */
export const buildRevertSettingsRepair = (node: Target, settings: readonly ChangedSetting[]): RepairPlan => ({
  title: `run ${node} as before ${settings.map(({ path }) => path).join(' and ')}`,
  wouldHaveRefuted: `a process of ${node} that stays, or no setting of its unit that changed lately`,
  effect: `${node} is started with the settings that it had`,
  risk: 'whoever wanted the new setting has to find another value; the file is kept and can be moved back',
  steps: settings.map(({ path }) => ({ kind: 'action', action: 'put-back-setting', target: `${node} ${path}` })),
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
    title: `bring back ${names}`,
    wouldHaveRefuted: `processes of ${names} that run, or that were stopped by request`,
    effect: 'the members find their group by their own data, and PD has its quorum again',
    risk: RISK_OF_START,
    steps: missing.map(({ member, isFrozen }) => (isFrozen ? buildResumeStep(member) : buildStartStep(member))),
  };
}

const RISK_OF_START = 'none for the others: it takes nothing away; if it ends again, nothing is worse than before';

const buildResumeStep = (target: Target): StepDraft => ({ kind: 'action', action: 'resume-process', target });
const buildStartStep = (target: Target): StepDraft => ({ kind: 'action', action: 'start-pd-member', target });
