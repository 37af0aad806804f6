import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import { readWorkerSettings, type WorkerSettings } from '../worker/settings.js';
import { type RunningInstance, readInstance } from './process/instance.js';

/** Returns the settings of the worker that is running in a home directory, or `null` if none is. */
export function readRunningSettings(home: string): WorkerSettings | null {
  const instance = tryReadInstance(home);
  if (!instance) return null;
  // A demo has its own folder, and the settings file from an earlier `up` may still exist beside it.
  const told = ['.', 'demo']
    .map((stage) => join(resolve(home), stage, 'worker.json'))
    .filter((file) => existsSync(file));
  return told.map(readWorkerSettings).find(({ metricsPort }) => metricsPort === instance.ports.metrics) ?? null;
}

function tryReadInstance(home: string): RunningInstance | null {
  try {
    return readInstance({ home });
  } catch (error) {
    if (error instanceof MedicError) return null;
    throw error;
  }
}
