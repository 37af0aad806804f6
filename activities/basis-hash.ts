import { createHash } from 'node:crypto';
import { type Basis, basisText } from '../src/domain/approval/proposal.js';
import { canonical } from '../src/domain/canonical.js';
import { cardTitle, planSections, type RuledPlan, type Section } from '../src/domain/render/card.js';

/**
 * Returns the hash that approvals reference and signatures cover. It includes the facts, the commands, their rollbacks
 * and everything on the approval card.
 */
export const hashApprovalFacts = (basis: Basis): string => sha256(basisText(basis));

/**
 * Returns a plan's approval facts plus a hash of the card that the approver sees.
 *
 * @param why - Card sections that precede the plan.
 */
export function withCard(plan: RuledPlan, why: readonly Section[]): Basis {
  const card = canonical([cardTitle(plan.proposal), why, planSections(plan)]);
  return [...plan.basis, { fact: 'card', value: sha256(card), compare: 'shown' }];
}

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');
