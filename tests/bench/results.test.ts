import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { TIKV } from '../../subjects/tikv/lab.js';

// A new check must pass the soak benchmark without a false alarm before it may open tickets.
it('has soak-tested every check that opens tickets', () => {
  const soak: unknown = JSON.parse(readFileSync('bench/results/soak.json', 'utf8'));
  const names = TIKV.checks.filter(({ use }) => use === 'files').map(({ name }) => name);
  expect(soak).toMatchObject({ clean: true, invariants: expect.arrayContaining(names) });
});
