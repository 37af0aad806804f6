import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import { tryReadJson } from '../../src/util/json-file.js';

/*
 * Returns the path of the file that tells the parent process why a worker refused to start. The parent otherwise sees
 * only an exit code, because the worker's output goes to its log.
 */

const getErrorFile = (stateDir: string): string => join(stateDir, 'worker-error.json');

/** Saves the error for the parent process, then rethrows it to end the worker. */
export function saveAndThrowStartError(stateDir: string, error: unknown): never {
  if (error instanceof MedicError) {
    const { code, message, next } = error;
    writeFileSync(getErrorFile(stateDir), JSON.stringify({ code, message, next }), { mode: 0o600 });
  }
  throw error;
}

export function readStartError(stateDir: string): MedicError | null {
  const saved = tryReadJson<MedicError>(getErrorFile(stateDir));
  return saved ? new MedicError(saved.code, saved.message, saved.next) : null;
}

/** Deletes the saved error. Call this before starting a worker, so that an old error is not mistaken for a new one. */
export const clearStartError = (stateDir: string): void => rmSync(getErrorFile(stateDir), { force: true });
