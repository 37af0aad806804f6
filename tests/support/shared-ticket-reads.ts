import type { TicketRepository } from '../../app/client/ticket-repository.js';
import type { TicketId } from '../../src/domain/ids.js';
import type { TicketStatus } from '../../workflows/contract.js';

const MAX_AGE_MS = 1_000;

/**
 * Makes polling cheap for a test that waits for many tickets at once. All callers share one listing per second, and a
 * ticket's workflow is queried only when its phase has changed. The returned repository includes only tickets that were
 * running during at least one poll.
 */
export function shareTicketReads(tickets: TicketRepository): TicketRepository {
  const statuses = new Map<TicketId, TicketStatus>();
  const running = new Set<TicketId>();
  let latest: Promise<TicketStatus[]> | undefined;

  async function refresh(): Promise<TicketStatus[]> {
    const phases = new Map((await tickets.listRunning()).map(({ ticket, phase }) => [ticket, phase]));
    for (const id of new Set([...running, ...phases.keys()])) {
      if (statuses.has(id) && statuses.get(id)?.phase === phases.get(id)) continue;
      running.add(id);
      statuses.set(id, await tickets.status(id));
      if (!phases.has(id)) running.delete(id);
    }
    return [...statuses.values()];
  }

  function list(): Promise<TicketStatus[]> {
    latest ??= refresh().finally(() => setTimeout(() => (latest = undefined), MAX_AGE_MS).unref());
    return latest;
  }

  return {
    ...tickets,
    list,
    status: async (id) => (await list()).find(({ ticket }) => ticket === id) ?? tickets.status(id),
  };
}
