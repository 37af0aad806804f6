import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Lab } from '../../lab/labd/client.js';
import { type LaunchedLab, type LaunchOptions, launchLab } from '../../lab/labd/launch.js';

const SCRIPT = fileURLToPath(new URL('../fixtures/lab/node.mjs', import.meta.url));

/** Nodes that only listen, log and exit. See `tests/fixtures/lab/node.mjs`. */
export const LISTENERS = { pd: SCRIPT, store: SCRIPT } as const;

/** Test clusters in temporary directories, whose nodes only listen on ports. `close` stops and removes them all. */
export interface ListenerLabs {
  createFolder(): string;
  up(options: Omit<LaunchOptions, 'scripts'>): Promise<{ lab: Lab; launched: LaunchedLab }>;
  close(): Promise<void>;
}

/** Creates dummy clusters whose nodes only listen on ports, for tests of process control and fault injection. */
export function createListenerLabs(): ListenerLabs {
  const folders: string[] = [];
  const labs: LaunchedLab[] = [];
  return {
    createFolder() {
      const dir = mkdtempSync(join(tmpdir(), 'medic-labd-'));
      folders.push(dir);
      return dir;
    },
    async up(options) {
      const launched = launchLab({ ...options, scripts: LISTENERS });
      labs.push(launched);
      return { lab: await launched.ready, launched };
    },
    async close() {
      await Promise.all(labs.splice(0).map((launched) => launched.stop()));
      for (const dir of folders.splice(0)) rmSync(dir, { recursive: true, force: true });
    },
  };
}
