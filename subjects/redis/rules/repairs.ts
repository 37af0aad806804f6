import type { Target } from '../../../src/domain/ids.js';
import type { RepairPlan } from '../../../src/subject/candidate.js';
import { describeBufferLimit, type ReplicaBufferLimit } from '../state/buffer-limit.js';
import { buildSettingTarget, getTargetServer, getTargetSetting } from '../state/changes.js';
import { formatBytes } from '../state/format.js';
import type { SettingChange } from '../state.js';

export const buildStartRepair = (node: Target): RepairPlan => ({
  title: `start ${node}`,
  wouldHaveRefuted: `a ${node} process that is running, or that was stopped by request`,
  effect: `${node} runs again, and replicates from the primary if there is one`,
  risk: 'none for other nodes: nothing is taken out of service, and no replica loses data',
  steps: [{ kind: 'action', action: 'start-server', target: node }],
});

export const buildResumeRepair = (node: Target): RepairPlan => ({
  title: `resume the ${node} process`,
  wouldHaveRefuted: `a ${node} process that the host shows as running`,
  effect: `${node} continues from where it was paused`,
  risk: 'if another server has taken over as primary, any writes that the resumed server accepts are lost when it becomes a replica',
  steps: [{ kind: 'action', action: 'resume-process', target: node }],
});

export const buildFailoverRepair = (primary: Target, replica: Target): RepairPlan => ({
  title: `fail over from ${primary} to ${replica}`,
  wouldHaveRefuted: 'a Sentinel that reports a working primary',
  effect: 'a replica becomes the primary, and clients that use Sentinel discover the new primary',
  risk: `recent writes that ${primary} had not yet replicated are lost`,
  steps: [{ kind: 'action', action: 'fail-over', target: primary }],
});

export const buildRaiseBufferRepair = (name: Target, limit: ReplicaBufferLimit): RepairPlan => ({
  title: `raise the output buffer limit for replicas on ${name} to ${describeBufferLimit(limit)}`,
  wouldHaveRefuted:
    'evidence that the replica is not stuck in a resync loop, or that writes do not overflow its output buffer',
  effect: 'the writes during a full sync fit in the buffer, so the sync can finish',
  risk: `${name} can use up to ${formatBytes(limit.hardBytes)} more memory for a slow replica; the configuration file is not modified`,
  steps: [
    {
      kind: 'action',
      action: 'raise-replica-buffer',
      target: buildSettingTarget({ name }, 'client-output-buffer-limit'),
    },
  ],
});

export const buildRestoreSettingRepair = (target: Target, { was, now }: SettingChange): RepairPlan => ({
  title: `set ${getTargetSetting(target)} on ${getTargetServer(target)} back to \`${was}\``,
  wouldHaveRefuted: `evidence that ${getTargetSetting(target)} has not changed`,
  effect: `${getTargetServer(target)} uses \`${was}\` again, without a restart`,
  risk: `if the change to \`${now}\` was intentional, an operator must make it again; the configuration file is not modified`,
  steps: [{ kind: 'action', action: 'restore-setting', target }],
});
