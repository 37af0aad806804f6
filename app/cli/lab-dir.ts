import { join, resolve } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import { readInstance } from '../instance/process/instance.js';

/**
 * Returns the lab directory of the running instance. Falls back to the directory that `medic lab up` creates in the
 * home directory.
 */
export function resolveLabDir(home: string): string {
  try {
    return readInstance({ home }).labDir ?? standaloneLabDir(home);
  } catch (error) {
    if (error instanceof MedicError) return standaloneLabDir(home);
    throw error;
  }
}

/**
 * Returns the directory of the lab that `--machines` starts. It is next to the local lab's directory in the home
 * directory.
 */
export const machinesDir = (home: string): string => join(resolve(home), 'machines');

export const standaloneLabDir = (home: string): string => join(resolve(home), 'lab');
