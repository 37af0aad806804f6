import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { IdAllocator } from '../../pd/id-allocator.js';
import { applyCommand, type Command, EMPTY_STATE } from '../../pd/state.js';
import { TimestampAllocator } from '../../pd/tso.js';

/** Creates a mock Raft group that commits every proposal immediately. */
function createMockGroup() {
  let state = EMPTY_STATE;
  const proposals: Command[] = [];
  return {
    proposals,
    getReservedEnd: () => state.idEnd,
    getReservedEndMs: () => state.tsoEndMs,
    propose: async (command: Command) => {
      proposals.push(command);
      const outcome = applyCommand(state, command);
      state = outcome.state;
      return outcome.applied;
    },
  };
}

describe('ids', () => {
  it('increase by one, and jump to the next block under a new leader', async () => {
    const shared = createMockGroup();
    const first = new IdAllocator(shared);
    expect([await first.allocate(), await first.allocate()]).toEqual([1, 2]);
    const second = new IdAllocator(shared);
    expect([await second.allocate(), await second.allocate()]).toEqual([1001, 1002]);
  });

  it('are unique under concurrent requests, with one reservation per block', async () => {
    const shared = createMockGroup();
    const ids = new IdAllocator(shared);
    const got = await Promise.all(Array.from({ length: 2_500 }, () => ids.allocate()));
    expect(new Set(got).size).toBe(2_500);
    expect(shared.proposals).toHaveLength(3);
  });
});

describe('timestamps', () => {
  it('increase strictly, across leader changes and when the clock goes backwards', async () => {
    await fc.assert(
      fc.asyncProperty(
        fc.array(
          fc.record({
            clock: fc.integer({ min: 1, max: 30_000 }),
            count: fc.integer({ min: 1, max: 200_000 }),
            fresh: fc.boolean(),
          }),
          {
            minLength: 1,
            maxLength: 25,
          },
        ),
        async (steps) => {
          const shared = createMockGroup();
          let clock = 0;
          const leader = () => new TimestampAllocator({ ...shared, nowMs: () => clock });
          let current = leader();
          let last = { physical: 0, logical: 0 };
          for (const step of steps) {
            clock = step.clock;
            if (step.fresh) current = leader();
            const next = await current.next(step.count);
            const first = next.logical - step.count + 1;
            expect(next.physical > last.physical || (next.physical === last.physical && first > last.logical)).toBe(
              true,
            );
            last = next;
          }
        },
      ),
    );
  });
});
