import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const PROJECT_ROOT = fileURLToPath(new URL('../..', import.meta.url));

export const WORKFLOW_BUNDLE = join(PROJECT_ROOT, 'dist/workflow-bundle.js');

/** Returns the path of a file that was recorded with the released build. */
export const fixturePath = (name: string): string => join(PROJECT_ROOT, 'tests/fixtures/compatibility', name);

export const readJsonFixture = <T>(name: string): T => JSON.parse(readFileSync(fixturePath(name), 'utf8')) as T;

/** Returns the released names that the current build no longer has. Additions are compatible, so they are ignored. */
export function findMissing(released: readonly string[], current: readonly string[]): string[] {
  const present = new Set(current);
  return released.filter((name) => !present.has(name));
}
