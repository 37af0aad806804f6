import { rmSync } from 'node:fs';
import { findProcessesMatching } from './find-processes.js';
import { until } from './until.js';

/**
 * Removes a folder once no process's command line mentions its path. A child process may keep writing for a moment
 * after its parent exits.
 */
export async function removeWhenUnused(folder: string): Promise<void> {
  const listUsers = () => findProcessesMatching(folder);
  await until(`the processes in ${folder} to end`, () => listUsers().length === 0 || undefined, { seen: listUsers });
  rmSync(folder, { recursive: true, force: true });
}
