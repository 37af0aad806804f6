import type { Operation, ReadOperation, WriteOperation } from './operation.js';

/**
 * An event in one key's history of reads and writes. A `forget` event is generated only for a write with an unknown
 * outcome. It marks the point after which no read returns the written value, so it no longer matters whether the write
 * takes effect.
 */
export type HistoryEvent =
  | { readonly what: 'call' | 'return'; readonly operation: Operation }
  | { readonly what: 'forget'; readonly operation: WriteOperation };

/**
 * Order of events with equal times. Calls sort first, so that an operation that starts exactly when another returns
 * counts as overlapping it.
 */
const TIE_BREAK_ORDER = { call: 0, return: 1, forget: 2 } as const;

/**
 * Returns the time-ordered events of one key's history. Omits writes with an unknown outcome whose value was never read
 * afterwards.
 */
export function buildHistoryEvents(operations: readonly Operation[]): HistoryEvent[] {
  const lastReads = getLastReadTimes(operations.filter((operation) => operation.kind === 'read'));
  const timed = operations.flatMap((operation): TimedEvent[] => {
    const call: TimedEvent = { at: operation.calledAt, moment: { what: 'call', operation } };
    if (operation.kind === 'read') return [call, buildReturnEvent(operation, operation.returnedAt)];
    if (operation.returnedAt !== null) return [call, buildReturnEvent(operation, operation.returnedAt)];
    const lastRead = lastReads.get(operation.value) ?? Number.NEGATIVE_INFINITY;
    return lastRead < operation.calledAt ? [] : [call, { at: lastRead, moment: { what: 'forget', operation } }];
  });
  timed.sort((a, b) => a.at - b.at || TIE_BREAK_ORDER[a.moment.what] - TIE_BREAK_ORDER[b.moment.what]);
  return timed.map(({ moment }) => moment);
}

interface TimedEvent {
  readonly at: number;
  readonly moment: HistoryEvent;
}

const buildReturnEvent = (operation: Operation, at: number): TimedEvent => ({
  at,
  moment: { what: 'return', operation },
});

/** Returns the time at which the last read of each value returned. */
function getLastReadTimes(reads: readonly ReadOperation[]): Map<string | null, number> {
  const last = new Map<string | null, number>();
  for (const { value, returnedAt } of reads) last.set(value, Math.max(returnedAt, last.get(value) ?? returnedAt));
  return last;
}
