import type { PolicyDecision } from '../domain/approval/proposal.js';
import { getPolicyActionName } from '../domain/approval/proposal.js';
import type { ErrorCode } from '../domain/errors.js';
import type { Target } from '../domain/ids.js';
import type { Autonomy, PolicyFile, PreApproval } from './policy-file.js';

export interface ApprovalInput {
  readonly step: { readonly action: string | null; readonly target: Target };
  readonly playbook?: string;
  readonly scope: { readonly agent: string; readonly actions: readonly string[] };
  readonly autonomy: Autonomy;
  readonly policy: PolicyFile;
  readonly preApproval: PreApproval | null;
  readonly recentActs: number;
  /** Why this run of the step needs a person's approval even if the action is pre-approved. */
  readonly askFirst: string | null;
  /**
   * Reason that the cluster state is unreliable, or `null` if it is reliable. Only steps that take nothing out of
   * service are considered for approval while this is set.
   */
  readonly unreadable: string | null;
}

/** Decides whether a step that passed all other checks runs automatically or needs approval. */
export function decideApproval(input: ApprovalInput): PolicyDecision {
  const { step, playbook, autonomy, policy, preApproval, unreadable } = input;
  const name = getPolicyActionName(step.action);
  if (name === null) return requireApproval('the step is not a built-in action, so policy cannot pre-approve it');
  if (!playbook && !input.scope.actions.includes(name)) {
    return requireApproval(
      `${name} is not one of the actions that agent ${input.scope.agent} is allowed to run`,
      'MEDIC_POLICY_SCOPE',
    );
  }
  if (autonomy !== 'playbooks') return requireApproval('every action on this service needs approval');
  if (!preApproval)
    return requireApproval(`policy ${policy.environment} does not pre-approve ${name} for ${input.scope.agent}`);
  if (playbook && !(preApproval.sha256 && playbook.startsWith(preApproval.sha256))) {
    const approved = preApproval.sha256?.slice(0, 12) ?? 'no specific version';
    return requireApproval(
      `playbook ${name} is now at version ${playbook.slice(0, 12)}; policy pre-approves ${approved}`,
    );
  }
  if (input.askFirst) return requireApproval(input.askFirst);
  if (unreadable && preApproval.evenIfUnreadable !== true) {
    return requireApproval(`policy pre-approves ${name} only while the cluster state can be read: ${unreadable}`);
  }
  return checkRateLimit(input, preApproval);
}

function checkRateLimit({ step, policy, recentActs }: ApprovalInput, { action, max }: PreApproval): PolicyDecision {
  const rate = `${max.times} per target in ${formatDuration(max.withinMs)}`;
  if (recentActs >= max.times) {
    return requireApproval(`${action} already ran ${recentActs} times on ${step.target}; policy allows ${rate}`);
  }
  const reason = `policy ${policy.environment} pre-approves ${action} (run ${recentActs + 1} of ${rate})`;
  return { kind: 'pre-approved', reason };
}

function formatDuration(ms: number): string {
  const unit = (
    [
      [3_600_000, 'h'],
      [60_000, 'min'],
      [1_000, 's'],
    ] as const
  ).find(([size]) => ms >= size && ms % size === 0);
  return unit ? `${ms / unit[0]} ${unit[1]}` : `${ms} ms`;
}

const requireApproval = (reason: string, code?: ErrorCode): PolicyDecision => ({
  kind: 'needs-approval',
  reason,
  ...(code ? { code } : {}),
});
