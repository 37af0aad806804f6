import { constants, setPriority } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@temporalio/client';
import type { LabSubjectType } from '../../chaos/lab-type.js';
import { pollUntil } from '../../chaos/poll-until.js';
import { instant } from '../../src/domain/ids.js';
import { renderTicketReport } from '../../src/domain/render/report.js';
import { type Archive, createArchive } from '../../src/evidence/archive.js';
import type { TicketStatus } from '../../workflows/contract.js';
import { approveAsOperator, listAllTickets } from '../client/lab-tickets.js';
import { createTicketRepository, type TicketRepository } from '../client/ticket-repository.js';
import { loadMedicConfig } from '../config/medic.js';
import { bringUp } from '../instance/bring-up.js';
import { bringUpFleet } from '../instance/bring-up-fleet.js';
import type { InstanceOptions } from '../instance/instance-handle.js';
import { readInstance } from '../instance/process/instance.js';
import { adaptTypeForMachines, assertNoTicketBefore, waitForFirstTicket, waitForHealthyBaseline } from './gates.js';
import {
  getTicketWaitMs,
  type InjectedFault,
  NO_TICKET_OUTCOME,
  type Operator,
  type RunningOperator,
} from './operator.js';
import { deriveOutcome, isClosedOrWaiting, isExpectedPlan } from './outcome.js';
import type { TrialSite } from './site.js';

/** Maximum duration of a ticket from opening to end, as a number of sample intervals. */
const MAX_TICKET_SAMPLES = 300;
/**
 * Interval for polling the Medic instance under test. It is long because each poll adds load. Measured times come from
 * the ticket timelines, so slow polling does not affect them.
 */
const POLL_MS = 1_500;

type ReasonerOptions = Pick<InstanceOptions, 'reasoner' | 'claude' | 'content'>;

/** Sets up a complete Medic instance as the system under test in an evaluation. Its tickets are kept in `folder`. */
export const createMedicOperator = (folder: string, reasonerOptions: ReasonerOptions): Operator => ({
  async start(site) {
    const home = join(folder, 'medic');
    const running = await startMedicForSite(site, { home, ...reasonerOptions });
    if (site.configFile !== null) raiseWorkerPriority(home);
    const type = site.configFile === null ? site.type : adaptTypeForMachines(site.type);
    const { sampleMs } = type.watch[site.profile];
    const archive = createArchive({ home });
    const repository = createTicketRepository({ client: running.client, archive });
    try {
      await waitForHealthyBaseline(
        {
          client: running.client,
          type,
          withinMs: MAX_TICKET_SAMPLES * sampleMs,
          everyMs: POLL_MS,
        },
        { failsOnTicket: true },
      );
    } catch (error) {
      await running.stop();
      throw error;
    }
    return createRunningOperator({ client: running.client, type, site, repository, archive, stop: running.stop });
  },
});

/**
 * Raises the worker's CPU priority. In production Medic has its own machine. In a trial it would compete with the lab's
 * hosts for CPU, and late responses would make health checks unknown.
 */
function raiseWorkerPriority(home: string): void {
  const { worker } = readInstance({ home }).processes;
  try {
    if (worker !== undefined) setPriority(worker, constants.priority.PRIORITY_HIGHEST);
  } catch {
    // Root in a container may lack permission to raise the priority. The trial continues, and its tickets report any
    // overload of the machine.
  }
}

function startMedicForSite(
  { configFile, lab, type, profile }: TrialSite,
  own: ReasonerOptions & { readonly home: string },
): Promise<{ readonly client: Client; stop(): Promise<void> }> {
  const common = { ...own, profile, stage: 'demo', ports: {}, report: () => undefined } as const;
  if (configFile === null) return bringUp({ ...common, type, labDir: lab.dir });
  return loadMedicConfig(configFile).then(({ subjects }) =>
    bringUpFleet({ ...common, configFile, subjects, temporal: null, labDir: lab.dir }),
  );
}

interface OperatorContext {
  readonly client: Client;
  readonly type: LabSubjectType;
  readonly site: TrialSite;
  readonly repository: TicketRepository;
  readonly archive: Archive;
  readonly stop: () => Promise<void>;
}

function createRunningOperator({ client, type, site, repository, archive, stop }: OperatorContext): RunningOperator {
  const times = type.watch[site.profile];
  // Ignore a failed poll. A new ticket gets its number shortly before its workflow can answer queries.
  const pollTickets = () => listAllTickets(client, type.name, repository).catch(() => null);
  return {
    async waitForOutcome(about) {
      const first = await waitForFirstTicket({
        client,
        type,
        withinMs: getTicketWaitMs(about.rightEnd, times),
        everyMs: POLL_MS,
      });
      if (!first) return NO_TICKET_OUTCOME;
      const until = performance.now() + MAX_TICKET_SAMPLES * times.sampleMs;
      for (;;) {
        const tickets = await pollTickets();
        if (tickets) assertNoTicketBefore(about.begunAt, tickets);
        const isApproved = await approveExpected(client, tickets ?? [], about);
        if ((!isApproved && tickets?.every(isClosedOrWaiting)) || performance.now() > until)
          return deriveOutcome(tickets ?? [], { repository, about });
        await sleep(POLL_MS);
      }
    },
    async getTotals() {
      const tickets = await pollUntil(pollTickets, (all) => all !== null, { withinMs: 10 * POLL_MS, everyMs: POLL_MS });
      if (!tickets) throw new Error('Medic did not return its ticket list at the end of the trial');
      await archiveUnfinished(tickets, { repository, archive });
      return { tickets: tickets.length, acts: tickets.reduce((sum, { spent }) => sum + spent.acts, 0) };
    },
    stop: stop,
  };
}

/**
 * Acts as the approver in a trial whose expected outcome requires an approval. Approves the expected repair and ignores
 * all other requests.
 */
async function approveExpected(
  client: Client,
  tickets: readonly TicketStatus[],
  { rightEnd }: InjectedFault,
): Promise<boolean> {
  const status = tickets.find(({ phase }) => phase === 'awaiting-approval');
  if (!status || !isExpectedPlan(status, rightEnd)) return false;
  await approveAsOperator(client, status, {
    by: 'trial',
    note: 'approved automatically, because the trial expects this repair',
  });
  return true;
}

/**
 * Archives tickets that would otherwise be lost with the trial's Temporal server. A ticket archives itself only when it
 * ends or is escalated.
 */
async function archiveUnfinished(
  tickets: readonly TicketStatus[],
  { repository, archive }: Pick<OperatorContext, 'repository' | 'archive'>,
): Promise<void> {
  for (const { ticket: id } of tickets) {
    if (await archive.load(id)) continue;
    const [ticket, trail] = await Promise.all([repository.ticket(id), repository.timeline(id)]);
    const closedAt = instant(Date.now());
    await archive.save({
      ticket,
      trail,
      closedAt,
      phase: ticket.phase,
      report: renderTicketReport(ticket),
      history: null,
    });
  }
}
