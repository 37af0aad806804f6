import { formatFirst } from '../../src/domain/render/format-values.js';
import { explainScore, formatCells, getScoreHeadline, SCORE_COLUMNS } from '../score/describe.js';
import type { Score } from '../score/score.js';
import type { Screen } from './screen.js';
import { printSideTable } from './table.js';
import { wrap } from './wrap.js';

const MAX_NAMED_TICKETS = 10;
const RATING_COLUMNS = 5;

export function printScore(screen: Screen, { total, services, weeks, unrated }: Score): void {
  screen.err(getScoreHeadline(total));
  if (services.length === 0) return;
  const heads = ['Service or week', ...Object.keys(SCORE_COLUMNS)].map((head) => head.toUpperCase());
  const rows = [
    ...services.map((row) => [row.subject, ...formatCells(row)]),
    ...(services.length > 1 ? [['all services', ...formatCells(total)]] : []),
    ...weeks.map((row) => [row.week, ...formatCells(row)]),
  ];
  // One table would not fit in 80 columns.
  for (const select of [
    (cells: string[]) => cells.slice(0, 1 + RATING_COLUMNS),
    (cells: string[]) => cells.toSpliced(1, RATING_COLUMNS),
  ])
    printSideTable(screen, { heads: select(heads), rows: rows.map(select) });
  const notes = Object.entries(explainScore(total)).map(([term, text]) => `${term}: ${text}`);
  if (unrated.length > 0)
    notes.push(
      `Unrated: ${formatFirst(unrated, MAX_NAMED_TICKETS)}. Run \`medic ticket rate ${unrated[0]} right|partly|wrong\`.`,
    );
  for (const line of ['', ...notes.flatMap((note) => wrap(note, { first: screen.columns })), '']) screen.err(line);
}
