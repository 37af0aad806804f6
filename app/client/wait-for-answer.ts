import { setTimeout as sleep } from 'node:timers/promises';
import { MedicError } from '../../src/domain/errors.js';
import { convertTemporalError } from './refusal.js';
import type { TicketRepository } from './ticket-repository.js';

/**
 * Repeats a read that Temporal or its worker left unanswered, as a busy worker does while it replays a long history.
 * This is for unattended runs, which one slow query must not end. Any other error is thrown at once.
 */
export async function waitForAnswer<T>(read: () => Promise<T>, { withinMs = 120_000, everyMs = 500 } = {}): Promise<T> {
  for (const endMs = performance.now() + withinMs; ; await sleep(everyMs)) {
    try {
      return await read();
    } catch (error) {
      if (performance.now() >= endMs || !(await isUnanswered(error))) throw error;
    }
  }
}

const isUnanswered = async (error: unknown): Promise<boolean> =>
  error instanceof MedicError ? error.code === 'MEDIC_WORKER_SILENT' : (await convertTemporalError(error)) !== null;

/** Applies `waitForAnswer` to every read of a single ticket. */
export const withWaitingReads = (repository: TicketRepository): TicketRepository => ({
  ...repository,
  status: (id) => waitForAnswer(() => repository.status(id)),
  ticket: (id) => waitForAnswer(() => repository.ticket(id)),
  timeline: (id, after) => waitForAnswer(() => repository.timeline(id, after)),
});
