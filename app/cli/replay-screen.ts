import { markLineBreaks } from '../../src/domain/render/card.js';
import type { ReplaySummary, TurnComparison } from '../../src/domain/replay/summary.js';
import type { TurnSummary } from '../../src/domain/replay/turns.js';
import { formatTag, MARGIN, MAX_WIDTH, printLine, printSection } from './paragraph.js';
import type { Screen } from './screen.js';
import { wrap } from './wrap.js';

/** The narrowest terminal on which two columns are readable. */
const MIN_COLUMNS = 80;
const GAP = ' | ';

/** Prints the result of `replay` or `whatif`: the outcome, where it went wrong, and then each turn. */
export function printReplaySummary(screen: Screen, summary: ReplaySummary): void {
  const { warning, headline, recorded, now, setback, missingTurns, turns, caveats } = summary;
  if (warning) printLine(screen, warning, screen.paint.red);
  printLine(screen, headline, screen.paint.bold);
  printSection(screen, 'Recorded', [recorded.text]);
  printSection(screen, 'Now', [now.text]);
  if (setback) printSection(screen, 'Problem', [`It went wrong in turn ${setback.turn}. ${setback.text}`]);
  const errors = setback?.errors.flatMap(({ source, text }) => markLineBreaks(`${source}: ${text}`)) ?? [];
  if (errors.length > 0) printSection(screen, 'Error', errors);
  if (turns.length > 0) screen.out('');
  if (missingTurns) printLine(screen, missingTurns, screen.paint.dim);
  const hasColumns = screen.isTty && screen.columns >= MIN_COLUMNS && turns.some(hasTwoSides);
  if (hasColumns) printColumns(screen, turns);
  else for (const turn of turns) printSection(screen, `Turn ${turn.turn}`, listStackedLines(turn));
  for (const caveat of caveats) screen.err(`note: ${caveat}`);
}

const hasTwoSides = ({ change }: TurnComparison): boolean => change === 'different';

function listLines(turn: TurnSummary | null): string[] {
  if (!turn) return ['no such turn'];
  const { by, cause, brief, results } = turn;
  return [
    ...(cause ? [`cause: ${cause.claim}`] : []),
    by ? `${brief} (${by})` : brief,
    ...results.map((result) => `-> ${result}`),
  ].flatMap(markLineBreaks);
}

const ONE_SIDED = { kept: 'not rerun', same: 'the same', unknown: 'not known' };

const listNewLines = ({ change, now }: TurnComparison): string[] =>
  change === 'different' ? listLines(now) : [ONE_SIDED[change]];

function listStackedLines(turn: TurnComparison): string[] {
  const label = (name: string, lines: string[]) => lines.map((line, i) => (i === 0 ? name : '').padEnd(10) + line);
  return [...label('recorded', listLines(turn.recorded)), ...label('now', listNewLines(turn))];
}

function printColumns(screen: Screen, turns: readonly TurnComparison[]): void {
  const width = Math.floor((Math.min(screen.columns, MAX_WIDTH) - MARGIN.length - GAP.length) / 2);
  const toRow = (tag: string, left = '', right = '') =>
    `${formatTag(tag)}${left.padEnd(width)}${GAP}${right}`.trimEnd();
  // A word that is wider than its column is split, because it would shift the other column.
  const toCells = (lines: string[]) =>
    lines
      .flatMap((line) => wrap(line, { first: width }))
      .flatMap((line) => line.match(RegExp(`.{1,${width}}`, 'gu')) ?? []);
  screen.out(screen.paint.bold(toRow('', 'RECORDED', 'NOW')));
  for (const turn of turns) {
    const [left, right] = [toCells(listLines(turn.recorded)), toCells(listNewLines(turn))];
    for (let i = 0; i < Math.max(left.length, right.length); i += 1) {
      const row = toRow(i === 0 ? `Turn ${turn.turn}` : '', left[i], right[i]);
      screen.out(hasTwoSides(turn) ? row : screen.paint.dim(row));
    }
  }
}
