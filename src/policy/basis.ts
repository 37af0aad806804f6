import type { Basis, BasisFact, Inverse, Step } from '../domain/approval/proposal.js';
import { canonical } from '../domain/canonical.js';
import { callBytes } from '../domain/diagnosis/query.js';
import type { Instant, Target } from '../domain/ids.js';
import { actedOn, impairedElsewhere } from './impaired.js';
import { type Margin, tightest, whyUnlisted, whyUnreadable } from './quorum.js';
import type { QuorumState } from './quorum-picture.js';
import type { Influence } from './row.js';

export interface BasisInput {
  readonly step: Step;
  readonly influence: Influence;
  readonly quorum: QuorumState;
  readonly precondition: { readonly verdict: string } | null;
  readonly targetFacts: readonly BasisFact[];
  readonly now: Instant;
  readonly maxPictureAgeMs: number;
}

/**
 * Returns the facts that a policy decision is based on. They are always in the same order and exclude times, ages and
 * leaders, so they stay stable on a busy cluster until something relevant changes.
 */
export function buildApprovalFacts({ step, influence, quorum, precondition, targetFacts, ...clock }: BasisInput): Basis {
  const member = quorum.members.find(({ id }) => id === step.target);
  const elsewhere = impairedElsewhere(quorum, [...actedOn(quorum, influence), step.target]);
  const margin = tightest(quorum, influence.takesAway);
  const unreadable = whyUnreadable({ picture: quorum, ...clock }) ?? whyUnlisted(quorum, influence.takesAway);
  return [
    ...[...targetFacts].sort((a, b) => (a.fact < b.fact ? -1 : 1)),
    ...(member ? [equal(`${step.target} alive`, member.alive)] : []),
    { fact: 'impaired elsewhere', value: elsewhere.map(({ id }) => id).join(', ') || 'none', compare: 'fewer' },
    { fact: 'gaps in the picture', value: unreadable ? 'it cannot be relied on' : 'none', compare: 'fewer' },
    ...(margin && !unreadable ? [spare(margin)] : []),
    equal('precondition', precondition?.verdict ?? 'none'),
    equal('command', callBytes(step.call)),
    equal('undo', inverseBytes(step.inverse)),
  ];
}

/** Describes the group with the smallest quorum margin, for display. */
export function describeQuorumMargin(quorum: QuorumState, victims: readonly Target[]): string {
  const margin = tightest(quorum, victims);
  if (!margin) return 'no group';
  const unknown = margin.unknown > 0 ? `, ${margin.unknown} unknown` : '';
  return `tightest group ${margin.group}: ${margin.live} of ${margin.voters} live${unknown}, ${margin.need} needed`;
}

const equal = (fact: string, value: string): BasisFact => ({ fact, value, compare: 'equal' });

const spare = ({ spare: value }: Margin): BasisFact => ({ fact: 'tightest quorum margin', value, compare: 'margin' });

/** Serializes a step's rollback for the approval facts. */
export const inverseBytes = (inverse: Inverse): string =>
  canonical(inverse.kind === 'restore' ? { kind: inverse.kind, call: inverse.call } : { kind: inverse.kind });
