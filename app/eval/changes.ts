import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pollUntil } from '../../chaos/poll-until.js';
import type { TrialSite } from './site.js';

/** A snapshot of a service's state and the PIDs of its processes. */
export interface ServiceSnapshot {
  readonly text: string;
  readonly pids: ReadonlyMap<string, number | null>;
}

/** Maximum number of difference lines shown to the user. The snapshots themselves are stored in full. */
export const MAX_LINES = 20;
const RESTARTED_SUFFIX = ' is running as a new process';
const SETTLE_TIMEOUT_MS = { fast: 45_000, real: 180_000 };
const POLL_INTERVAL_MS = 500;

async function takeSnapshot({ kind, lab }: Pick<TrialSite, 'kind' | 'lab'>): Promise<ServiceSnapshot> {
  const [text, nodes] = await Promise.all([kind.snapshot(lab.dir), lab.ps()]);
  return { text, pids: new Map(nodes.map(({ name, pid }) => [name, pid])) };
}

/** Takes a snapshot and saves it in the trial's folder. `name` identifies the stage of the trial. */
export async function saveSnapshot(
  site: Pick<TrialSite, 'kind' | 'lab'>,
  folder: string,
  name: string,
): Promise<ServiceSnapshot> {
  const state = await takeSnapshot(site);
  const states = join(folder, 'state');
  mkdirSync(states, { recursive: true, mode: 0o700 });
  writeFileSync(join(states, `${name}.txt`), `${state.text}\n`, { mode: 0o600 });
  return state;
}

/**
 * Waits for the service to settle after the injected fault is gone, then lists how its state still differs from
 * `before`. Restarted processes are listed too, except those that the fault targeted (`hit`).
 */
export async function listChangesSince(
  before: ServiceSnapshot,
  site: TrialSite,
  hit: readonly string[],
): Promise<readonly string[]> {
  const findChanges = () =>
    takeSnapshot(site).then(
      (now) => diffSnapshots(before, now, hit),
      (error: Error) => [error.message],
    );
  // Stop waiting as soon as a restart is found. A restarted process never gets its old PID back, so that difference
  // cannot go away.
  const isSettled = (changes: readonly string[]) =>
    changes.length === 0 || changes.some((one) => one.endsWith(RESTARTED_SUFFIX));
  const found = await pollUntil(findChanges, isSettled, {
    withinMs: SETTLE_TIMEOUT_MS[site.profile],
    everyMs: POLL_INTERVAL_MS,
  });
  return found.slice(0, MAX_LINES);
}

/**
 * Returns a line-by-line diff of two snapshots of a service's state. Also lists the processes that restarted, except
 * those that the injected fault targeted (`hit`).
 */
export function diffSnapshots(
  before: ServiceSnapshot,
  now: ServiceSnapshot,
  hit: readonly string[],
): readonly string[] {
  const restarted = [...before.pids].filter(([name, pid]) => !hit.includes(name) && now.pids.get(name) !== pid);
  const [old, new_] = [before.text.split('\n'), now.text.split('\n')];
  return [
    ...restarted.map(([name]) => `${name}${RESTARTED_SUFFIX}`),
    ...old.filter((line) => !new_.includes(line)).map((line) => `- ${line.trim()}`),
    ...new_.filter((line) => !old.includes(line)).map((line) => `+ ${line.trim()}`),
  ];
}
