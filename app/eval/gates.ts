import type { Client } from '@temporalio/client';
import type { LabSubjectType } from '../../chaos/lab-type.js';
import { type DeskState, openTickets } from '../../src/domain/dispatch/desk.js';
import { MedicError } from '../../src/domain/errors.js';
import type { Instant, TicketId } from '../../src/domain/ids.js';
import type { KnownType } from '../../src/subject/type.js';
import { deskId, QUERIES, type TicketStatus } from '../../workflows/contract.js';

const POLL_MS = 200;

/** The lab of a kind of service under care, and how long to wait. */
export interface Watched {
  readonly client: Client;
  readonly type: KnownType;
  readonly withinMs: number;
  /** Between two questions; absent: so short that a person does not notice it. */
  readonly everyMs?: number;
}

/** What is waited for on machines: as in any cluster that Medic did not make, without writes of its own. */
export const watchedOnMachines = (type: LabSubjectType): LabSubjectType => ({
  ...type,
  knowledge: async () => (await (await type.lab()).machines?.())?.knowledge() ?? type.knowledge(),
});

/**
 * Waits until the patrol has seen every invariant hold often enough to judge it, and nothing is broken or suspect: a
 * fault that is injected earlier would be tangled with the start.
 */
export async function quietGate(watched: Watched): Promise<{ judged: number; tookMs: number }> {
  const began = performance.now();
  const { invariants } = await watched.type.knowledge();
  const filing = invariants.filter(({ use }) => use === 'files').length;
  const last = await poll(watched, ({ lastReport }) => lastReport?.quiet === true && lastReport.judged >= filing);
  return { judged: last.lastReport?.judged ?? 0, tookMs: performance.now() - began };
}

/**
 * What was filed before the fault is not about it, and hides what is: such a trial says nothing. It happens where the machine is busy.
 * Throws `MEDIC_LAB_UNHEALTHY`.
 */
export function needNoneBefore(begunAt: Instant, tickets: readonly Pick<TicketStatus, 'ticket' | 'openedAt'>[]): void {
  const early = tickets.find(({ openedAt }) => openedAt < begunAt);
  if (!early) return;
  throw new MedicError('MEDIC_LAB_UNHEALTHY', `${early.ticket} was filed before anything was broken`);
}

/** The first ticket that the desk files; `null`: none in this time. */
export async function firstTicket(watched: Watched): Promise<TicketId | null> {
  const desk = await poll(watched, (seen) => openTickets(seen).length > 0).catch((error: unknown) => {
    if (error instanceof MedicError) return null;
    throw error;
  });
  return (desk && openTickets(desk)[0]?.id) ?? null;
}

async function poll(
  { client, type, withinMs, everyMs = POLL_MS }: Watched,
  done: (desk: DeskState) => boolean,
): Promise<DeskState> {
  const until = performance.now() + withinMs;
  let seen = 'the dispatcher has not answered yet';
  while (performance.now() < until) {
    const desk = await client.workflow
      .getHandle(deskId(type.name))
      .query<DeskState>(QUERIES.desk)
      .catch(() => null);
    if (desk && done(desk)) return desk;
    if (desk)
      seen = `last report ${JSON.stringify(desk.lastReport)}, tickets ${desk.tickets.map((t) => t.id).join() || 'none'}`;
    await new Promise((later) => setTimeout(later, everyMs));
  }
  throw new MedicError('MEDIC_LAB_UNHEALTHY', `waited ${withinMs / 1000} s for the patrol: ${seen}`);
}
