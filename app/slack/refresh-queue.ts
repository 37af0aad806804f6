import { setTimeout as sleep } from 'node:timers/promises';
import type { TicketId } from '../../src/domain/ids.js';
import { describeFailure } from './api.js';

export interface RefreshQueueOptions {
  readonly refresh: (ticket: TicketId, isForced: boolean) => Promise<void>;
  /** Pause before each round of updates. Changes to a ticket within one pause become one update. */
  readonly pauseMs: number;
  readonly warn: (message: string) => void;
  readonly signal: AbortSignal;
}

const MAX_ATTEMPTS = 10;
const MAX_BACKOFF_MS = 60_000;

interface QueuedRefresh {
  readonly isForced: boolean;
  readonly attempt: number;
}

/** Updates the messages of one ticket at a time, with retries. */
export interface RefreshQueue {
  schedule(ticket: TicketId, isForced?: boolean): void;
  /** Returns once no update is running. */
  waitUntilIdle(): Promise<void>;
}

export function createRefreshQueue({ refresh, pauseMs, warn, signal }: RefreshQueueOptions): RefreshQueue {
  const queued = new Map<TicketId, QueuedRefresh>();
  let isRunning = false;
  let draining = Promise.resolve();
  const pause = (ms: number) => sleep(ms, undefined, { signal }).catch(() => undefined);

  function add(ticket: TicketId, { isForced, attempt }: QueuedRefresh): void {
    queued.set(ticket, { isForced: isForced || queued.get(ticket)?.isForced === true, attempt });
  }

  async function runOne(ticket: TicketId): Promise<void> {
    const { isForced = false, attempt = 1 } = queued.get(ticket) ?? {};
    queued.delete(ticket);
    try {
      await refresh(ticket, isForced);
    } catch (error) {
      const { why, isPermanent, afterMs } = describeFailure(error);
      if (isPermanent || attempt >= MAX_ATTEMPTS) return warn(`the Slack message of ${ticket} is out of date: ${why}`);
      add(ticket, { isForced, attempt: attempt + 1 });
      await pause(afterMs ?? Math.min(MAX_BACKOFF_MS, pauseMs * 2 ** attempt));
    }
  }

  async function drain(): Promise<void> {
    isRunning = true;
    while (queued.size > 0 && !signal.aborted) {
      await pause(pauseMs);
      for (const ticket of [...queued.keys()]) if (!signal.aborted) await runOne(ticket);
    }
    isRunning = false;
  }

  return {
    schedule(ticket, isForced = false) {
      add(ticket, { isForced, attempt: 1 });
      if (!isRunning) draining = drain();
    },
    waitUntilIdle: () => draining,
  };
}
