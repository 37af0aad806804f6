import { join, resolve } from 'node:path';
import { tryReadInstance } from '../instance/process/instance.js';

/** Prefers the running instance's lab to the one that `medic lab up` creates in the home directory. */
export const resolveLabDir = (home: string): string => tryReadInstance(home)?.labDir ?? standaloneLabDir(home);

export const machinesDir = (home: string): string => join(resolve(home), 'machines');

export const standaloneLabDir = (home: string): string => join(resolve(home), 'lab');
