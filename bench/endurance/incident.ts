import { ANY_PLAN } from '../../chaos/protocol.js';
import { healInjection, injectFault } from '../../chaos/run.js';
import { ticketWorkflowId } from '../../src/domain/ids.js';
import { isClosed, type Phase } from '../../src/domain/ticket/phases.js';
import { MESSAGES, type TicketStatus } from '../../workflows/contract.js';
import type { LabMedic } from '../harness.js';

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
  readonly medic: LabMedic;
  readonly fault: string;
  readonly seed: number;
  /** Resolves when the next fault is due. */
  readonly slotEnd: Promise<void>;
}

const TICKET_TIMEOUT_MS = 420_000;
const POLL_MS = 5_000;
const AUTHOR = 'benchmark';

const isOpen = ({ phase }: TicketStatus): boolean => !isClosed(phase as Phase);

/** Injects a fault and approves whatever Medic proposes. Afterwards, the fault is gone and every ticket is closed. */
export async function runIncident({ medic, fault, seed, slotEnd }: IncidentOptions): Promise<Incident> {
  const { client, labDir, journal } = medic;
  const from = (await medic.tickets.readDispatcher()).nextNumber;
  const waitForEnds = (withinMs: number) =>
    medic.tickets.waitForEnds(
      { kind: 'repaired', cause: fault, afterApprovalOf: ANY_PLAN },
      { withinMs, everyMs: POLL_MS, from },
    );
  const injectedAt = Date.now();
  const { injection } = await injectFault({ fault, labDir, journal, target: { pick: 'seeded', seed } });
  const early = await waitForEnds(TICKET_TIMEOUT_MS);
  await slotEnd;
  // List the tickets again, to include any that opened after the repair.
  const { tickets, approvals } = await waitForEnds(early.tickets.length > 0 ? TICKET_TIMEOUT_MS : 0);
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
    approvals: early.approvals + approvals,
    ends: tickets.map(({ phase }) => phase),
    symptoms: tickets.map(({ symptom }) => symptom),
  };
}
