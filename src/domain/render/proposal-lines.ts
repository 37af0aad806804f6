import type { PolicyDecision, Proposal, Step } from '../approval/proposal.js';
import { formatCause } from '../diagnosis/cause.js';

/** Returns `ana`, or `ana, unsigned` if the name is unverified. */
export const formatAuthor = ({ by, signed }: { readonly by?: string; readonly signed?: boolean }): string =>
  signed === false ? `${by}, unsigned` : `${by}`;

/** Returns one line for the proposal's test and one for its alternative, omitting those that it does not have. */
export function describeJustification({
  test,
  alternative,
}: Pick<Proposal, 'test' | 'alternative'>): { readonly name: string; readonly words: string }[] {
  return [
    ...(test
      ? [{ name: 'test', words: `${test.evidence}; the cause would have been refuted by: ${test.wouldHaveRefuted}` }]
      : []),
    ...(alternative ? [{ name: 'weighed', words: `${formatCause(alternative.cause)}: ${alternative.why}` }] : []),
  ];
}

/** Describes a step's rollback or why it has none, such as `none, restorative: it takes nothing away`. */
export const describeRollback = ({ inverse }: Step): string =>
  inverse.kind === 'restore' ? inverse.describe : `${inverse.kind}, ${inverse.why}`;

/**
 * Formats a policy decision, such as `forbidden MEDIC_POLICY_QUORUM: ...`. A refusal's code identifies its
 * documentation page.
 */
export const formatPolicyDecision = ({ kind, code, reason }: PolicyDecision): string =>
  `${kind}${code ? ` ${code}` : ''}: ${reason}`;
