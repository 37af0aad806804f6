import { randomInt } from 'node:crypto';
import pc from 'picocolors';
import { fitToShow, type Known } from '../../src/domain/text/clean.js';

const NAMES = ['bold', 'dim', 'green', 'red'] as const;

/** Colours, or the bare text where none are wanted. */
export type Paint = Readonly<Record<(typeof NAMES)[number], (text: string) => string>>;

export interface Colours {
  readonly paint: Paint;
  /** A text as it goes to the terminal: only what `paint` painted steers it, whatever else stands in it. */
  shown(text: string): string;
}

/**
 * Painted text carries marks that nobody else can write, as they are new in each process. They become control characters once all
 * others in the text are harmless.
 */
export function createColours(isWanted: boolean, secrets: Known): Colours {
  const mark = privateCharacter() + privateCharacter();
  const codes = NAMES.flatMap((name) => pc.createColors(isWanted)[name]('\n').split('\n'));
  const markOf = (name: (typeof NAMES)[number], end: 0 | 1) => `${mark}${2 * NAMES.indexOf(name) + end}`;
  const painter = (name: (typeof NAMES)[number]) => (text: string) =>
    isWanted ? `${markOf(name, 0)}${text}${markOf(name, 1)}` : text;
  const marks = new RegExp(`${mark}(\\d)`);
  return {
    paint: { bold: painter('bold'), dim: painter('dim'), green: painter('green'), red: painter('red') },
    // Between the marks: what hides a secret must not take the end of a colour with it.
    shown: (text) =>
      text
        .split(marks)
        .map((part, i) => (i % 2 === 0 ? fitToShow(part, secrets) : codes[Number(part)]))
        .join(''),
  };
}

/** Unicode gives them no meaning. As long as the codes that they stand for, so that lines are broken where they were. */
const privateCharacter = (): string => String.fromCodePoint(randomInt(0xf0000, 0xffffe));
