import type { PolicyDecision, Proposal, Step } from '../approval/proposal.js';
import { formatCause } from '../diagnosis/cause.js';
import { describeProbeGoal } from '../diagnosis/probe.js';

export const formatAuthor = ({ by, signed }: { readonly by?: string; readonly signed?: boolean }): string =>
  signed === false ? `${by}, unsigned` : `${by}`;

export const formatPlanTitle = ({ title, by, signed }: Omit<Proposal, 'steps'>): string =>
  `${title}${by === undefined ? '' : ` (by ${formatAuthor({ by, signed })})`}`;

/** Returns one line for each part of the justification that the proposal has. */
export function describeJustification(
  proposal: Pick<Proposal, 'test' | 'alternative' | 'probe' | 'probeResult'>,
): { readonly name: string; readonly text: string }[] {
  const { test, alternative, probe, probeResult } = proposal;
  return [
    ...(test
      ? [{ name: 'test', text: `${test.evidence}; the cause would have been refuted by: ${test.wouldHaveRefuted}` }]
      : []),
    ...(alternative ? [{ name: 'weighed', text: `${formatCause(alternative.cause)}: ${alternative.why}` }] : []),
    ...(probeResult ? [{ name: 'probe', text: probeResult }] : []),
    ...(probe ? [{ name: 'verify', text: `${describeProbeGoal(probe)}, and the health checks pass` }] : []),
  ];
}

/** Describes a step's rollback or why it has none, such as `none, the call leaves nothing to roll back`. */
export const describeRollback = ({ inverse }: Step): string =>
  inverse.kind === 'restore' ? inverse.describe : `${inverse.kind}, ${inverse.why}`;

/** Such as `forbidden MEDIC_POLICY_QUORUM: ...`. A refusal's code identifies its documentation page. */
export const formatPolicyDecision = ({ kind, code, reason }: PolicyDecision): string =>
  `${kind}${code ? ` ${code}` : ''}: ${reason}`;
