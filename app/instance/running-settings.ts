import { existsSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { readWorkerSettings, type WorkerSettings } from '../worker/settings.js';
import { tryReadInstance } from './process/instance.js';

export async function readRunningSettings(home: string): Promise<WorkerSettings | null> {
  const instance = tryReadInstance(home);
  if (!instance) return null;
  // There can be two settings files: the one in the demo's folder, and one from `medic up`. Either may be left over
  // from an earlier run. The running instance wrote the newer one.
  const [newest] = ['.', 'demo']
    .map((stage) => join(resolve(home), stage, 'worker.json'))
    .filter((file) => existsSync(file))
    .sort((a, b) => statSync(b).mtimeMs - statSync(a).mtimeMs);
  const settings = newest === undefined ? null : await readWorkerSettings(newest);
  return settings?.metricsPort === instance.ports.metrics ? settings : null;
}
