import { describe, expect, it } from '@jest/globals';
import { decodeSavedText } from '../../../src/config/decode-text.js';
import { runAgent } from '../../support/agent-input.js';
import { bill, november } from './inputs.js';

const examine = (files: Readonly<Record<string, string>>) => runAgent('cost-monitoring', files);
const USUAL = 'as usual: the forecast for 2026-11 comes to 300.00';
const flat = (range?: [number, number], cost = 10) => bill('Date,Compute', (date) => `${date},${cost}`, range);

describe("a provider's export", () => {
  it.each([
    [
      'FOCUS',
      'BillingPeriodStart,ListCost,ChargePeriodStart,BilledCost,ServiceName',
      '2026-11-01,99,DATE 00:00:00,COST,NAME',
      'BilledCost',
    ],
    [
      'AWS CUR',
      'lineItem/UsageAmount,lineItem/UsageStartDate,lineItem/ProductCode,lineItem/UnblendedCost',
      '24,DATET00:00:00Z,NAME,COST',
      'lineItem/UnblendedCost',
    ],
    [
      'AWS CUR',
      'line_item_usage_start_date,line_item_product_code,line_item_unblended_cost',
      'DATE,NAME,COST',
      'line_item_unblended_cost',
    ],
    [
      'Azure',
      'Date,Kategorie (MeterCategory),EffectivePrice,CostInUsd,CostInBillingCurrency',
      'DATE,NAME,0.2,99,COST',
      'CostInBillingCurrency',
    ],
    [
      'Google Cloud',
      'Date,Service description,Usage amount,List cost ($),Subtotal ($)',
      'DATE,NAME,7,99,COST',
      'Subtotal ($)',
    ],
  ])('from %s is recognised by its columns: %s', (format, head, row, costColumn) => {
    const fill = (date: string, name: string, cost: number) =>
      row.replace('DATE', date).replace('NAME', name).replace('COST', `${cost}`);
    const report = examine({
      'a.csv': bill(head, (date, day) => [fill(date, 'Disks', 10), ...(day > 13 ? [fill(date, 'GPUs', 100)] : [])]),
    });
    expect(report.summary).toBe(
      'risen: the forecast for 2026-11 comes to 2000.00; GPUs cost 100.00 a day, up from zero',
    );
    expect(report.notes?.[0]).toContain(`${format} export`);
    expect(report.notes?.[0]).toContain(`cost from \`${costColumn}\``);
  });

  it('counts a row that covers the month once', () => {
    const rows = (date: string, day: number) => [
      `${date},${november(day + 1)},Disks,10`,
      ...(date.endsWith('-01') ? [`${date},${november(day + 30)},Tax,50`] : []),
    ];
    const report = examine({
      'a.csv': bill('ChargePeriodStart,ChargePeriodEnd,ServiceName,BilledCost', rows, [-30, 3]),
    });
    expect(report.summary).toBe('as usual: the forecast for 2026-11 comes to 350.00');
  });
});

