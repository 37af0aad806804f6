import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from '@jest/globals';
import { type LoggedChange, MAX_LISTED_CHANGES } from '../../src/domain/change-log/logged-change.js';
import { openChangeLog } from '../../src/evidence/change-log.js';
import { openFolder } from '../../src/evidence/folder.js';

const homes: string[] = [];
afterAll(() => {
  for (const home of homes) rmSync(home, { recursive: true, force: true });
});

/** Opens a real change log in a folder that is removed after the test file. */
export function openTestChangeLog(known: readonly string[] = []) {
  const home = mkdtempSync(join(tmpdir(), 'medic-change-log-'));
  homes.push(home);
  const objects = openFolder(home);
  const log = openChangeLog(objects, { known });
  const listAll = async (environment = 'production'): Promise<readonly LoggedChange[]> =>
    (await log.list({ environment, sinceMs: 0, untilMs: Number.POSITIVE_INFINITY, limit: MAX_LISTED_CHANGES })).changes;
  return { ...log, listAll, objects, home };
}
