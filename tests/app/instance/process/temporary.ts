import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from '@jest/globals';

const createdFolders: string[] = [];

afterAll(() => {
  for (const folder of createdFolders) rmSync(folder, { recursive: true, force: true });
});

/** Creates a directory that is removed after the test file finishes. */
export function createTemporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'medic-process-'));
  createdFolders.push(folder);
  return folder;
}
