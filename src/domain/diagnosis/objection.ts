import type { NextStep } from './next-step.js';

/** Why something that a reasoner said was not carried out, in words for it. */
export interface Objection {
  readonly about: 'proposal' | 'hypothesis' | 'conclusion' | 'repetition' | 'look';
  readonly words: string;
}

/** What is carried: many more have one reason, and the newest tell it. */
const MAX_STANDING = 20;

/** Adds what is new; nothing is told twice. */
export function withObjections(standing: readonly Objection[], added: readonly Objection[]): readonly Objection[] {
  const known = new Set(standing.map(({ words }) => words));
  const fresh = added.filter(
    ({ words }, i) => !known.has(words) && added.findIndex((one) => one.words === words) === i,
  );
  return [...standing, ...fresh].slice(-MAX_STANDING);
}

/**
 * What still stands when the next answer has come. Its beliefs and a step of the same kind are judged anew, so what was said
 * about them before is settled or will be said again. A repetition stands until a turn brings something new.
 */
export const stillStanding = (standing: readonly Objection[], answer: NextStep): readonly Objection[] =>
  standing.filter(({ about }) => stands(about, answer));

function stands(about: Objection['about'], { kind }: NextStep): boolean {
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
