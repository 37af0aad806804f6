import { join } from 'node:path';
import { approveAsOperator } from '../../app/client/lab-tickets.js';
import { createTicketRepository } from '../../app/client/ticket-repository.js';
import type { RunningMedic } from '../../app/instance/bring-up.js';
import { openChaosJournal } from '../../chaos/journal.js';
import { pollUntil } from '../../chaos/poll-until.js';
import { healInjection, injectFault } from '../../chaos/run.js';
import type { DispatcherState } from '../../src/domain/dispatch/dispatcher.js';
import { ticketId, ticketWorkflowId } from '../../src/domain/ids.js';
import { isClosed, type Phase } from '../../src/domain/ticket/phases.js';
import { createArchive } from '../../src/evidence/archive.js';
import { getDispatcherId, MESSAGES, QUERIES, type TicketStatus } from '../../workflows/contract.js';

/** One injected fault, and every ticket that opened before the next fault. */
export interface Incident {
  readonly fault: string;
  readonly target: string;
  /** Seconds from the start of the injection to the first ticket, or `null` if none opened. */
  readonly detectedSeconds: number | null;
  readonly approvals: number;
  /** The phase in which Medic left each ticket. */
  readonly ends: readonly string[];
  readonly symptoms: readonly string[];
}

interface IncidentOptions {
  readonly medic: RunningMedic;
  readonly subject: string;
  readonly fault: string;
  readonly seed: number;
  /** Resolves when the next fault is due. */
  readonly slotEnd: Promise<void>;
}

const POLLING = { withinMs: 420_000, everyMs: 5_000 };
const AUTHOR = 'benchmark';

const isOpen = ({ phase }: TicketStatus): boolean => !isClosed(phase as Phase);

/** Injects a fault and approves whatever Medic proposes. Afterwards, the fault is gone and every ticket is closed. */
export async function runIncident({ medic, subject, fault, seed, slotEnd }: IncidentOptions): Promise<Incident> {
  const { client, home, labDir } = medic;
  const repository = createTicketRepository({ client, archive: createArchive({ home }) });
  const getNextNumber = async () =>
    (await client.workflow.getHandle(getDispatcherId(subject)).query<DispatcherState>(QUERIES.desk)).nextNumber;
  const firstNumber = await getNextNumber();
  const listTickets = async () => {
    const length = (await getNextNumber()) - firstNumber;
    return Promise.all(Array.from({ length }, (_, at) => repository.status(ticketId(subject, firstNumber + at))));
  };
  let approvals = 0;
  const approveAndList = async () => {
    // Ignore a failure to list the tickets. A new ticket cannot be queried for a short time after its number is
    // assigned.
    const tickets = await listTickets().catch(() => []);
    for (const ticket of tickets.filter(({ phase }) => phase === 'awaiting-approval')) {
      await approveAsOperator(client, ticket, { by: AUTHOR, note: 'the benchmark approves every plan' });
      approvals += 1;
    }
    return tickets;
  };
  const waitForEnds = () =>
    pollUntil(
      approveAndList,
      (all) => all.length > 0 && all.every((ticket) => !isOpen(ticket) || ticket.phase === 'escalated'),
      POLLING,
    );

  const journal = openChaosJournal(join(home, 'chaos'));
  const injectedAt = Date.now();
  const { injection } = await injectFault({ fault, labDir, journal, target: { pick: 'seeded', seed } });
  const { length } = await waitForEnds();
  await slotEnd;
  // List the tickets again, to include any that opened after the repair.
  const tickets = await (length > 0 ? waitForEnds() : approveAndList());
  await healInjection({ injection, journal });
  for (const { ticket } of tickets.filter(isOpen))
    await client.workflow
      .getHandle(ticketWorkflowId(ticket))
      .signal(MESSAGES.close, { by: AUTHOR, reason: 'the benchmark removed the fault' });
  const [first] = tickets;
  return {
    fault,
    target: injection.target,
    detectedSeconds: first ? Math.round((Date.parse(first.openedAt) - injectedAt) / 100) / 10 : null,
    approvals,
    ends: tickets.map(({ phase }) => phase),
    symptoms: tickets.map(({ symptom }) => symptom),
  };
}
