import { constants, setPriority } from 'node:os';
import { join } from 'node:path';
import { pollUntil } from '../../chaos/poll-until.js';
import { loadMedicConfig } from '../config/medic.js';
import { bringUp } from '../instance/bring-up.js';
import { bringUpFleet } from '../instance/bring-up-fleet.js';
import type { InstanceOptions } from '../instance/instance-handle.js';
import { readInstance } from '../instance/process/instance.js';
import {
  assertNoTicketBefore,
  needsComparison,
  waitForFirstTicket,
  waitForHealthyBaseline,
  waitForSnapshots,
} from './gates.js';
import { getTicketWaitMs, NO_TICKET_OUTCOME, type Operator } from './operator.js';
import { deriveOutcome } from './outcome.js';
import type { TrialSite } from './site.js';
import { openLabTickets } from './tickets.js';

/** Maximum duration of a ticket from opening to end, as a number of sample intervals. */
const MAX_TICKET_SAMPLES = 300;
/** Long, because each poll adds load. Measured times come from the ticket timelines, so they are not affected. */
const POLL_MS = 1_500;

type ReasonerOptions = Pick<InstanceOptions, 'reasoner' | 'claude' | 'content'>;

/** Sets up a complete Medic instance as the operator under test. Its tickets are kept in `folder`. */
export const createMedicOperator = (folder: string, reasonerOptions: ReasonerOptions): Operator => ({
  async start(site, rightEnd) {
    const { type, profile, configFile, lab } = site;
    const home = join(folder, 'medic');
    const { client, stop } = await startMedic(site, { home, ...reasonerOptions });
    const tickets = openLabTickets({ client, home }, type.name);
    const polling = { withinMs: MAX_TICKET_SAMPLES * type.watch[profile].sampleMs, everyMs: POLL_MS };
    try {
      await waitForHealthyBaseline(tickets, type, { ...polling, onMachines: configFile !== null, failsOnTicket: true });
      if (needsComparison(rightEnd)) await waitForSnapshots(type, { home, labDir: lab.dir });
    } catch (error) {
      await stop();
      throw error;
    }
    return {
      async waitForOutcome(about) {
        const withinMs = getTicketWaitMs(rightEnd, type.watch[profile]);
        if (!(await waitForFirstTicket(tickets, { ...polling, withinMs }))) return NO_TICKET_OUTCOME;
        const ended = await tickets.waitForEnds(rightEnd, {
          ...polling,
          async onPoll(seen) {
            assertNoTicketBefore(about.begunAt, seen);
            if (seen.some(({ phase }) => phase === 'verifying')) await about.onVerifying();
          },
        });
        return deriveOutcome(ended.tickets, tickets.repository, about);
      },
      async getTotals() {
        const all = await pollUntil(tickets.list, Boolean, { ...polling, withinMs: 10 * POLL_MS });
        if (!all) throw new Error('Medic did not return its ticket list at the end of the trial');
        await tickets.archiveOpen();
        return { tickets: all.length, acts: all.reduce((sum, { spent }) => sum + spent.acts, 0) };
      },
      stop,
    };
  },
});

async function startMedic({ configFile, lab, type, profile }: TrialSite, own: ReasonerOptions & { home: string }) {
  const common = { ...own, profile, labDir: lab.dir, stage: 'demo', ports: {}, report: () => undefined } as const;
  if (configFile === null) return bringUp({ ...common, type });
  const { subjects } = await loadMedicConfig(configFile);
  const running = await bringUpFleet({ ...common, configFile, subjects, temporal: null });
  // In production Medic has its own machine. Here it competes with the lab's hosts for CPU, and late responses would
  // make health checks unknown.
  const { worker } = readInstance(own).processes;
  try {
    if (worker !== undefined) setPriority(worker, constants.priority.PRIORITY_HIGHEST);
  } catch {
    // Root in a container may lack the permission. The trial's tickets then report any overload of the machine.
  }
  return running;
}
