import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@temporalio/client';
import type { LabSubjectType } from '../../chaos/lab-type.js';
import { pollUntil } from '../../chaos/poll-until.js';
import { type DispatcherState, listOpenTickets } from '../../src/domain/dispatch/dispatcher.js';
import { MedicError } from '../../src/domain/errors.js';
import type { Instant, TicketId } from '../../src/domain/ids.js';
import { listNodesWithSnapshots } from '../../src/drift/snapshot/store.js';
import { openHomeStore } from '../../src/evidence/home.js';
import type { KnownType } from '../../src/subject/type.js';
import { getDispatcherId, QUERIES, type TicketStatus } from '../../workflows/contract.js';

const POLL_MS = 200;

/** The type of the monitored lab service, and how long to wait for it. */
export interface GateOptions {
  readonly client: Client;
  readonly type: KnownType;
  readonly withinMs: number;
  /** Polling interval. The default is short enough that a user does not notice the delay. */
  readonly everyMs?: number;
}

/**
 * Adapts a service type for a lab that runs on separate machines. Health checks that write to the cluster are left out,
 * as they are for a user's cluster.
 */
export const adaptTypeForMachines = (type: LabSubjectType): LabSubjectType => ({
  ...type,
  describe: async () => (await (await type.lab()).machines?.())?.getSubject() ?? type.describe(),
});

/**
 * Waits until the monitor has seen every health check pass often enough to trust the result, and no check is failing or
 * pending. A fault injected earlier could not be distinguished from start-up effects.
 *
 * @param failsOnTicket - Throw as soon as a ticket opens, instead of waiting for the service to recover.
 */
export async function waitForHealthyBaseline(
  watched: GateOptions,
  { failsOnTicket = false } = {},
): Promise<{ judged: number; tookMs: number }> {
  const began = performance.now();
  const { checks } = await watched.type.describe();
  const ticketingCheckCount = checks.filter(({ use }) => use === 'files').length;
  const last = await poll(watched, ({ lastReport, tickets: [ticket] }) => {
    if (failsOnTicket && ticket) {
      const symptoms = ticket.active.map(({ message }) => message).join('; ') || 'its symptoms have cleared';
      throw new MedicError('MEDIC_LAB_UNHEALTHY', `${ticket.id} was opened before the fault was injected: ${symptoms}`);
    }
    return lastReport?.quiet === true && lastReport.judged >= ticketingCheckCount;
  });
  return { judged: last.lastReport?.judged ?? 0, tookMs: performance.now() - began };
}

const SNAPSHOT_POLL_OPTIONS = { withinMs: 60_000, everyMs: POLL_MS } as const;

/**
 * Waits until the demo instance in `home` has taken a snapshot of every lab node while healthy. Stops waiting after a
 * minute but does not throw, because Medic can compare a node that has no snapshot with its peers instead.
 */
export async function waitForSnapshots(
  type: LabSubjectType,
  { home, labDir }: { readonly home: string; readonly labDir: string },
): Promise<void> {
  const nodes = await (await type.lab()).connect(labDir).ps();
  const objects = openHomeStore(join(home, 'demo'));
  await pollUntil(
    () => listNodesWithSnapshots(objects, type.name),
    ({ length }) => length >= nodes.length,
    SNAPSHOT_POLL_OPTIONS,
  );
}

/**
 * Throws `MEDIC_LAB_UNHEALTHY` if a ticket was opened before the fault, which can happen on a busy machine. Such a
 * ticket is unrelated to the fault and masks it, so the trial is invalid.
 */
export function assertNoTicketBefore(
  begunAt: Instant,
  tickets: readonly Pick<TicketStatus, 'ticket' | 'openedAt'>[],
): void {
  const early = tickets.find(({ openedAt }) => openedAt < begunAt);
  if (!early) return;
  throw new MedicError('MEDIC_LAB_UNHEALTHY', `${early.ticket} was opened before the fault was injected`);
}

/** Returns the first ticket that the dispatcher opens, or `null` on timeout. */
export async function waitForFirstTicket(watched: GateOptions): Promise<TicketId | null> {
  const dispatcherState = await poll(watched, (seen) => listOpenTickets(seen).length > 0).catch((error: unknown) => {
    if (error instanceof MedicError) return null;
    throw error;
  });
  return (dispatcherState && listOpenTickets(dispatcherState)[0]?.id) ?? null;
}

async function poll(
  { client, type, withinMs, everyMs = POLL_MS }: GateOptions,
  done: (dispatcher: DispatcherState) => boolean,
): Promise<DispatcherState> {
  const until = performance.now() + withinMs;
  let seen = 'the workflow that opens tickets has not responded yet';
  while (performance.now() < until) {
    const dispatcherState = await client.workflow
      .getHandle(getDispatcherId(type.name))
      .query<DispatcherState>(QUERIES.desk)
      .catch(() => null);
    if (dispatcherState && done(dispatcherState)) return dispatcherState;
    if (dispatcherState)
      seen = `last report ${JSON.stringify(dispatcherState.lastReport)}, tickets ${dispatcherState.tickets.map((t) => t.id).join() || 'none'}`;
    await sleep(everyMs);
  }
  throw new MedicError('MEDIC_LAB_UNHEALTHY', `timed out after ${withinMs / 1000} s waiting for the monitor: ${seen}`);
}
