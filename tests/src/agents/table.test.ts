import { describe, expect, it } from '@jest/globals';
import { parseTable } from '../../../src/agents/series/table.js';
import { readTableSeries } from '../../../src/agents/series/table-series.js';

const read = (text: string) => {
  const table = parseTable(text);
  return table && readTableSeries(table, 'file');
};
const parseValues = (text: string) =>
  read(text)?.series.map(({ name, points }) => [name, ...points.map(({ value }) => value)]);

describe('a table of values', () => {
  it.each([
    [
      'a row of units below the header',
      'Day,Web,Total\n-,USD,USD\n2026-12-01,1.5,1.5\n2026-12-02,2,2\n2026-12-03,3,3\n',
      [
        ['Web', 1.5, 2, 3],
        ['Total', 1.5, 2, 3],
      ],
    ],
    ['numbers with exponents', 'day;cost\n2026-12-01;1.5E+02\n2026-12-02;2e0\n', [['cost', 150, 2]]],
    [
      'thousands separators and currency symbols',
      'day,cost\n2026-12-01,"1,234.50"\n2026-12-02,"$7"\n',
      [['cost', 1234.5, 7]],
    ],
    ['cells without a value', 'day,cost\n2026-12-01,n/a\n2026-12-02,3\n2026-12-03,4\n', [['cost', 3, 4]]],
    [
      'a row for each series and time',
      'Series;Time;Value\ndb;2026-12-01;3\nweb;2026-12-01;1\ndb;2026-12-02;4\n',
      [
        ['db', 3, 4],
        ['web', 1],
      ],
    ],
  ])('is read with %s', (_what, text, series) => {
    expect(parseValues(text)).toEqual(series);
  });

  it.each([
    [
      'day,cost\n01/02/2026,1\n02/02/2026,2\n',
      '01/02/2026 is ambiguous (day or month first): write dates as 2026-12-24',
    ],
    [
      'day;cost\n2026-12-01;1.234\n2026-12-02;5\n',
      '1.234 is ambiguous: write the number without a thousands separator',
    ],
    ['day,cost\n2026-12-01,1\n2026-12-02,twelve\n2026-12-03,3\n', '`twelve` in the cost column is not a number'],
    ['day,load\n2026-12-01,1 ms\n2026-12-02,2 MB\n', 'the load column mixes the units `ms` and `MB`'],
  ])('is rejected instead of guessed at: %j', (text, gap) => {
    expect(read(text)).toEqual({ series: [], gaps: [gap] });
  });

  it('is distinguished from other text', () => {
    expect([parseTable('Hello, world\nHow, are you\n'), parseTable('')]).toEqual([null, null]);
  });
});
