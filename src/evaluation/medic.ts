import { join } from 'node:path';
import type { Client } from '@temporalio/client';
import type { LabSubjectType } from '../../subjects/type.js';
import { type Decision, deskId, MESSAGES, QUERIES, type TicketStatus } from '../../workflows/contract.js';
import { loadMedic } from '../config/medic.js';
import type { DeskState } from '../domain/desk.js';
import { between, ticketId, ticketWorkflowId } from '../domain/ids.js';
import { isClosed, type Phase } from '../domain/phases.js';
import type { TrailEvent } from '../domain/trail.js';
import { createArchive } from '../evidence/archive.js';
import { bringUp } from '../runtime/bring-up.js';
import { bringUpFleet } from '../runtime/bring-up-fleet.js';
import type { FoundationOptions } from '../runtime/foundation.js';
import { createTicketBook, type TicketBook } from '../runtime/ticket-book.js';
import type { Claim } from '../scoring/verdict.js';
import { firstTicket, needNoneBefore, quietGate, watchedOnMachines } from './gates.js';
import { type AtWork, type Disturbance, type Operator, type Outcome, patience, SILENT } from './operator.js';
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
    const type = site.configFile === null ? site.type : watchedOnMachines(site.type);
    const { sampleMs } = type.watch[site.profile];
    const book = createTicketBook({ client: running.client, archive: createArchive({ home }) });
    try {
      await quietGate({ client: running.client, type, withinMs: ENDED_IN * sampleMs, everyMs: POLL_MS });
    } catch (error) {
      await running.stop();
      throw error;
    }
    return atWork({ client: running.client, type, site, book, stop: running.stop });
  },
});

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
  readonly stop: () => Promise<void>;
}

function atWork({ client, type, site, book, stop }: Watched): AtWork {
  const times = type.watch[site.profile];
  return {
    async outcome(about) {
      const first = await firstTicket({ client, type, withinMs: patience(about.rightEnd, times), everyMs: POLL_MS });
      if (!first) return SILENT;
      const until = performance.now() + ENDED_IN * times.sampleMs;
      for (;;) {
        // A ticket has its number a moment before it can be asked.
        const tickets = await ticketsOf(client, type, book).catch(() => null);
        if (tickets) needNoneBefore(about.begunAt, tickets);
        const isApproved = await approveExpected(client, tickets ?? [], about);
        if ((!isApproved && tickets?.every(isAtRest)) || performance.now() > until)
          return outcomeOf(tickets ?? [], { book, about });
        await new Promise((later) => setTimeout(later, POLL_MS));
      }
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

const WAITS_FOR_SOMEBODY: readonly string[] = ['escalated', 'awaiting-approval'];
const isAtRest = ({ phase }: TicketStatus): boolean => isClosed(phase as Phase) || WAITS_FOR_SOMEBODY.includes(phase);

/** One fault may file several tickets. The one that acted counts, else one that went to a person, else the first. */
async function outcomeOf(
  tickets: readonly TicketStatus[],
  { book, about }: { readonly book: TicketBook; readonly about: Disturbance },
): Promise<Outcome> {
  const leading =
    tickets.find(({ spent }) => spent.acts > 0) ?? tickets.find(({ phase }) => phase === 'escalated') ?? tickets[0];
  if (!leading) return SILENT;
  const events = await book.trail(leading.ticket);
  const since = (event: TrailEvent | undefined) => (event ? Math.max(0, between(about.since, event.at)) : null);
  const sum = (of: (status: TicketStatus) => number) => tickets.reduce((total, status) => total + of(status), 0);
  return {
    claim: { end: endOf(leading), cause: leading.belief?.cause ?? null, acts: sum(({ spent }) => spent.acts) },
    work: {
      detectMs: since(events.find(({ type }) => type === 'filed')),
      repairMs: since(events.findLast((event) => event.type === 'acted' && event.outcome === 'ok')),
      provenMs: since(events.findLast((event) => event.type === 'proof' && event.result === 'healthy')),
      queries: sum(({ spent }) => spent.looks),
      tokens: sum(({ spent }) => spent.tokens),
      usd: sum(({ spent }) => spent.usd),
      tickets: [leading, ...tickets.filter((ticket) => ticket !== leading)].map(({ ticket }) => ticket),
    },
  };
}

function endOf({ phase, proof }: TicketStatus): Claim['end'] {
  if (phase === 'resolved') return proof?.result === 'healthy' ? 'repaired' : 'open';
  if (phase === 'self-cleared' || phase === 'no-fault') return 'cleared';
  return WAITS_FOR_SOMEBODY.includes(phase) ? 'handed-over' : 'open';
}
