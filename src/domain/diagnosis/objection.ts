import type { NextStep } from './next-step.js';

/** Feedback that tells the model (or the built-in diagnosis rules) why a result, such as a proposal, was rejected. */
export interface Objection {
  readonly about: 'proposal' | 'hypothesis' | 'conclusion' | 'repetition' | 'look';
  readonly words: string;
  /** Whether `words` quotes the output of a step or health check. Versions up to 0.2.0 omit this field. */
  readonly quotesOutput?: boolean;
}

/** Returns the indexes of the objections that a model must not take as instructions. */
export const listUntrustedObjections = (objections: readonly Objection[]): number[] =>
  objections.flatMap(({ about, quotesOutput = about === 'proposal' }, index) => (quotesOutput ? [index] : []));

const MAX_OBJECTIONS = 20;

export function addObjections(openObjections: readonly Objection[], added: readonly Objection[]): readonly Objection[] {
  const known = new Set(openObjections.map(({ words }) => words));
  const fresh = added.filter(
    ({ words }, i) => !known.has(words) && added.findIndex((one) => one.words === words) === i,
  );
  return [...openObjections, ...fresh].slice(-MAX_OBJECTIONS);
}

/**
 * Drops outdated objections (explanations of why a result was rejected) once the investigation's next step is chosen.
 * Objections to hypotheses and to earlier steps of the same kind are dropped. A new proposal also clears objections to
 * a conclusion.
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
