import type { NextStep } from './next-step.js';

/** A message that tells the model or the rules why part of their result was rejected. */
export interface Objection {
  readonly about: 'proposal' | 'hypothesis' | 'conclusion' | 'repetition' | 'look';
  readonly words: string;
}

/**
 * Maximum number of stored objections. Older ones are dropped, because a long list most likely stems from one
 * underlying problem, which the newest objections are enough to show.
 */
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
 * Returns the objections (messages that explain what was rejected) that still apply after the model or the rules return
 * a new result. The new hypotheses and the new step are validated afresh, so this drops earlier objections to
 * hypotheses, and to steps of the same kind as the new step. A warning about repeated steps is kept until the
 * investigation makes progress.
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
