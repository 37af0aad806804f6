import { createHash } from 'node:crypto';
import { type Basis, basisText } from '../src/domain/approval/proposal.js';
import { canonical } from '../src/domain/canonical.js';
import { cardTitle, planSections, type RuledPlan, type Section } from '../src/domain/render/card.js';

/** What answers name, and signatures cover: facts, commands, how they are taken back, and all that the card shows of them. */
export const basisHashOf = (basis: Basis): string => sha256(basisText(basis));

/** The basis of a plan with the card that a person decides by. `why`: what the card says before the plan. */
export function withCard(plan: RuledPlan, why: readonly Section[]): Basis {
  const card = canonical([cardTitle(plan.proposal), why, planSections(plan)]);
  return [...plan.basis, { fact: 'card', value: sha256(card), compare: 'shown' }];
}

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');
