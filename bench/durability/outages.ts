import { setTimeout as sleep } from 'node:timers/promises';
import type { TicketId } from '../../src/domain/ids.js';
import type { Phase } from '../../src/domain/ticket/phases.js';
import type { TimelineEvent } from '../../src/domain/ticket/timeline.js';
import { freeze, listChildPids } from './freeze.js';
import type { MedicHarness } from './medic-harness.js';

/** An outage, defined by the parts of Medic that freeze and the ticket event that triggers it. */
export interface Outage {
  readonly name: 'temporal' | 'worker' | 'sleep';
  readonly store: string;
  /** Returns the IDs of the process groups to freeze. */
  readonly listGroupsToFreeze: (medic: MedicHarness) => number[];
  readonly from: TimelineEvent['type'];
  /** Length of this outage, as a fraction of the duration given with `--minutes`. */
  readonly share: number;
}

const getProcessPid = ({ running }: MedicHarness, name: string): number => {
  const pid = running.processes()[name];
  if (pid === undefined) throw new Error(`${name} is not running`);
  return pid;
};

export const OUTAGES: readonly Outage[] = [
  {
    name: 'temporal',
    store: 'tikv-0',
    listGroupsToFreeze: (medic) => [getProcessPid(medic, 'temporal')],
    from: 'thought',
    share: 1,
  },
  {
    name: 'worker',
    store: 'tikv-1',
    listGroupsToFreeze: (medic) => [getProcessPid(medic, 'worker')],
    from: 'sampled',
    share: 1,
  },
  // Freezes everything that this process started: the Temporal server, the worker, the lab daemon (`labd`) and all lab
  // nodes.
  { name: 'sleep', store: 'tikv-2', listGroupsToFreeze: () => listChildPids(process.pid), from: 'sampled', share: 0.4 },
];

/** Result of one ticket that went through one outage. */
export interface OutageResult {
  readonly outage: Outage['name'];
  readonly stoppedFrom: string;
  readonly stoppedSeconds: number;
  readonly ticket: TicketId;
  readonly end: Phase;
  readonly proof: string;
  /** Number of times the store was started, according to the lab daemon (`labd`). */
  readonly starts: number;
  /** Number of repair commands that the host recorded during this outage test. */
  readonly journal: number;
  /** True if the ticket's timeline has no missing events between its opening and its closing. */
  readonly trailWhole: boolean;
  readonly trailEvents: number;
  readonly endedSecondsAfter: number;
  readonly holds: boolean;
}

export async function runOutageTrial(
  medic: MedicHarness,
  outage: Outage,
  { minutes, known }: { readonly minutes: number; readonly known: readonly TicketId[] },
): Promise<OutageResult> {
  await medic.waitUntilHealthy();
  const before = { starts: await medic.countStarts(outage.store), journal: medic.journal() };
  await medic.kill(outage.store);
  const ticket = await medic.waitForNewTicket(known);
  await medic.waitForEvent(ticket, ({ type }) => type === outage.from);
  const thaw = freeze(outage.listGroupsToFreeze(medic));
  const began = Date.now();
  try {
    await sleep(minutes * outage.share * 60_000);
  } finally {
    thaw();
  }
  const over = Date.now();
  const end = await medic.waitForFinalPhase(ticket);
  const ended = Date.now();
  const archived = await medic.repository.archived(ticket);
  const timeline = archived?.trail ?? [];
  const seen = {
    end,
    proof: archived?.ticket.proof?.result ?? 'none',
    starts: (await medic.countStarts(outage.store)) - before.starts,
    journal: medic.journal().filter((entry) => !before.journal.includes(entry)).length,
    trailWhole: isTimelineComplete(timeline),
  };
  return {
    outage: outage.name,
    stoppedFrom: outage.from,
    stoppedSeconds: toSeconds(over - began),
    ticket,
    ...seen,
    trailEvents: timeline.length,
    endedSecondsAfter: toSeconds(ended - over),
    holds:
      seen.end === 'resolved' && seen.proof === 'healthy' && seen.starts === 1 && seen.journal === 1 && seen.trailWhole,
  };
}

const toSeconds = (ms: number): number => Math.round(ms / 100) / 10;

function isTimelineComplete(timeline: readonly TimelineEvent[]): boolean {
  const inOrder = timeline.every(({ seq }, i) => seq === (timeline[0]?.seq ?? 0) + i);
  return inOrder && timeline[0]?.type === 'filed' && timeline.some(({ type }) => type === 'closed');
}
