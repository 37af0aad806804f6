import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { type MemoryRow, renderMemoryTable } from '../../bench/memory-table.js';
import { packageRoot } from '../../src/util/package-root.js';

const read = (...path: string[]) => readFileSync(join(packageRoot(), ...path), 'utf8');
const { rows } = JSON.parse(read('bench', 'results', 'memory.json')) as { readonly rows: readonly MemoryRow[] };

describe('the measured benefit of memory', () => {
  it('appears in the docs as measured', () => {
    const [, shown] =
      /<!-- measured: begin -->\n([\s\S]*?)<!-- measured: end -->/.exec(read('docs', 'memory.md')) ?? [];
    expect(shown).toBe(renderMemoryTable(rows));
  });
});
