import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pollUntil } from '../../chaos/poll-until.js';
import type { TrialSite } from './site.js';

/** Maximum number of difference lines shown to the user. The snapshots themselves are stored in full. */
const MAX_LINES = 20;
const SETTLE_TIMEOUT_MS = { fast: 45_000, real: 180_000 };

/** Takes a snapshot of a healthy service, and returns functions that compare it with later ones. */
export async function watchChanges({ kind, lab, profile }: TrialSite, folder: string) {
  const states = join(folder, 'state');
  mkdirSync(states, { recursive: true, mode: 0o700 });
  async function save(stage: string): Promise<readonly string[]> {
    const text = await kind.snapshot(lab.dir);
    writeFileSync(join(states, `${stage}.txt`), `${text}\n`, { mode: 0o600 });
    return text.split('\n');
  }
  const [before, nodes] = await Promise.all([save('before'), lab.ps()]);

  /** Lists the restarted processes, except those that the fault `hit`. */
  async function listRestarts(hit: readonly string[]): Promise<string[]> {
    const pids = new Map((await lab.ps()).map(({ name, pid }) => [name, pid]));
    const restarted = nodes.filter(({ name, pid }) => !hit.includes(name) && pids.get(name) !== pid);
    return restarted.map(({ name }) => `${name} is running as a new process`);
  }

  async function compare(stage: string, hit: readonly string[]) {
    try {
      const [now, restarts] = await Promise.all([save(stage), listRestarts(hit)]);
      const removed = before.filter((line) => !now.includes(line)).map((line) => `- ${line.trim()}`);
      const added = now.filter((line) => !before.includes(line)).map((line) => `+ ${line.trim()}`);
      return { changes: [...restarts, ...removed, ...added].slice(0, MAX_LINES), isLasting: restarts.length > 0 };
    } catch (error) {
      return { changes: [(error as Error).message], isLasting: false };
    }
  }

  return {
    listRestarts,
    listNow: async (hit: readonly string[]) => (await compare('held', hit)).changes,
    /** Waits for the service to settle after the fault was removed, and lists what still differs. */
    async listOnceSettled(hit: readonly string[]): Promise<readonly string[]> {
      const polling = { withinMs: SETTLE_TIMEOUT_MS[profile], everyMs: 500 };
      const compareHealed = () => compare('healed', hit);
      return (await pollUntil(compareHealed, (seen) => seen.isLasting || seen.changes.length === 0, polling)).changes;
    },
  };
}
