import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@temporalio/client';
import { ANY_PLAN, type ExpectedOutcome, TYPED_CHANGES } from '../../chaos/protocol.js';
import type { DispatcherState } from '../../src/domain/dispatch/dispatcher.js';
import { type TicketId, ticketId, ticketWorkflowId } from '../../src/domain/ids.js';
import { isClosed, type Phase } from '../../src/domain/ticket/phases.js';
import { createArchive } from '../../src/evidence/archive.js';
import { type Decision, getDispatcherId, MESSAGES, QUERIES, type TicketStatus } from '../../workflows/contract.js';
import { snapshotOpenRun } from '../client/run-snapshot.js';
import { createTicketRepository } from '../client/ticket-repository.js';
import { waitForAnswer, withWaitingReads } from '../client/wait-for-answer.js';

export type LabTickets = ReturnType<typeof openLabTickets>;

export const isWaiting = (phase: string): boolean => phase === 'escalated' || phase === 'awaiting-approval';

export function isExpectedPlan({ phase, pending }: TicketStatus, rightEnd: ExpectedOutcome): boolean {
  if (phase !== 'awaiting-approval' || !pending) return false;
  const expected = 'afterApprovalOf' in rightEnd ? rightEnd.afterApprovalOf : undefined;
  if (expected === ANY_PLAN) return pending.need?.people === 1;
  return pending.proposal.steps.every(({ action, change }) => (change ? TYPED_CHANGES : action) === expected);
}

/** The tickets of one service on an instance that was started for a trial, a demo or a benchmark, and so has few. */
export function openLabTickets({ client, home }: { readonly client: Client; readonly home: string }, subject: string) {
  const archive = createArchive({ home });
  const repository = createTicketRepository({ client, archive });
  const readDispatcher = () => client.workflow.getHandle(getDispatcherId(subject)).query<DispatcherState>(QUERIES.desk);

  async function listIds(from = 1): Promise<TicketId[]> {
    const length = (await readDispatcher()).nextNumber - from;
    return Array.from({ length }, (_, at) => ticketId(subject, from + at));
  }

  /** Returns `null` if a ticket does not answer. A new one gets its number shortly before it can answer queries. */
  const list = (from?: number): Promise<TicketStatus[] | null> =>
    listIds(from)
      .then((ids) => Promise.all(ids.map((id) => repository.status(id))))
      .catch(() => null);

  /** Sends an unsigned approval, in place of the person who would approve the plan in production. */
  async function approve({ ticket, pending }: TicketStatus, by: string, note: string): Promise<void> {
    if (!pending) return;
    const decision: Decision = {
      proposal: pending.proposal.id,
      basisHash: pending.basisHash,
      answer: 'approve',
      by,
      note,
    };
    await client.workflow.getHandle(ticketWorkflowId(ticket)).signal(MESSAGES.decide, decision);
  }

  return {
    repository: withWaitingReads(repository),
    readDispatcher,
    listIds: (from?: number) => waitForAnswer(() => listIds(from)),
    list,
    approve,

    /**
     * Approves the expected plans until there is a ticket, and every ticket is closed or waits for a person. Returns the
     * tickets as last seen, also if the time runs out.
     */
    async waitForEnds(rightEnd: ExpectedOutcome, options: WaitOptions) {
      const until = performance.now() + options.withinMs;
      const approved = new Set<string>();
      for (let tickets: readonly TicketStatus[] = []; ; await sleep(options.everyMs)) {
        tickets = (await list(options.from)) ?? tickets;
        await options.onPoll?.(tickets);
        const expected = tickets.filter((status) => isExpectedPlan(status, rightEnd));
        for (const status of expected) {
          const plan = `${status.pending?.proposal.id} ${status.pending?.basisHash}`;
          if (!approved.has(plan))
            await approve(status, 'trial', 'approved automatically, because the trial expects this repair');
          approved.add(plan);
        }
        const haveEnded =
          tickets.length > 0 && tickets.every(({ phase }) => isClosed(phase as Phase) || isWaiting(phase));
        if ((haveEnded && expected.length === 0) || performance.now() > until)
          return { tickets, approvals: approved.size };
      }
    },

    /** Archives the open tickets as they are, because they would be lost with the instance's Temporal server. */
    async archiveOpen(): Promise<void> {
      const { tickets } = await waitForAnswer(readDispatcher);
      const snapshots = await Promise.all(tickets.map(({ id }) => waitForAnswer(() => snapshotOpenRun(client, id))));
      await Promise.all(snapshots.map((snapshot) => snapshot && archive.save(snapshot)));
    },
  };
}

interface WaitOptions {
  readonly withinMs: number;
  readonly everyMs: number;
  /** The number of the first ticket that counts. */
  readonly from?: number;
  onPoll?(tickets: readonly TicketStatus[]): Promise<void>;
}
