import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ErrorCode, MedicError } from '../../src/domain/errors.js';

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

/** Returns the startup error saved by the last worker, or `null` if there is none. */
export function readStartError(stateDir: string): MedicError | null {
  try {
    const left = JSON.parse(readFileSync(getErrorFile(stateDir), 'utf8')) as Record<
      'code' | 'message' | 'next',
      string
    >;
    return new MedicError(left.code as ErrorCode, left.message, left.next);
  } catch {
    return null;
  }
}

/** Deletes the saved error. Call this before starting a worker, so that an old error is not mistaken for a new one. */
export const clearStartError = (stateDir: string): void => rmSync(getErrorFile(stateDir), { force: true });
