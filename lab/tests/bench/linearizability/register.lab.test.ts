import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import type { Operation } from '../../../../bench/lab/linearizability/operation.js';
import { checkRegister, SearchLimitError } from '../../../../bench/lab/linearizability/register.js';
import { atomicHistory, isLinearizableBruteForce, smallHistory } from './histories.js';

const write = (value: string, calledAt: number, returnedAt: number | null): Operation => ({
  kind: 'write',
  key: 'k',
  value,
  calledAt,
  returnedAt,
});
const read = (value: string | null, calledAt: number, returnedAt: number): Operation => ({
  kind: 'read',
  key: 'k',
  value,
  calledAt,
  returnedAt,
});

describe('a linearizable history', () => {
  it.each<[string, Operation[]]>([
    ['an empty history', []],
    ['a read before any write', [read(null, 0, 1), write('a', 2, 3)]],
    ['a read that overlaps a write and sees it', [write('a', 0, 10), read('a', 1, 2)]],
    ['a read that overlaps a write and does not see it', [write('a', 0, 10), read(null, 1, 2)]],
    ['two overlapping writes, seen in either order', [write('a', 0, 9), write('b', 1, 8), read('a', 10, 11)]],
    ['a read that starts as a write ends and does not see it', [write('a', 0, 5), read(null, 5, 6)]],
    ['an unacknowledged write that took effect late', [write('a', 0, null), read(null, 5, 6), read('a', 7, 8)]],
    ['an unacknowledged write that never took effect', [write('a', 0, null), write('b', 1, 2), read('b', 3, 9)]],
    ['an earlier value that is written again', [write('a', 0, 1), write('b', 2, 3), write('a', 4, 5), read('a', 6, 7)]],
  ])('%s', (_, operations) => {
    expect(checkRegister(operations)).toMatchObject({ linearizable: true });
  });

  it('may start with an initial value', () => {
    expect(checkRegister([read('old', 0, 1)], { initial: 'old' })).toMatchObject({ linearizable: true });
  });
});

describe('a non-linearizable history', () => {
  it.each<[string, Operation[]]>([
    ['a read of a value that was overwritten', [write('a', 0, 1), write('b', 2, 3), read('a', 4, 5)]],
    ['a read that misses a completed write', [write('a', 0, 1), read(null, 2, 3)]],
    ['a read of a value that was never written', [read('ghost', 0, 1)]],
    ['a read from the future', [read('a', 0, 1), write('a', 2, 3)]],
    [
      'a read of the old value after a read of the new one',
      [write('a', 0, 1), write('b', 2, 20), read('b', 3, 4), read('a', 5, 6)],
    ],
    [
      'two readers that do not agree on the order',
      [write('a', 0, 20), write('b', 0, 20), read('a', 21, 22), read('b', 23, 24)],
    ],
    [
      'an unacknowledged write that took effect twice',
      [write('a', 0, null), ...[read('a', 1, 2), write('b', 3, 4), read('b', 5, 6), read('a', 7, 8)]],
    ],
  ])('%s', (_, operations) => {
    expect(checkRegister(operations)).toMatchObject({ linearizable: false });
  });

  it('is reported with the first impossible response and the values that the register may have held', () => {
    const stale = read('a', 4, 5);
    const verdict = checkRegister([write('a', 0, 1), write('b', 2, 3), stale, read('b', 6, 7)]);
    expect(verdict).toMatchObject({ linearizable: false, at: stale, held: ['b'] });
  });
});

describe('the linearizability search', () => {
  it('agrees with brute force on any history', () => {
    fc.assert(
      fc.property(smallHistory, (operations) => {
        expect(checkRegister(operations).linearizable).toBe(isLinearizableBruteForce(operations));
      }),
      { numRuns: 3_000 },
    );
  });

  it('accepts every history of an atomic register', () => {
    fc.assert(
      fc.property(atomicHistory, (operations) => {
        expect(checkRegister(operations)).toMatchObject({ linearizable: true });
      }),
      { numRuns: 500 },
    );
  });

  it('rejects every history in which a read returns a value that was overwritten before the read began', () => {
    fc.assert(
      fc.property(atomicHistory, fc.nat(), (operations, dice) => {
        const stale = listStaleReads(operations);
        fc.pre(stale.length > 0);
        const [honest, lie] = stale[dice % stale.length]!;
        const alteredHistory = operations.map((operation) => (operation === honest ? lie : operation));
        expect(checkRegister(alteredHistory)).toMatchObject({ linearizable: false });
      }),
      { numRuns: 500 },
    );
  });

  it('throws at the state limit instead of passing', () => {
    const writes = Array.from({ length: 12 }, (_, index) => write(`v${index}`, index, 1_000 - index));
    const reads = writes.map(({ value }, index) => read(value, 2_000 + 10 * index, 2_005 + 10 * index));
    expect(() => checkRegister([...writes, ...reads], { maxStates: 1_000 })).toThrow(SearchLimitError);
    expect(() => checkRegister([...writes, ...reads], { maxStates: 1_000 })).toThrow(
      'k: no result after searching 1000 states; reduce concurrent operations per key, or raise maxStates',
    );
  });

  it('visits few states per operation when many unacknowledged writes take effect late, one after another', () => {
    const late = Array.from({ length: 40 }, (_, index) => write(`late${index}`, 0, null));
    const operations = late.flatMap(({ value }, index): Operation[] => {
      const at = 10 + 10 * index;
      return [read(value, at, at + 1), write(`v${index}`, at + 2, at + 3), read(`v${index}`, at + 4, at + 5)];
    });
    const verdict = checkRegister([...late, ...operations]);
    expect(verdict).toMatchObject({ linearizable: true });
    expect(verdict.states / operations.length).toBeLessThan(50);
  });

  it('visits few states per operation when ten clients contend on one key and 10% of writes get no response', () => {
    const operations = generateConcurrentHistory({ clients: 10, operations: 5_000 });
    const verdict = checkRegister(operations);
    expect(verdict).toMatchObject({ linearizable: true });
    expect(verdict.states / operations.length).toBeLessThan(20);
  });
});

/**
 * Returns pairs of a read and a stale copy of that read. The copy's value is one that had already been overwritten when
 * the read began.
 */
function listStaleReads(operations: readonly Operation[]): [Operation, Operation][] {
  const writes = operations.filter(({ kind, returnedAt }) => kind === 'write' && returnedAt !== null);
  return operations.flatMap((reading): [Operation, Operation][] => {
    if (reading.kind !== 'read') return [];
    const newer = writes.filter(({ returnedAt }) => returnedAt! < reading.calledAt);
    const older = writes.filter(({ returnedAt }) => newer.some(({ calledAt }) => returnedAt! < calledAt));
    return older.map(({ value }) => [reading, { ...reading, value }]);
  });
}

/**
 * Generates a deterministic history of clients that use an atomic register and wait for each response before
 * continuing.
 */
function generateConcurrentHistory({ clients, operations }: { clients: number; operations: number }): Operation[] {
  let held: string | null = null;
  let seed = 1;
  const chance = (below: number) => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed % below;
  };
  return Array.from({ length: operations }, (_, index): Operation => {
    const at = 10 * index;
    const times = { key: 'k', calledAt: at - chance(10 * clients), returnedAt: at + chance(10 * clients) };
    if (chance(2) === 0) return { kind: 'read', value: held, ...times };
    const outcome = chance(20);
    const value = `v${index}`;
    if (outcome !== 0) held = value;
    return { kind: 'write', value, ...times, returnedAt: outcome < 2 ? null : times.returnedAt };
  });
}
