import { toOneLine } from '../../domain/text/plain-text.js';
import { groupBy } from '../../util/group-by.js';
import { buildSeries, type ParsedSeries } from './series.js';
import { getCell, type Table } from './table.js';
import { readDatedRows, readNumberColumns } from './table-values.js';

/** Matches the headers that dashboards give to a column without a name. */
const UNNAMED_HEAD = /^(?:_?value(?: #?[A-Z])?|[A-Z]-series|column \d+|\{\})$/i;

/**
 * Reads a table of metrics. Each numeric column becomes a series. If times repeat, the text columns are labels, and
 * each combination of labels has its own series.
 *
 * @param fallbackName - Name for a series whose column has none.
 */
export function readTableSeries(table: Table, fallbackName: string): ParsedSeries {
  const ofType = (type: string) => table.columns.filter((column) => column.type === type);
  const [timeColumn] = ofType('date').sort((a, b) => Number(/^_?time/i.test(b.head)) - Number(/^_?time/i.test(a.head)));
  if (!timeColumn) return refuse('no column contains times');
  const dated = readDatedRows(table, timeColumn);
  if ('refusal' in dated) return refuse(dated.refusal);
  const times = dated.times.map(({ local, offsetMs }) => local - (offsetMs ?? 0));
  const labels = new Set(times).size < times.length ? ofType('text') : [];
  // A text column that contains digits and is not used as a label may be a metric in an unrecognised number format.
  const unread = ofType('text').filter(
    (column) => labels.length === 0 && dated.rows.some((row) => /^[-<>~]?\s?\d/.test(getCell(row, column))),
  );
  const numbers = readNumberColumns(dated.rows, [...ofType('number'), ...unread], table.delimiter);
  if ('refusal' in numbers) return refuse(numbers.refusal);
  if (numbers.length === 0) return refuse('no column contains numbers');
  const groups = groupBy(times.keys(), (at) => labels.map((column) => getCell(dated.rows[at] ?? [], column)).join(' '));
  const series = numbers.flatMap(({ column, values, unit }) =>
    [...groups].map(([label, indexes]) => {
      const name = UNNAMED_HEAD.test(column.head) ? label || fallbackName : `${column.head} ${label}`;
      const samples = indexes.map((at) => ({ at: times[at] ?? 0, value: values[at] ?? Number.NaN }));
      return { ...buildSeries(toOneLine(name, 160), samples), ...(unit && { unit }) };
    }),
  );
  const empty = ofType('empty').filter(({ head }) => !UNNAMED_HEAD.test(head) && !/comment|note|remark/i.test(head));
  return {
    series,
    gaps: [...dated.gaps, ...empty.map(({ head }) => `the ${head} column has no values`)],
    notes: dated.times.some(({ offsetMs }) => offsetMs === null)
      ? ['the times have no time zone, and were read as UTC']
      : [],
  };
}

const refuse = (why: string): ParsedSeries => ({ series: [], gaps: [why] });
