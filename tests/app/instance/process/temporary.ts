import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from '@jest/globals';

const made: string[] = [];

afterAll(() => {
  for (const folder of made) rmSync(folder, { recursive: true, force: true });
});

/** Creates a directory that is removed after the test file finishes. */
export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'medic-process-'));
  made.push(folder);
  return folder;
}
