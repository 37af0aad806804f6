import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { RaftLog } from '../../raft/log.js';
import { createEmptyRestored } from '../../raft/restored.js';
import type { Entry } from '../../raft/types.js';

/** Two logs that share a prefix and then diverge, like the logs of two leaders. No term appears on both branches. */
const divergingLogs = fc
  .record({
    shared: fc.array(fc.nat(2), { maxLength: 12 }),
    own: fc.array(fc.nat(2), { maxLength: 12 }),
    leader: fc.array(fc.nat(2), { minLength: 1, maxLength: 12 }),
    from: fc.nat(24),
  })
  .map(({ shared, own, leader, from }) => {
    const terms = (steps: number[], start: number, parity: number) =>
      steps.map((_, at) => 2 * (start + steps.slice(0, at + 1).reduce((sum, step) => sum + step, 0)) + parity);
    const start = terms(shared, 1, 0);
    const fork = (start.at(-1) ?? 0) + 1;
    return {
      own: toEntries([...start, ...terms(own, fork, 0)]),
      leader: toEntries([...start, ...terms(leader, fork, 1)]),
      from: from % (shared.length + leader.length + 1),
    };
  });

function toEntries(terms: number[]): Entry[] {
  return terms.map((term, at) => ({ term, index: at + 1, data: `${term}` }));
}

function buildLog(entries: Entry[]): RaftLog {
  return new RaftLog({ ...createEmptyRestored(), entries });
}

function listEntries(log: RaftLog): Entry[] {
  return log.slice({ from: 1, to: log.lastIndex });
}

describe('a log', () => {
  it("matches the leader's once back-off finds the common prefix, in at most one round per term", () => {
    fc.assert(
      fc.property(divergingLogs, ({ own, leader, from }) => {
        const [follower, source] = [buildLog(own), buildLog(leader)];
        let prevIndex = from;
        let rounds = 0;
        for (;;) {
          const prevTerm = source.termAt(prevIndex) ?? 0;
          const merge = follower.merge({ prevIndex, prevTerm, entries: leader.slice(prevIndex) });
          if (merge.ok) break;
          rounds += 1;
          const index = Math.min(merge.hint.index, prevIndex - 1);
          prevIndex = source.findConflictByTerm({ index, term: merge.hint.term }).index;
        }
        expect(listEntries(follower)).toEqual(leader);
        expect(rounds).toBeLessThanOrEqual(new Set([...own, ...leader].map(({ term }) => term)).size + 1);
      }),
    );
  });

  it('is unchanged by a repeated append or by an older, shorter one', () => {
    fc.assert(
      fc.property(divergingLogs, fc.nat(24), ({ leader }, cut) => {
        const log = buildLog(leader);
        log.merge({ prevIndex: 0, prevTerm: 0, entries: leader.slice(0, cut) });
        expect(listEntries(log)).toEqual(leader);
      }),
    );
  });

  it('keeps its end and its later entries when it is compacted', () => {
    fc.assert(
      fc.property(divergingLogs, fc.nat(24), fc.nat(8), ({ own }, at, trailing) => {
        const log = buildLog(own);
        const index = own.length === 0 ? 0 : at % (own.length + 1);
        const { end } = log;
        log.compact({ index, term: log.termAt(index) ?? 0, voters: [], data: '' }, trailing);
        expect(log.end).toEqual(end);
        expect(log.base.index).toBe(Math.max(0, index - trailing));
        expect(log.slice({ from: index + 1, to: log.lastIndex })).toEqual(own.slice(index));
      }),
    );
  });
});
