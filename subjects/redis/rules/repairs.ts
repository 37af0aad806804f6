import type { Target } from '../../../src/domain/ids.js';
import type { RepairPlan } from '../../../src/subject/diagnosis-rule.js';
import { getTargetServer, getTargetSetting } from '../state/changes.js';
import type { SettingChange } from '../state.js';

export const buildStartRepair = (node: Target): RepairPlan => ({
  title: `start ${node}`,
  wouldHaveRefuted: `a process of ${node} that runs, or that was stopped by request`,
  effect: `${node} runs again, and follows the primary where there is one`,
  risk: 'none for the others: it takes nothing away, and no replica loses what it holds',
  steps: [{ kind: 'action', action: 'start-server', target: node }],
});

export const buildResumeRepair = (node: Target): RepairPlan => ({
  title: `let the process of ${node} go on`,
  wouldHaveRefuted: `a process of ${node} that the host shows running`,
  effect: `${node} goes on where it stopped`,
  risk: 'where another server took over meanwhile, writes that it still takes are lost when it follows that one',
  steps: [{ kind: 'action', action: 'resume-process', target: node }],
});

export const buildFailoverRepair = (primary: Target, replica: Target): RepairPlan => ({
  title: `let ${replica} take over from ${primary}`,
  wouldHaveRefuted: 'a Sentinel that shows a primary at work',
  effect: 'a replica takes writes, and clients that ask Sentinel find it',
  risk: `what ${primary} took last and had not passed on is lost`,
  steps: [{ kind: 'action', action: 'fail-over', target: primary }],
});

export const buildRestoreSettingRepair = (target: Target, { was, now }: SettingChange): RepairPlan => ({
  title: `set ${getTargetSetting(target)} of ${getTargetServer(target)} back to \`${was}\``,
  wouldHaveRefuted: `a ${getTargetSetting(target)} that nobody changed`,
  effect: `${getTargetServer(target)} works with \`${was}\` again, without a restart`,
  risk: `if \`${now}\` was meant to be, it has to be set again; its configuration file is left as it is`,
  steps: [{ kind: 'action', action: 'restore-setting', target }],
});
