import type { Instant } from '../../src/domain/ids.js';
import { markLineBreaks } from '../../src/domain/render/card.js';
import type { Screen } from './screen.js';
import { wrap } from './wrap.js';

export interface ScreenParagraph {
  readonly tag: string;
  readonly lines: readonly string[];
  /** Time of the event. It prefixes each line in piped output. */
  readonly at: Instant;
  /** Text that is right-aligned on the first line on a terminal, such as `t+3.2` or `9.1 s`. */
  readonly right?: string;
}

const TAG_WIDTH = 9;
/** Indentation of the text: the tag's width plus one space. */
export const MARGIN = ' '.repeat(TAG_WIDTH + 1);
const RIGHT_WIDTH = 8;
/** Maximum line width. Longer lines are hard to follow, and right-aligned text gets overlooked. */
export const MAX_WIDTH = 120;

/** Piped output gets unwrapped lines with an ISO timestamp and no right-aligned text. */
export function printParagraph(screen: Screen, { tag, lines, at, right = '' }: ScreenParagraph): void {
  lines.flatMap(markLineBreaks).forEach((line, i) => {
    const label = i === 0 ? tag : '';
    if (screen.isTty) printWrapped(screen, label, line, i === 0 ? right : '');
    else screen.out(`${at} ${formatTag(label)}${line}`);
  });
}

function printWrapped(screen: Screen, label: string, line: string, right: string): void {
  const availableWidth = textWidth(screen);
  const firstLineWidth = right === '' ? availableWidth : availableWidth - RIGHT_WIDTH;
  const [first = '', ...rest] = wrap(line, { first: firstLineWidth, rest: availableWidth });
  screen.out(formatTag(label) + formatLineEnd(screen, { text: first, right, used: 0 }));
  for (const text of rest) screen.out(MARGIN + text);
}

/** Prints a line without a label. The line is wrapped only on a terminal. */
export function printLine(screen: Screen, line: string, paint: (text: string) => string = (text) => text): void {
  const first = Math.min(screen.columns, MAX_WIDTH);
  const lines = markLineBreaks(line).flatMap((part) => (screen.isTty ? wrap(part, { first }) : [part]));
  for (const text of lines) screen.out(paint(text));
}

/** Prints lines with a label on the left. The lines are wrapped only on a terminal. */
export function printSection(screen: Screen, name: string, lines: readonly string[]): void {
  lines
    .flatMap(markLineBreaks)
    .flatMap((line) => (screen.isTty ? wrap(line, { first: textWidth(screen) }) : [line]))
    .forEach((line, i) => {
      screen.out(formatTag(i === 0 ? name : '') + line);
    });
}

/** Returns the number of columns available for a paragraph's text, to the right of its label. */
export const textWidth = ({ columns }: Screen): number => Math.min(columns, MAX_WIDTH) - MARGIN.length;

export const formatTag = (tag: string): string => `${tag.padEnd(TAG_WIDTH)} `;

/** Returns the rest of a line, including its right-aligned text. `used` is the number of columns already written. */
export function formatLineEnd(
  screen: Screen,
  { text, right, used }: { readonly text: string; readonly right: string; readonly used: number },
): string {
  if (right === '') return text;
  const availableWidth = textWidth(screen) - RIGHT_WIDTH - used;
  return `${text.padEnd(availableWidth)}${screen.paint.dim(right.padStart(RIGHT_WIDTH))}`;
}
