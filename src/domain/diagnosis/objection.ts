import type { NextStep } from './next-step.js';

/** A message that tells the model or the rules why part of their result was rejected. */
export interface Objection {
  readonly about: 'proposal' | 'hypothesis' | 'conclusion' | 'repetition' | 'look';
  readonly words: string;
}

/** Maximum number of rejection messages kept as feedback for the model or the rules. The oldest are dropped first. */
const MAX_OBJECTIONS = 20;

/** Appends new objections, skipping duplicates. */
export function addObjections(openObjections: readonly Objection[], added: readonly Objection[]): readonly Objection[] {
  const known = new Set(openObjections.map(({ words }) => words));
  const fresh = added.filter(
    ({ words }, i) => !known.has(words) && added.findIndex((one) => one.words === words) === i,
  );
  return [...openObjections, ...fresh].slice(-MAX_OBJECTIONS);
}

/**
 * Drops rejection messages that are outdated once the model or the rules choose a new step: those about hypotheses and
 * about earlier steps of the same kind. A new proposal also clears messages about a rejected conclusion.
 */
export const filterActiveObjections = (openObjections: readonly Objection[], answer: NextStep): readonly Objection[] =>
  openObjections.filter(({ about }) => isStillActive(about, answer));

function isStillActive(about: Objection['about'], { kind }: NextStep): boolean {
  switch (about) {
    case 'hypothesis':
      return false;
    case 'repetition':
      return true;
    case 'look':
      return kind !== 'look';
    case 'proposal':
      return kind !== 'propose';
    case 'conclusion':
      return kind !== 'conclude' && kind !== 'propose';
  }
}
