import { describe, expect, it } from '@jest/globals';
import { parseSeriesTable } from '../../../src/agents/series/table.js';

const parseValues = (text: string) => {
  const read = parseSeriesTable(text);
  return read && 'series' in read
    ? read.series.map(({ name, points }) => [name, ...points.map(({ value }) => value)])
    : read;
};

describe('a table of daily values', () => {
  it.each([
    [
      'a row of units below the header',
      'Day,Web,Total\n-,USD,USD\n2026-12-01,1.5,1.5\n2026-12-02,2,2\n2026-12-03,3,3\n',
      [['Web', 1.5, 2, 3]],
    ],
    ['numbers with exponents', 'day;cost\n2026-12-01;1.5E+02\n2026-12-02;2e0\n', [['cost', 150, 2]]],
    [
      'thousands separators and currency symbols',
      'day,cost\n2026-12-01,"1,234.50"\n2026-12-02,"$7"\n',
      [['cost', 1234.5, 7]],
    ],
    ['cells without a value', 'day,cost\n2026-12-01,n/a\n2026-12-02,3\n2026-12-03,4\n', [['cost', 0, 3, 4]]],
    [
      'a quantity column next to the cost of each service',
      'day,service,hours,cost\n2026-12-01,db,24,3\n2026-12-01,web,24,1\n2026-12-02,db,24,4\n',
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
    [
      'day,name,a,b\n2026-12-01,x,1,2\n2026-12-01,y,1,2\n',
      'cannot find the amount column: no column is numeric, or several are and none is named `cost`',
    ],
  ])('is rejected instead of guessed at: %j', (text, gap) => {
    expect(parseSeriesTable(text)).toEqual({ gap });
  });

  it('is distinguished from other text', () => {
    expect([parseSeriesTable('Hello, world\nHow, are you\n'), parseSeriesTable('')]).toEqual([null, null]);
  });
});
