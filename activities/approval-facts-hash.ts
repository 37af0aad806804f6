import { createHash } from 'node:crypto';
import { type ApprovalFacts, serializeApprovalFacts } from '../src/domain/approval/proposal.js';
import { toCanonicalJson } from '../src/domain/canonical.js';
import { buildPlanSections, type EvaluatedPlan, formatCardTitle, type Section } from '../src/domain/render/card.js';

/**
 * Hashes what an approver agrees to: the observed facts, the commands, their rollbacks and everything on the approval
 * screen. An approval includes this hash in its signed content.
 */
export const hashApprovalFacts = (approvalFacts: ApprovalFacts): string =>
  sha256(serializeApprovalFacts(approvalFacts));

/** `why` holds the card sections that precede the plan. */
export function withCardHash(plan: EvaluatedPlan, why: readonly Section[]): ApprovalFacts {
  const planText = buildPlanSections(plan).map(([name, lines]) => [name, lines]);
  const card = toCanonicalJson([formatCardTitle(plan.proposal), why, planText]);
  return [...plan.basis, { fact: 'card', value: sha256(card), compare: 'shown' }];
}

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');
