import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createTicketRepository, type TicketRepository } from '../../app/client/ticket-repository.js';
import { bringUp, type RunningMedic } from '../../app/instance/bring-up.js';
import type { ChildEvent } from '../../app/instance/process/supervisor.js';
import { openChaosJournal } from '../../chaos/journal.js';
import { injectFault } from '../../chaos/run.js';
import { connectLab } from '../../lab/labd/client.js';
import type { DispatcherState } from '../../src/domain/dispatch/dispatcher.js';
import type { TicketId } from '../../src/domain/ids.js';
import { isClosed, type Phase } from '../../src/domain/ticket/phases.js';
import type { TimelineEvent } from '../../src/domain/ticket/timeline.js';
import { createArchive } from '../../src/evidence/archive.js';
import { TIKV } from '../../subjects/tikv/lab.js';
import { getDispatcherId, QUERIES } from '../../workflows/contract.js';

/**
 * A running Medic instance and the simulated TiKV cluster that it monitors, with methods to kill a store and follow the
 * resulting ticket.
 */
export interface MedicHarness {
  readonly running: RunningMedic;
  readonly repository: TicketRepository;
  /** Exits and restarts of Medic's processes so far. */
  readonly children: readonly ChildEvent[];
  /**
   * Waits until every health check that can open a ticket has been evaluated and there are no violations or open
   * tickets.
   */
  waitUntilHealthy(): Promise<void>;
  kill(store: string): Promise<void>;
  countStarts(store: string): Promise<number>;
  /** Lists the host's records of the repair commands that Medic started on it. */
  journal(): string[];
  /** Waits for an open ticket that is not in `known`. */
  waitForNewTicket(known: readonly TicketId[]): Promise<TicketId>;
  waitForEvent(ticket: TicketId, is: (event: TimelineEvent) => boolean): Promise<TimelineEvent>;
  /** Waits for a ticket to close or escalate, and returns its phase. */
  waitForFinalPhase(ticket: TicketId): Promise<Phase>;
}

const POLL_INTERVAL_MS = 250;
const POLL_TIMEOUT_MS = 180_000;
const TICKET_CHECK_COUNT = TIKV.checks.filter(({ use }) => use === 'files').length;

/** Timeouts of a few seconds, so that an outage lasts longer than any of them. */
const SHORT_TIMEOUTS = { remindMs: 5_000, expireMs: 20_000, gateRetryMs: 500, gateGiveUpMs: 10_000 };

export async function withMedic<T>(work: (medic: MedicHarness) => Promise<T>): Promise<T> {
  const home = mkdtempSync(join(tmpdir(), 'medic-durability-'));
  const children: ChildEvent[] = [];
  const options = { home, profile: 'fast', reasoner: { kind: 'rules' }, waits: SHORT_TIMEOUTS, ports: {} } as const;
  const running = await bringUp({ ...options, stage: 'demo', report: (event) => children.push(event) });
  try {
    return await work(createMedicHarness({ home, running, children }));
  } finally {
    await running.stop();
    rmSync(home, { recursive: true, force: true });
  }
}

function createMedicHarness({
  home,
  running,
  children,
}: {
  home: string;
  running: RunningMedic;
  children: ChildEvent[];
}): MedicHarness {
  const repository = createTicketRepository({ client: running.client, archive: createArchive({ home }) });
  const queryDispatcher = () =>
    running.client.workflow
      .getHandle(getDispatcherId('tikv'))
      .query<DispatcherState>(QUERIES.desk)
      .catch(() => null);
  return {
    running,
    repository,
    children,
    async waitUntilHealthy() {
      await pollUntilFound('a healthy lab with no open tickets', async () => {
        const state = await queryDispatcher();
        const { lastReport, tickets } = state ?? {};
        return (lastReport?.quiet && lastReport.judged >= TICKET_CHECK_COUNT && tickets?.length === 0) || undefined;
      });
    },
    async kill(name) {
      const journal = openChaosJournal(join(home, 'chaos'));
      const target = { pick: 'named', name } as const;
      await injectFault({ fault: 'node_kill', labDir: running.labDir, target, journal });
    },
    countStarts: async (store) => (await connectLab(running.labDir).inspect(store)).starts,
    journal: () => listFileNames(join(home, 'journal')),
    waitForNewTicket: (known) =>
      pollUntilFound('a ticket', async () =>
        (await queryDispatcher())?.tickets.map(({ id }) => id).find((id) => !known.includes(id)),
      ),
    waitForEvent: (ticket, is) =>
      pollUntilFound(`a timeline event in ${ticket}`, async () =>
        (await repository.timeline(ticket).catch(() => [])).find(is),
      ),
    waitForFinalPhase: (ticket) =>
      pollUntilFound(`${ticket} to close or escalate`, async () => {
        const phase = (await repository.status(ticket).catch(() => null))?.phase as Phase | undefined;
        const isOver = phase === 'escalated' || (phase && isClosed(phase) && (await repository.archived(ticket)));
        return isOver ? phase : undefined;
      }),
  };
}

export async function pollUntilFound<T>(
  what: string,
  check: () => Promise<T | undefined>,
  timeoutMs = POLL_TIMEOUT_MS,
): Promise<T> {
  const end = Date.now() + timeoutMs;
  while (Date.now() < end) {
    const found = await check();
    if (found !== undefined) return found;
    await sleep(POLL_INTERVAL_MS);
  }
  throw new Error(`timed out after ${timeoutMs / 1_000} s waiting for ${what}`);
}

function listFileNames(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}
