import { constants, setPriority } from 'node:os';
import { join } from 'node:path';
import type { Client } from '@temporalio/client';
import type { LabSubjectType } from '../../chaos/lab-type.js';
import { lastLook } from '../../chaos/last-look.js';
import type { DeskState } from '../../src/domain/dispatch/desk.js';
import { instant, ticketId, ticketWorkflowId } from '../../src/domain/ids.js';
import { writeReport } from '../../src/domain/render/report.js';
import { type Archive, createArchive } from '../../src/evidence/archive.js';
import { type Decision, deskId, MESSAGES, QUERIES, type TicketStatus } from '../../workflows/contract.js';
import { createTicketBook, type TicketBook } from '../client/ticket-book.js';
import { loadMedic } from '../config/medic.js';
import { bringUp } from '../instance/bring-up.js';
import { bringUpFleet } from '../instance/bring-up-fleet.js';
import type { FoundationOptions } from '../instance/foundation.js';
import { readInstance } from '../instance/process/instance.js';
import { firstTicket, needNoneBefore, quietGate, watchedOnMachines } from './gates.js';
import { type AtWork, type Disturbance, type Operator, patience, SILENT } from './operator.js';
import { isAtRest, outcomeOf } from './outcome.js';
import type { Site } from './site.js';

/** Samples that a ticket may take, from its first to its end. */
const ENDED_IN = 300;
/** Each question costs the Medic that is measured; its times are read from its timeline. */
const POLL_MS = 1_500;

type Thinking = Pick<FoundationOptions, 'reasoner' | 'content'>;

/** A whole Medic. What it writes down of its tickets stays in `folder`. */
export const medicIn = (folder: string, thinking: Thinking): Operator => ({
  async start(site) {
    const home = join(folder, 'medic');
    const running = await bringUpOn(site, { home, ...thinking });
    if (site.configFile !== null) favourWorker(home);
    const type = site.configFile === null ? site.type : watchedOnMachines(site.type);
    const { sampleMs } = type.watch[site.profile];
    const archive = createArchive({ home });
    const book = createTicketBook({ client: running.client, archive });
    try {
      await quietGate({ client: running.client, type, withinMs: ENDED_IN * sampleMs, everyMs: POLL_MS });
    } catch (error) {
      await running.stop();
      throw error;
    }
    return atWork({ client: running.client, type, site, book, archive, stop: running.stop });
  },
});

/** Beside hosts Medic has a machine of its own. Here it would wait for them, and then not judge what is late. */
function favourWorker(home: string): void {
  const { worker } = readInstance({ home }).processes;
  try {
    if (worker !== undefined) setPriority(worker, constants.priority.PRIORITY_HIGHEST);
  } catch {
    // Root of a container may lack the right: its tickets then say when the machine was too busy.
  }
}

function bringUpOn(
  { configFile, lab, type, profile }: Site,
  own: Thinking & { readonly home: string },
): Promise<{ readonly client: Client; stop(): Promise<void> }> {
  const common = { ...own, profile, stage: 'demo', ports: {}, report: () => undefined } as const;
  if (configFile === null) return bringUp({ ...common, type, labDir: lab.dir });
  return loadMedic(configFile).then(({ subjects }) =>
    bringUpFleet({ ...common, configFile, subjects, temporal: null, labDir: lab.dir }),
  );
}

interface Watched {
  readonly client: Client;
  readonly type: LabSubjectType;
  readonly site: Site;
  readonly book: TicketBook;
  readonly archive: Archive;
  readonly stop: () => Promise<void>;
}

function atWork({ client, type, site, book, archive, stop }: Watched): AtWork {
  const times = type.watch[site.profile];
  // A ticket has its number a moment before it can be asked.
  const ask = () => ticketsOf(client, type, book).catch(() => null);
  return {
    async outcome(about) {
      const first = await firstTicket({ client, type, withinMs: patience(about.rightEnd, times), everyMs: POLL_MS });
      if (!first) return SILENT;
      const until = performance.now() + ENDED_IN * times.sampleMs;
      for (;;) {
        const tickets = await ask();
        if (tickets) needNoneBefore(about.begunAt, tickets);
        const isApproved = await approveExpected(client, tickets ?? [], about);
        if ((!isApproved && tickets?.every(isAtRest)) || performance.now() > until)
          return outcomeOf(tickets ?? [], { book, about });
        await new Promise((later) => setTimeout(later, POLL_MS));
      }
    },
    async done() {
      const tickets = await lastLook(ask, (all) => all !== null, { withinMs: 10 * POLL_MS, everyMs: POLL_MS });
      if (!tickets) throw new Error('Medic does not tell of its tickets after the hold');
      await archiveUnfinished(tickets, { book, archive });
      return { tickets: tickets.length, acts: tickets.reduce((sum, { spent }) => sum + spent.acts, 0) };
    },
    end: stop,
  };
}

/** All that were ever filed: this Medic is as old as its trial. */
async function ticketsOf(client: Client, { name }: LabSubjectType, book: TicketBook): Promise<readonly TicketStatus[]> {
  const { nextNumber } = await client.workflow.getHandle(deskId(name)).query<DeskState>(QUERIES.desk);
  const numbers = Array.from({ length: nextNumber - 1 }, (_, at) => at + 1);
  return Promise.all(numbers.map((number) => book.status(ticketId(name, number))));
}

/** Stands in for the person whom the right end of this fault needs: yes to that action, and no word to anything else. */
async function approveExpected(
  client: Client,
  tickets: readonly TicketStatus[],
  { rightEnd }: Disturbance,
): Promise<boolean> {
  const expected = rightEnd.kind === 'repaired' ? rightEnd.afterApprovalOf : undefined;
  const { ticket, pending } = tickets.find(({ phase }) => phase === 'awaiting-approval') ?? {};
  if (!ticket || !pending?.proposal.steps.every(({ action }) => action === expected)) return false;
  const decision: Decision = {
    ...{ proposal: pending.proposal.id, basisHash: pending.basisHash },
    ...{ answer: 'approve', by: 'trial', note: 'the right end of this fault needs an approval' },
  };
  await client.workflow.getHandle(ticketWorkflowId(ticket)).signal(MESSAGES.decide, decision);
  return true;
}

/** A ticket archives itself when it ends or is handed over. The others would be lost with the Temporal of their trial. */
async function archiveUnfinished(
  tickets: readonly TicketStatus[],
  { book, archive }: Pick<Watched, 'book' | 'archive'>,
): Promise<void> {
  for (const { ticket: id } of tickets) {
    if (await archive.load(id)) continue;
    const [ticket, trail] = await Promise.all([book.ticket(id), book.trail(id)]);
    const closedAt = instant(Date.now());
    await archive.save({ ticket, trail, closedAt, phase: ticket.phase, report: writeReport(ticket), history: null });
  }
}
