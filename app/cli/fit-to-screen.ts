import type { Section } from '../../src/domain/render/card.js';
import { formatSectionsAsText, getLabelWidth } from '../../src/domain/render/overview.js';
import { MAX_WIDTH } from './paragraph.js';
import type { Screen } from './screen.js';
import { wrap } from './wrap.js';

export interface Page {
  /** Unlabelled lines at the top. */
  readonly head: readonly string[];
  /** Groups of labelled sections. Blank lines separate the groups if the screen has room for them. */
  readonly groups: readonly (readonly Section[])[];
  /** Unlabelled lines at the bottom, which are never shortened. */
  readonly foot?: readonly string[];
}

interface Density {
  readonly isSpaced: boolean;
  readonly rowsPerLine: number;
  readonly linesPerSection: number;
}

const UNLIMITED = Number.POSITIVE_INFINITY;
/** Layouts in the order that they are tried, from most readable to most compact. */
const DENSITIES: readonly Density[] = [
  { isSpaced: true, rowsPerLine: 4, linesPerSection: UNLIMITED },
  ...[4, 3, 2, 1].map((rowsPerLine) => ({ isSpaced: false, rowsPerLine, linesPerSection: UNLIMITED })),
  { isSpaced: false, rowsPerLine: 1, linesPerSection: 2 },
];
/** Rows reserved for the shell prompt below the output. */
const RESERVED_ROWS = 2;

/**
 * Lays out a page to fit the terminal's height. Shortened lines end in `…`. Nothing is shortened in a pipe, or if
 * `showsAll` is set.
 */
export function fitToScreen(page: Page, screen: Screen, showsAll = false): readonly string[] {
  if (!screen.isTty) return layOut(page, { isSpaced: true, format: (lines) => lines, wrapLines: (lines) => lines });
  const width = Math.min(screen.columns, MAX_WIDTH);
  const wrapLines: Format = (lines, margin) => lines.flatMap((line) => wrap(line, { first: width - margin }));
  if (showsAll) return layOut(page, { isSpaced: true, format: wrapLines, wrapLines });
  const layouts = DENSITIES.map(({ isSpaced, rowsPerLine, linesPerSection }) =>
    layOut(page, {
      isSpaced,
      wrapLines,
      format: (lines, margin) =>
        limitLines(lines, linesPerSection).flatMap((line) => truncateLine(line, width - margin, rowsPerLine)),
    }),
  );
  return layouts.find(({ length }) => length <= screen.rows - RESERVED_ROWS) ?? layouts.at(-1) ?? [];
}

type Format = (lines: readonly string[], margin: number) => readonly string[];

function layOut(
  { head, groups, foot = [] }: Page,
  { isSpaced, format, wrapLines }: { isSpaced: boolean; format: Format; wrapLines: Format },
): readonly string[] {
  const margin = getLabelWidth(groups.flat());
  const fitSection = ([name, lines, role]: Section): Section => {
    if (!role?.isWhole) return [name, (role?.isUncut ? wrapLines : format)(lines, margin)];
    // A wrapped command could not be copied.
    return [name, lines.flatMap((line, at) => (role.remarks?.includes(at) ? wrapLines([line], margin) : line))];
  };
  const blocks = [format(head, 0), ...groups.map((group) => formatSectionsAsText(group.map(fitSection), margin)), foot];
  return blocks
    .filter(({ length }) => length > 0)
    .flatMap((block, i) => (isSpaced && groups.length > 1 && i > 0 ? ['', ...block] : block));
}

const limitLines = (lines: readonly string[], limit: number): readonly string[] =>
  lines.length <= limit ? lines : [...lines.slice(0, limit - 1), `${lines[limit - 1]} …`];

function truncateLine(line: string, width: number, maxRows: number): readonly string[] {
  const rows = wrap(line, { first: width });
  if (rows.length <= maxRows) return rows;
  const availableWidth = width - ' …'.length;
  const [last = ''] = wrap(rows[maxRows - 1] ?? '', { first: availableWidth });
  return [...rows.slice(0, maxRows - 1), `${last.slice(0, availableWidth)} …`];
}
