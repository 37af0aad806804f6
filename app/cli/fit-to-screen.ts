import type { Section } from '../../src/domain/render/card.js';
import { formatTag, MARGIN, textWidth } from './paragraph.js';
import type { Screen } from './screen.js';
import { wrap } from './wrap.js';

/** Limits on the rows per line, tried in order from most readable to most compact. */
const ROWS_PER_LINE_LIMITS = [4, 3, 2, 1];
/** Rows reserved for the shell prompt below the output. */
const RESERVED_ROWS = 2;

/**
 * Lays out a heading and labelled sections to fit the terminal's height. Truncated lines end in `…`. Piped output is
 * never truncated.
 */
export function fitToScreen(
  { head, sections }: { readonly head: string; readonly sections: readonly Section[] },
  screen: Screen,
): readonly string[] {
  const whole = [head, ...sections.flatMap(([name, lines]) => labelLines(name, lines))];
  if (!screen.isTty) return whole;
  const layouts = ROWS_PER_LINE_LIMITS.map((most) => [
    ...truncateLine(head, { width: screen.columns, most }),
    ...sections.flatMap(([name, lines]) =>
      labelLines(
        name,
        lines.flatMap((line) => truncateLine(line, { width: textWidth(screen), most })),
      ),
    ),
  ]);
  return layouts.find(({ length }) => length <= screen.rows - RESERVED_ROWS) ?? layouts.at(-1) ?? whole;
}

const labelLines = (name: string, lines: readonly string[]): string[] =>
  lines.map((line, i) => (i === 0 ? formatTag(name) : MARGIN) + line);

function truncateLine(
  line: string,
  { width, most }: { readonly width: number; readonly most: number },
): readonly string[] {
  const rows = wrap(line, { first: width });
  if (rows.length <= most) return rows;
  return [...rows.slice(0, most - 1), `${rows[most - 1]?.slice(0, width - 2)} …`];
}
