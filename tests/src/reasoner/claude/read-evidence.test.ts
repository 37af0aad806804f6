import { describe, expect, it } from '@jest/globals';
import { readEvidence } from '../../../../src/reasoner/claude/exchange.js';

describe('evidence that is one long line', () => {
  const read = (count: number, grep: string | null) =>
    readEvidence({ id: 'e2', range: null, grep }, async () =>
      JSON.stringify(Array.from({ length: count }, (_, at) => `store-${at}`)),
    );

  it('is shown in full if it fits into one read', async () => {
    expect((await read(300, null)).match(/"store-\d+"/g)).toHaveLength(300);
  });

  it('can be searched if it does not fit', async () => {
    expect(await read(30_000, null)).toContain('more lines');
    expect(await read(30_000, 'store-29999')).toContain('"store-29999"');
  });
});
