import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { brotliDecompressSync } from 'node:zlib';

export const PROJECT_ROOT = fileURLToPath(new URL('../..', import.meta.url));

export const WORKFLOW_BUNDLE = join(PROJECT_ROOT, 'dist/workflow-bundle.js');

const FIXTURES = join(PROJECT_ROOT, 'tests/fixtures/compatibility');

/** The versions that have a folder of fixtures, such as `0.1.0`. */
export const RELEASES = readdirSync(FIXTURES).filter((name) => /^\d/.test(name));

/** Returns the path of a file that was recorded with a released build. */
export const fixturePath = (release: string, name: string): string => join(FIXTURES, release, name);

export const readJsonFixture = <T>(release: string, name: string): T =>
  JSON.parse(readFileSync(fixturePath(release, name), 'utf8')) as T;

/** Lists the recorded workflow histories of all releases. A replay needs the id, because workflows derive other ids from their own. */
export const listReleasedHistories = () =>
  RELEASES.flatMap((release) =>
    Object.entries(readJsonFixture<Record<string, string>>(release, 'histories/workflow-ids.json')).map(
      ([name, workflowId]) => ({
        name: `${release}/${name}`,
        workflowId,
        text: brotliDecompressSync(readFileSync(fixturePath(release, `histories/${name}.json.br`))).toString(),
      }),
    ),
  );

/** Returns the released names that the current build no longer has. Additions are compatible, so they are ignored. */
export function findMissing(released: readonly string[], current: readonly string[]): string[] {
  const present = new Set(current);
  return released.filter((name) => !present.has(name));
}