describe('a table of costs', () => {
  it.each([
    ['two-digit years', bill('Date,Cost', (_, day) => `11/${day}/26,10`)],
    ['month names', bill('Date,Cost', (_, day) => `${day}-Nov-26,$10.00`)],
    ['a dash for zero', bill('Date,Web,Disks', (date) => `${date}, $10.00 , $-   `)],
    ['row numbers', bill(',Date,Web', (date, day) => `${day},${date},10`)],
    ['other numbers', bill('Date,Account,Week,Web,Month to date', (date, day) => `${date},1234,45,10,${10 * day}`)],
    ['a thousands separator', bill('Date,Web,Credit', (date) => `${date},"$1,200","-$1,190"`)],
    ['dates as numbers', bill('UsageDate,Cost', (date) => `${date.replaceAll('-', '')},10`)],
    ['a time zone', bill('Date,Cost', (date) => `${date}T00:00:00+09:00,10`)],
    ['UTC days in another zone', bill('Date,Cost', (_, day) => `${november(day - 1)}T19:00:00-05:00,10`)],
    ['a quantity', bill('Date,Quantity,Compute', (date) => `${date},500,10`)],
    ['a quantity for each service', bill('Day,Service,Hours,Cost', (date) => [`${date},db,24,4`, `${date},web,24,6`])],
    ['a column of totals', bill('Day,Web,Total\n-,USD,USD', (date) => `${date},10,10`)],
    [
      'a total for each day',
      bill('Date,Service,Cost', (date) => [`${date},db,4`, `${date},web,6`, `${date},Total,10`]),
    ],
    [
      'Windows-1252',
      decodeSavedText(
        Buffer.from(
          bill('Datum;Gebühr', (_, day) => `${day}.11.2026;10,00 \x80`),
          'latin1',
        ),
      ),
    ],
    [
      'dates across',
      `Service,${Array.from({ length: 20 }, (_, at) => november(at + 1))}\nCompute${',10'.repeat(20)}\n`,
    ],
  ])('gives the same result with %s', (_what, text) => {
    expect(examine({ 'a.csv': text }).summary).toBe(USUAL);
  });

  it.each([
    [`${flat()}Total,900\n`, 'states 900.00, but the costs add up to 200.00'],
    [
      bill('Date,Service,Cost', (date) => [`${date},db,4`, `${date},Total,10`]),
      'states 200.00, but the costs add up to 80.00',
    ],
    [bill('Date,Service,Cost', (date, day) => [`${date},db,4`, `${date},web,${day === 20 ? '' : 6}`]), 'has no cost'],
    [`${flat([1, 12])}${flat([5, 20])}`, 'rows are duplicated, starting at `2026-11-05, 10`'],
    [flat().replace('2026-11-12,10\n', ''), 'no costs for 1 day'],
    [flat().replace('2026-11-20', '2026-11-32'), '2026-11-32'],
    [bill('Date,Cost,Currency', (date, day) => `${date},10,${day > 9 ? 'EUR' : 'USD'}`), 'several currencies'],
    [
      bill('Date,Web,Disks,Razem', (date, day) => `${date},${6 + (day % 2)},4,${10 + (day % 2)}`),
      '`Razem` equals the sum',
    ],
    [bill('Date,Cost before tax,Cost after tax', (date) => `${date},10,12`), 'which column is the cost'],
    [bill('Date;Montant HT;Montant TTC', (date) => `${date};10;12`), 'which column is the cost'],
    [bill('Date,CostInBillingCurrency', (_, day) => `${day}/11/2026,10`, [1, 12]), 'day or month first'],
  ])('is not reported as normal if it is incomplete or inconsistent: %#', (text, reason) => {
    expect(examine({ 'a.csv': text })).toMatchObject({
      verdict: 'cannot tell',
      gaps: expect.arrayContaining([expect.stringContaining(reason)]),
    });
  });

  it('does not mistake the unit price for the cost', () => {
    expect(examine({ 'a.csv': bill('Date,Price,Quantity', (date) => `${date},2,5`) }).gaps).toEqual([
      expect.stringContaining('which column is the cost'),
    ]);
  });

  it('asks which column is the cost, and takes the answer from the budget file', () => {
    const costs = { 'a.csv': bill('Date,List cost,Net cost', (date) => `${date},12,10`) };
    expect(examine(costs).gaps).toEqual([expect.stringContaining('`List cost` or `Net cost`')]);
    expect(examine({ ...costs, 'budget.yaml': 'columns: { cost: Net cost }' }).summary).toBe(USUAL);
  });

  it.each([
    [900, 'as usual'],
    [2000, 'risen'],
    [300, 'cannot tell'],
  ])('with monthly rows of 900 and then %d is %s', (last, verdict) => {
    expect(examine({ 'a.csv': `Month,Cost\n2026-09,900\n2026-10,900\n2026-11,${last}\n` }).verdict).toBe(verdict);
  });

  it('shows steady growth as a rise', () => {
    expect(examine({ 'a.csv': bill('Date,Compute', (date, day) => `${date},${100 + 4 * day}`, [1, 28]) }).verdict).toBe(
      'risen',
    );
  });

  it.each([
    [2, 'as usual'],
    [4, 'risen'],
    [7, 'risen'],
  ])('with costs that triple on day %i gets the verdict `%s`', (first, verdict) => {
    const text = bill('Date,Compute', (date, day) => `${date},${day < first ? 100 : 300}`, [1, 20]);
    expect(examine({ 'a.csv': text }).verdict).toBe(verdict);
  });

  it('treats a recurring monthly charge as normal, unless it has grown', () => {
    const withTax = (latest: number) =>
      bill(
        'Date,Compute,Tax',
        (date, day) => `${date},10,${day === 1 ? latest : date.endsWith('-01') ? 50 : ''}`,
        [-60, 4],
      );
    expect(examine({ 'a.csv': withTax(50) }).summary).toBe('as usual: the forecast for 2026-11 comes to 350.00');
    expect(examine({ 'a.csv': withTax(500) }).verdict).toBe('risen');
  });
});

describe('several files with the same days', () => {
  it('count once if they are downloads of one bill, and the later one corrects the earlier', () => {
    const early = flat([1, 12]).replace('2026-11-12,10', '2026-11-12,3');
    expect(examine({ 'a.csv': flat([5, 20]), 'b.csv': early })).toMatchObject({
      summary: USUAL,
      notes: expect.arrayContaining([expect.stringContaining('counted once')]),
    });
  });

  it('are added if they are for different accounts', () => {
    const ofAccount = (id: string) => bill('Date,SubscriptionId,CostInBillingCurrency', (date) => `${date},${id},5`);
    expect(examine({ 'a.csv': ofAccount('east'), 'b.csv': ofAccount('west') }).summary).toBe(USUAL);
  });

  it('need an `overlap` setting if they may be one bill grouped in two ways', () => {
    const groupedBy = (head: string) => bill(`Date,${head}`, (date, day) => `${date},${100 + (day % 3)}`);
    for (const other of [groupedBy('Europe'), 'Month,Compute\n2026-10,3000\n2026-11,2000\n']) {
      const files = { 'a.csv': groupedBy('Compute'), 'b.csv': other };
      expect(examine(files).summary).toMatch(/^cannot tell: .*may be the same bill/);
      expect(examine({ ...files, 'budget.yaml': 'overlap: add' }).verdict).toBe('as usual');
    }
  });

  it('need a decision if their costs differ', () => {
    const files = { 'a.csv': flat(undefined, 4), 'b.csv': flat(undefined, 6) };
    expect(examine(files).summary).toMatch(/^cannot tell: .*`overlap: add`/);
    expect(examine({ ...files, 'budget.yaml': 'overlap: add' }).summary).toBe(USUAL);
  });
});
