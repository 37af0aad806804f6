import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import { readWorkerSettings, type WorkerSettings } from '../worker/settings.js';
import { type RunningInstance, readInstance } from './process/instance.js';

/** What the worker was told that runs on a home now; `null`: none does. */
export function runningSettings(home: string): WorkerSettings | null {
  const instance = runningOn(home);
  if (!instance) return null;
  // A demo has a folder of its own, and the file of an earlier `up` may still lie beside it.
  const told = ['.', 'demo']
    .map((stage) => join(resolve(home), stage, 'worker.json'))
    .filter((file) => existsSync(file));
  return told.map(readWorkerSettings).find(({ metricsPort }) => metricsPort === instance.ports.metrics) ?? null;
}

function runningOn(home: string): RunningInstance | null {
  try {
    return readInstance({ home });
  } catch (error) {
    if (error instanceof MedicError) return null;
    throw error;
  }
}
