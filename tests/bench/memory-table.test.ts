import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { isNoWorse, type MemoryRow, memoryTable } from '../../bench/memory-table.js';
import { packageRoot } from '../../src/util/package-root.js';

const read = (...path: string[]) => readFileSync(join(packageRoot(), ...path), 'utf8');
const { rows } = JSON.parse(read('bench', 'results', 'memory.json')) as { readonly rows: readonly MemoryRow[] };

describe('what a memory was measured to be worth', () => {
  it('is fewer queries for most faults, never more, the same end, and the earlier ticket cited', () => {
    expect(rows.filter((row) => !isNoWorse(row))).toEqual([]);
    const saved = rows.filter(({ first, again }) => again.looks < first.looks);
    expect(saved.length).toBeGreaterThan(0.8 * rows.length);
  });

  it('stands on its page as it was measured', () => {
    const [, shown] =
      /<!-- measured: begin -->\n([\s\S]*?)<!-- measured: end -->/.exec(read('docs', 'memory.md')) ?? [];
    expect(shown).toBe(memoryTable(rows));
  });
});
