import fc from 'fast-check';
import type { Operation } from '../../../../bench/lab/linearizability/operation.js';

/**
 * A planned operation. It takes effect `gap` time units after the previous operation. A write whose outcome is `never`
 * does not take effect at all.
 */
interface PlannedOperation {
  readonly kind: 'read' | 'write';
  readonly gap: number;
  readonly before: number;
  readonly after: number;
  readonly outcome: 'known' | 'unknown' | 'never';
}

const plannedOperation: fc.Arbitrary<PlannedOperation> = fc.record({
  kind: fc.constantFrom('read', 'write'),
  gap: fc.integer({ min: 1, max: 10 }),
  before: fc.integer({ min: 0, max: 30 }),
  after: fc.integer({ min: 0, max: 30 }),
  outcome: fc.constantFrom('known', 'known', 'known', 'unknown', 'never'),
});

/**
 * Generates client histories of an atomic register, where each operation takes effect at one instant between call and
 * response.
 */
export const atomicHistory: fc.Arbitrary<Operation[]> = fc
  .array(plannedOperation, { minLength: 1, maxLength: 60 })
  .map((plans) => {
    let at = 0;
    let held: string | null = null;
    return plans.map((plan, index): Operation => {
      at += plan.gap;
      const times = { key: 'k', calledAt: at - plan.before, returnedAt: at + plan.after };
      if (plan.kind === 'read') return { kind: 'read', value: held, ...times };
      const value = `v${index}`;
      if (plan.outcome !== 'never') held = value;
      return { kind: 'write', value, ...times, returnedAt: plan.outcome === 'known' ? times.returnedAt : null };
    });
  });

/** Generates histories with so few operations and values that every ordering can be tried. */
export const smallHistory: fc.Arbitrary<Operation[]> = fc.array(
  fc
    .record({
      kind: fc.constantFrom('read' as const, 'write' as const),
      value: fc.constantFrom('a', 'b', null),
      calledAt: fc.integer({ min: 0, max: 12 }),
      took: fc.integer({ min: 0, max: 8 }),
      isKnown: fc.constantFrom(true, true, false),
    })
    .map(({ kind, value, calledAt, took, isKnown }): Operation => {
      const times = { key: 'k', calledAt, returnedAt: calledAt + took };
      if (kind === 'read') return { kind, value, ...times };
      return { kind, value: value ?? 'c', ...times, returnedAt: isKnown ? times.returnedAt : null };
    }),
  { maxLength: 6 },
);

/**
 * Checks linearizability by brute force. Tries every ordering that the timestamps allow, with and without the writes of
 * unknown outcome.
 */
export function isLinearizableBruteForce(operations: readonly Operation[], held: string | null = null): boolean {
  if (operations.every(({ returnedAt }) => returnedAt === null)) return true;
  const mayBeFirst = ({ calledAt }: Operation) =>
    operations.every(({ returnedAt }) => returnedAt === null || calledAt <= returnedAt);
  return operations.some((first) => {
    if (!mayBeFirst(first)) return false;
    if (first.kind === 'read' && first.value !== held) return false;
    const rest = operations.filter((other) => other !== first);
    return isLinearizableBruteForce(rest, first.value);
  });
}
