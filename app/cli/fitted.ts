import type { Section } from '../../src/domain/render/card.js';
import { beginning, MARGIN, textWidth } from './paragraph.js';
import type { Screen } from './screen.js';
import { wrap } from './wrap.js';

/** Rows that one line may take, from what reads best to what still fits. */
const ROWS_A_LINE = [4, 3, 2, 1];
/** The prompt of the shell comes back below. */
const ROWS_LEFT = 2;

/** A heading and named lines beside it, no longer than the terminal: what does not fit ends in `…`. In a pipe all is whole. */
export function fitted(
  { head, sections }: { readonly head: string; readonly sections: readonly Section[] },
  screen: Screen,
): readonly string[] {
  const whole = [head, ...sections.flatMap(([name, lines]) => beside(name, lines))];
  if (!screen.isTty) return whole;
  const layouts = ROWS_A_LINE.map((most) => [
    ...cut(head, { width: screen.columns, most }),
    ...sections.flatMap(([name, lines]) =>
      beside(
        name,
        lines.flatMap((line) => cut(line, { width: textWidth(screen), most })),
      ),
    ),
  ]);
  return layouts.find(({ length }) => length <= screen.rows - ROWS_LEFT) ?? layouts.at(-1) ?? whole;
}

const beside = (name: string, lines: readonly string[]): string[] =>
  lines.map((line, i) => (i === 0 ? beginning(name) : MARGIN) + line);

function cut(line: string, { width, most }: { readonly width: number; readonly most: number }): readonly string[] {
  const rows = wrap(line, { first: width });
  if (rows.length <= most) return rows;
  return [...rows.slice(0, most - 1), `${rows[most - 1]?.slice(0, width - 2)} …`];
}
