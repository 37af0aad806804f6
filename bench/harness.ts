import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { waitForHealthyBaseline } from '../app/eval/gates.js';
import { type LabTickets, openLabTickets } from '../app/eval/tickets.js';
import { type BringUpOptions, bringUp, type RunningMedic } from '../app/instance/bring-up.js';
import type { ChildEvent } from '../app/instance/process/supervisor.js';
import { type ChaosJournal, openChaosJournal } from '../chaos/journal.js';
import type { LabSubjectType } from '../chaos/lab-type.js';
import { LAB_TYPES } from '../chaos/labs.js';
import { pollUntil } from '../chaos/poll-until.js';

/** A Medic instance with the rules, and the simulated TiKV cluster that it monitors. */
export interface LabMedic extends RunningMedic {
  readonly type: LabSubjectType;
  readonly tickets: LabTickets;
  readonly journal: ChaosJournal;
  /** Exits and restarts of Medic's processes so far. */
  readonly children: readonly ChildEvent[];
  /** Waits until every check that can open a ticket passes, and no ticket is open. */
  waitUntilHealthy(): Promise<void>;
}

interface HarnessOptions extends Pick<BringUpOptions, 'profile' | 'waits'> {
  /** Decides at the end whether to keep the instance's home. It is always kept if `work` throws. */
  keepsData?(medic: LabMedic): boolean;
}

/** Starts an instance in a temporary home, runs `work` once it is healthy, and stops it. */
export async function withLabMedic<T>(
  { keepsData, ...options }: HarnessOptions,
  work: (medic: LabMedic) => Promise<T>,
): Promise<T> {
  const home = mkdtempSync(join(tmpdir(), 'medic-bench-'));
  const [type] = LAB_TYPES;
  const children: ChildEvent[] = [];
  const report = (event: ChildEvent) => children.push(event);
  const running = await bringUp({ ...options, home, stage: 'demo', reasoner: { kind: 'rules' }, ports: {}, report });
  const tickets = openLabTickets(running, type.name);
  async function waitUntilHealthy(): Promise<void> {
    await pollUntilFound('no open ticket', async () => {
      const state = await tickets.readDispatcher().catch(() => null);
      return state?.tickets.length === 0 || undefined;
    });
    await waitForHealthyBaseline(tickets, type, { withinMs: 300_000, everyMs: 500 });
  }
  const journal = openChaosJournal(join(home, 'chaos'));
  const medic = { ...running, type, tickets, journal, children, waitUntilHealthy };
  let isKept = true;
  try {
    await waitUntilHealthy();
    const result = await work(medic);
    isKept = keepsData?.(medic) ?? false;
    return result;
  } finally {
    await running.stop();
    if (isKept) process.stderr.write(`Medic's data is kept in ${home}\n`);
    else rmSync(home, { recursive: true, force: true });
  }
}

export async function pollUntilFound<T>(what: string, check: () => Promise<T | undefined>, withinMs = 180_000) {
  const found = await pollUntil(check, (seen) => seen !== undefined, { withinMs, everyMs: 250 });
  if (found === undefined) throw new Error(`timed out after ${withinMs / 1_000} s waiting for ${what}`);
  return found;
}
