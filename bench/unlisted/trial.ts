import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { RunningDemo } from '../../app/cli/demo-machines.js';
import { approveAsOperator, listAllTickets } from '../../app/client/lab-tickets.js';
import { createTicketRepository, type TicketRepository } from '../../app/client/ticket-repository.js';
import { pollUntil } from '../../chaos/poll-until.js';
import { getLeadingHypothesis } from '../../src/domain/diagnosis/hypotheses.js';
import { msBetween } from '../../src/domain/ids.js';
import { renderTicketReport } from '../../src/domain/render/report.js';
import { isClosed, type Phase } from '../../src/domain/ticket/phases.js';
import { createArchive } from '../../src/evidence/archive.js';
import type { TicketStatus } from '../../workflows/contract.js';
import { openHost, TIKV } from './cluster.js';
import type { UnlistedFault } from './faults.js';

export interface TrialResult {
  readonly fault: string;
  readonly expect: UnlistedFault['expect'];
  /** The last phase of each ticket. */
  readonly phases: readonly string[];
  /** The top-ranked diagnosis of the ticket that ran a repair, or of the first ticket if none did. */
  readonly diagnosis: string | null;
  readonly isCauseNamed: boolean;
  /**
   * Whether Medic's handling of the fault had the expected outcome. For `repair`, Medic verified the repair and the
   * fault's own script reports the fault gone. For `leave`, the fault is still present and the ticket was escalated or
   * closed as deliberate.
   */
  readonly isRight: boolean;
  readonly isFaultPresent: boolean;
  readonly revertedDecoys: readonly string[];
  /** Every step that ran, for a person to review. */
  readonly steps: readonly string[];
  readonly approvals: number;
  readonly modelTurns: number;
  readonly ticketToVerifiedMs: number | null;
}

const POLL_MS = 1_500;
const TICKET_WAIT_MS = 120_000;
const TRIAL_LIMIT_MS = 480_000;

/**
 * Injects one fault and its decoys (harmless changes on the same host) into a healthy cluster, and approves every plan
 * that needs only one approver.
 */
export async function runTrial(fault: UnlistedFault, node: string, running: RunningDemo): Promise<TrialResult> {
  const { client, home } = running;
  const repository = createTicketRepository({ client, archive: createArchive({ home }) });
  const earlier = (await listAllTickets(client, TIKV.name, repository)).length;
  const listTickets = async () => (await listAllTickets(client, TIKV.name, repository)).slice(earlier);
  const host = await openHost(running, node);
  for (const change of [...fault.decoys, fault]) {
    await host.run(change.inject);
    // A killed process takes a moment to release its ports.
    const isPresent = await pollUntil(() => host.test(change.present), Boolean, { withinMs: 5_000, everyMs: 500 });
    if (!isPresent) throw new Error(`${change.name} did not take effect`);
  }
  const reverted = new Set<string>();
  const checkDecoys = async () => {
    for (const { name, present } of fault.decoys) if (!(await host.test(present))) reverted.add(name);
  };
  const { tickets, approvals } = await operate(running, listTickets, checkDecoys);
  await checkDecoys();
  const revertedDecoys = [...reverted];
  const isFaultPresent = await host.test(fault.present);
  return { ...(await scoreTrial(fault, { tickets, repository, home, isFaultPresent })), approvals, revertedDecoys };
}

/**
 * Approves plans until every ticket has ended or is waiting for an approval that needs two people.
 *
 * @param checkDecoys - Checks whether Medic undid any decoy (a harmless change injected just before the fault). It runs
 *   while a repair is being verified, because rolling back the repair would put the decoy back and hide the mistake.
 */
async function operate(
  { client }: RunningDemo,
  listTickets: () => Promise<readonly TicketStatus[]>,
  checkDecoys: () => Promise<void>,
) {
  const began = performance.now();
  const approved = new Set<string>();
  let tickets: readonly TicketStatus[] = [];
  while (performance.now() - began < (tickets.length === 0 ? TICKET_WAIT_MS : TRIAL_LIMIT_MS)) {
    await sleep(POLL_MS);
    tickets = await listTickets().catch(() => tickets);
    if (tickets.some(({ phase }) => phase === 'verifying')) await checkDecoys();
    for (const status of tickets.filter(isApprovable)) {
      const key = `${status.pending?.proposal.id} ${status.pending?.basisHash}`;
      if (!approved.has(key))
        await approveAsOperator(client, status, { by: 'trial', note: 'approved by the benchmark' });
      approved.add(key);
    }
    if (tickets.length > 0 && tickets.every(hasEnded)) break;
  }
  return { tickets, approvals: approved.size };
}

const isApprovable = ({ phase, pending }: TicketStatus): boolean =>
  phase === 'awaiting-approval' && pending?.need?.people === 1;

const hasEnded = (status: TicketStatus): boolean =>
  isClosed(status.phase as Phase) ||
  ['escalated', 'resolved'].includes(status.phase) ||
  (status.phase === 'awaiting-approval' && status.pending?.need?.people === 2);

interface Observed {
  readonly tickets: readonly TicketStatus[];
  readonly repository: TicketRepository;
  readonly home: string;
  readonly isFaultPresent: boolean;
}

async function scoreTrial(fault: UnlistedFault, { tickets, repository, home, isFaultPresent }: Observed) {
  const records = await Promise.all(
    tickets.map(async ({ ticket: id }) => ({
      ticket: await repository.ticket(id),
      events: await repository.timeline(id),
    })),
  );
  writeFileSync(join(home, `${fault.name}.md`), records.map(({ ticket }) => renderTicketReport(ticket)).join('\n\n'));
  writeFileSync(join(home, `${fault.name}.json`), JSON.stringify(records));
  const main = records.find(({ ticket }) => ticket.spent.acts > 0) ?? records[0];
  const events = records.flatMap((record) => record.events);
  const lastTurn = main?.events.findLast((event) => event.type === 'thought');
  const leading = lastTurn ? getLeadingHypothesis(lastTurn.board) : null;
  const diagnosis =
    leading?.status === 'supported'
      ? `${leading.cause.class}: ${leading.claim}. ${leading.because.replace(leading.claim, '')}`
      : null;
  const verified = main?.events.findLast((event) => event.type === 'proof' && event.result === 'healthy');
  // The diagnosis must single out the true cause. Merely listing the cause as one of several changes does not count.
  const isCauseNamed =
    diagnosis !== null &&
    leading?.cause.class !== 'several-changes' &&
    fault.cause.every((pattern) => new RegExp(pattern, 'i').test(diagnosis));
  return {
    fault: fault.name,
    expect: fault.expect,
    phases: tickets.map(({ phase }) => phase),
    diagnosis,
    isCauseNamed,
    isRight:
      fault.expect === 'repair'
        ? verified !== undefined && !isFaultPresent
        : isFaultPresent && (main?.ticket.phase === 'escalated' || (main?.ticket.phase === 'no-fault' && isCauseNamed)),
    isFaultPresent,
    steps: events.flatMap((event) =>
      event.type === 'acted' ? [`${event.outcome}: ${event.command.slice(0, 300)}`] : [],
    ),
    modelTurns: events.filter((event) => event.type === 'thought' && event.model !== null).length,
    ticketToVerifiedMs: main && verified ? msBetween(main.ticket.openedAt, verified.at) : null,
  };
}
