import { createHash } from 'node:crypto';
import {
  type ApprovalFact,
  type ApprovalFacts,
  type Inverse,
  listChangedFacts,
  type Step,
} from '../domain/approval/proposal.js';
import { toCanonicalJson } from '../domain/canonical.js';
import { serializeCall } from '../domain/diagnosis/query.js';
import type { Instant, Target } from '../domain/ids.js';
import type { Influence } from './classifier.js';
import { listAffectedMembers, listOtherImpairedMembers } from './impaired.js';
import { findTightestMargin, getUnlistedReason, getUnreliableStateReason, type Margin } from './quorum.js';
import type { QuorumState } from './quorum-state.js';

export interface ApprovalFactsInput {
  readonly step: Step;
  readonly influence: Influence;
  readonly quorum: QuorumState;
  readonly precondition: { readonly verdict: string } | null;
  readonly targetFacts: readonly ApprovalFact[];
  readonly now: Instant;
  readonly maxStateAgeMs: number;
}

/**
 * Returns the facts that a policy decision is based on. They are always in the same order and exclude times, ages and
 * current leaders, so they stay stable on a busy cluster until something relevant changes.
 */
export function buildApprovalFacts({
  step,
  influence,
  quorum,
  precondition,
  targetFacts,
  ...clock
}: ApprovalFactsInput): ApprovalFacts {
  const member = quorum.members.find(({ id }) => id === step.target);
  const elsewhere = listOtherImpairedMembers(quorum, [...listAffectedMembers(quorum, influence), step.target]);
  const margin = findTightestMargin(quorum, influence.takesAway);
  const unreadable =
    getUnreliableStateReason({ quorumState: quorum, ...clock }) ?? getUnlistedReason(quorum, influence.takesAway);
  return [
    ...[...targetFacts].sort((a, b) => (a.fact < b.fact ? -1 : 1)),
    ...(member ? [createEqualityFact(`${step.target} alive`, member.alive)] : []),
    { fact: 'impaired elsewhere', value: elsewhere.map(({ id }) => id).join(', ') || 'none', compare: 'fewer' },
    { fact: 'gaps in the picture', value: unreadable ? 'it cannot be relied on' : 'none', compare: 'fewer' },
    ...(margin && !unreadable ? [createMarginFact(margin)] : []),
    createEqualityFact('precondition', precondition?.verdict ?? 'none'),
    createEqualityFact('command', serializeCall(step.call)),
    createEqualityFact('undo', serializeRollback(step.inverse)),
  ];
}

/**
 * Returns the facts that must still hold for the approval of a structured change, such as a file edit, to stay valid.
 * Such a change runs as a long generated command, so the command and the state before the change are stored as one
 * hash. If the change takes no node out of service, process status is left out, so that the approval stays valid even
 * while the target is in a crash loop.
 */
export function buildChangeFacts(input: ApprovalFactsInput): ApprovalFacts {
  const { step, influence } = input;
  const digest = createHash('sha256')
    .update(toCanonicalJson([step.call, step.publish ?? step.change]))
    .digest('hex');
  const context =
    influence.takesAway.length > 0
      ? buildApprovalFacts(input).filter(({ fact }) => !['precondition', 'command', 'undo'].includes(fact))
      : [createEqualityFact('target', step.target)];
  return [
    ...context,
    createEqualityFact('command', digest),
    createEqualityFact('undo', serializeRollback(step.inverse)),
  ];
}

/** These say what runs and whom it reaches, so an approval never covers one that it did not list. */
const SCOPE_FACT = /^(command|undo|service|also affects)$| must stay down$/;
/** These say how the target is doing, which a repair is meant to change. */
const CONDITION_FACT = /^(process|stopped by request|pod|precondition)$| alive$/;

/**
 * Lists the changes that void the approval of a plan's later step. The earlier steps change the target's condition, and
 * which facts can be read, so only two things count: the step or its target is another one, or the step may stop a member
 * and the others have got worse.
 */
export function listNewDangers(
  approved: ApprovalFacts,
  now: ApprovalFacts,
  { target, mayStop }: { readonly target: Target; readonly mayStop: boolean },
): string[] {
  const identifies = (facts: ApprovalFacts, name: string) =>
    facts.some(({ fact, value }) => fact === name && value !== 'unknown' && value !== target);
  const counts = ({ fact, compare }: ApprovalFact) => {
    if (compare !== 'equal') return mayStop && approved.some((one) => one.fact === fact);
    if (SCOPE_FACT.test(fact)) return true;
    return !CONDITION_FACT.test(fact) && identifies(approved, fact) && identifies(now, fact);
  };
  return listChangedFacts(approved.filter(counts), now.filter(counts));
}

/** Leaves out what a restart or a fault that comes and goes changes: when the target started, and whether its checks pass. */
export const withoutHealth = (facts: ApprovalFacts): ApprovalFacts =>
  facts
    .filter(({ fact }) => !fact.endsWith(' alive'))
    .map((one) => (one.fact === 'process' ? { ...one, value: String(one.value).replace(/, started .*/, '') } : one));

export function describeQuorumMargin(quorum: QuorumState, victims: readonly Target[]): string {
  const margin = findTightestMargin(quorum, victims);
  if (!margin) return 'no group';
  const unknown = margin.unknown > 0 ? `, ${margin.unknown} unknown` : '';
  return `tightest group ${margin.group}: ${margin.live} of ${margin.voters} live${unknown}, ${margin.need} needed`;
}

export const createEqualityFact = (fact: string, value: string): ApprovalFact => ({ fact, value, compare: 'equal' });

const createMarginFact = ({ spare: value }: Margin): ApprovalFact => ({
  fact: 'tightest quorum margin',
  value,
  compare: 'margin',
});

/** Serializes a step's rollback, so that Medic can detect whether it has changed since the step was approved. */
export const serializeRollback = (inverse: Inverse): string =>
  toCanonicalJson(inverse.kind === 'restore' ? { kind: inverse.kind, call: inverse.call } : { kind: inverse.kind });
