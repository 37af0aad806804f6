import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { type FaultRow, faultsTable } from '../../bench/faults-table.js';
import { FAULTS } from '../../chaos/tikv/faults.js';
import { ONLY_ON_MACHINES } from '../subjects/tikv/fault-scenes.js';

const PAGE = new URL('../../docs/results.md', import.meta.url);
const tableOf = (name: string) => new RegExp(`(?<=<!-- ${name}: begin -->\\n)[\\s\\S]*(?=<!-- ${name}: end -->)`);
const rowsOf = (file: string) =>
  (JSON.parse(readFileSync(`bench/results/${file}`, 'utf8')) as { rows: readonly FaultRow[] }).rows;
const rows = rowsOf('faults.json');

describe('the committed fault table', () => {
  /** `UPDATE_DOCS=1` regenerates the table. */
  it.each([
    ['measured', 'faults.json'],
    ['on machines', 'faults-machines.json'],
  ])('matches the results (%s)', (name, file) => {
    const page = readFileSync(PAGE, 'utf8');
    const table = faultsTable(rowsOf(file));
    if (process.env.UPDATE_DOCS) writeFileSync(PAGE, page.replace(tableOf(name), table));
    else expect(tableOf(name).exec(page)?.[0]).toBe(table);
  });

  it('has every fault of the local lab, each with its current expected outcome', () => {
    const measured = rows.map(({ fault }) => fault);
    const local = FAULTS.map(({ name }) => name).filter((name) => !ONLY_ON_MACHINES.includes(name));
    expect(measured.sort()).toEqual(local.sort());
    for (const { fault, rightEnd } of rows) {
      expect([fault, rightEnd]).toEqual([fault, FAULTS.find(({ name }) => name === fault)?.rightEnd.kind]);
    }
  });
});
