import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { injectFault } from '../../chaos/run.js';
import type { TicketId } from '../../src/domain/ids.js';
import { isClosed, type Phase } from '../../src/domain/ticket/phases.js';
import type { TimelineEvent } from '../../src/domain/ticket/timeline.js';
import { type LabMedic, pollUntilFound } from '../harness.js';
import { freeze, listChildPids } from './freeze.js';

/** An outage, defined by the parts of Medic that freeze and the ticket event that triggers it. */
export interface Outage {
  readonly name: 'temporal' | 'worker' | 'sleep';
  readonly store: string;
  /** Returns the IDs of the process groups to freeze. */
  readonly listGroupsToFreeze: (medic: LabMedic) => number[];
  readonly from: TimelineEvent['type'];
  /** Length of this outage, as a fraction of the duration given with `--minutes`. */
  readonly share: number;
}

const getProcessPid = (medic: LabMedic, name: string): number => {
  const pid = medic.processes()[name];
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

export async function runOutageTrial(medic: LabMedic, outage: Outage, minutes: number): Promise<OutageResult> {
  const { tickets, labDir, journal, home, lab } = medic;
  const { repository } = tickets;
  const countStarts = async () => (await lab.ps()).find(({ name }) => name === outage.store)?.starts ?? 0;
  // The host's records of the repair commands that Medic started on it.
  const listCommands = () => (existsSync(join(home, 'journal')) ? readdirSync(join(home, 'journal')) : []);
  await medic.waitUntilHealthy();
  const before = { starts: await countStarts(), journal: listCommands() };
  const { nextNumber } = await tickets.readDispatcher();
  await injectFault({ fault: 'node_kill', labDir, target: { pick: 'named', name: outage.store }, journal });
  const ticket = await pollUntilFound('a ticket', async () => (await tickets.list(nextNumber))?.[0]?.ticket);
  await pollUntilFound(`${outage.from} in ${ticket}`, async () =>
    (await repository.timeline(ticket).catch(() => [])).find(({ type }) => type === outage.from),
  );
  const thaw = freeze(outage.listGroupsToFreeze(medic));
  const began = Date.now();
  try {
    await sleep(minutes * outage.share * 60_000);
  } finally {
    thaw();
  }
  const over = Date.now();
  const end = await pollUntilFound(`${ticket} to close or escalate`, async () => {
    const phase = (await repository.status(ticket).catch(() => null))?.phase as Phase | undefined;
    return phase === 'escalated' || (phase && isClosed(phase) && (await repository.archived(ticket)))
      ? phase
      : undefined;
  });
  const ended = Date.now();
  const archived = await repository.archived(ticket);
  const timeline = archived?.trail ?? [];
  const seen = {
    end,
    proof: archived?.ticket.proof?.result ?? 'none',
    starts: (await countStarts()) - before.starts,
    journal: listCommands().filter((entry) => !before.journal.includes(entry)).length,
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
