import { randomInt } from 'node:crypto';
import pc from 'picocolors';
import { type KnownSecrets, sanitizeForDisplay } from '../../src/domain/text/clean.js';

const COLOUR_NAMES = ['bold', 'dim', 'green', 'red'] as const;

/** Colour functions. They return the text unchanged if colour is disabled. */
export type Paint = Readonly<Record<(typeof COLOUR_NAMES)[number], (text: string) => string>>;

export interface Colours {
  readonly paint: Paint;
  /**
   * Prepares text for the terminal. Only the colours added by `paint` become escape sequences, whatever else the text
   * contains.
   */
  toTerminalText(text: string): string;
}

/**
 * Creates the colour functions. They wrap text in markers that are random in each process, so that untrusted text
 * cannot forge them. The markers become escape sequences after all other control characters have been neutralised.
 */
export function createColours(isWanted: boolean, secrets: KnownSecrets): Colours {
  const mark = privateCharacter() + privateCharacter();
  const codes = COLOUR_NAMES.flatMap((name) => pc.createColors(isWanted)[name]('\n').split('\n'));
  const getMarker = (name: (typeof COLOUR_NAMES)[number], end: 0 | 1) =>
    `${mark}${2 * COLOUR_NAMES.indexOf(name) + end}`;
  const painter = (name: (typeof COLOUR_NAMES)[number]) => (text: string) =>
    isWanted ? `${getMarker(name, 0)}${text}${getMarker(name, 1)}` : text;
  const marks = new RegExp(`${mark}(\\d)`);
  return {
    paint: { bold: painter('bold'), dim: painter('dim'), green: painter('green'), red: painter('red') },
    // Sanitise the parts between markers separately, so that redacting a secret cannot remove the marker that ends a
    // colour.
    toTerminalText: (text) =>
      text
        .split(marks)
        .map((part, i) => (i % 2 === 0 ? sanitizeForDisplay(part, secrets) : codes[Number(part)]))
        .join(''),
  };
}

/**
 * Returns a random Unicode private-use character, for the markers that stand in for colour escape codes. A marker is as
 * long as its escape code, so line wrapping is unaffected.
 */
const privateCharacter = (): string => String.fromCodePoint(randomInt(0xf0000, 0xffffe));
