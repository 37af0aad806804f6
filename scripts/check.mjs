/**
 * Checks formatting, lint, types, import boundaries, shell files and dead code. Prints one line per check with its
 * duration, followed by the full output of any failures. Exits with 1 if any check fails.
 */
import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import pLimit from 'p-limit';
import { checkBoundaries } from './check/boundaries.mjs';
import { checkShellFiles } from './check/shell.mjs';
import { createToolCheck } from './check/tool.mjs';
import { addPackages } from './setup/main.mjs';
import { formatRow } from './setup/progress-logger.mjs';

const root = join(dirname(fileURLToPath(import.meta.url)), '..');
await addPackages('development');

const CHECKS = {
  'biome: format and lint': createToolCheck('@biomejs/biome', 'biome', ['check', '--error-on-warnings', '.']),
  'oxlint: type-aware rules': createToolCheck('oxlint', 'oxlint', ['--type-aware', '--deny-warnings']),
  'tsc: types': createToolCheck('typescript-7', 'tsc', ['-p', 'tsconfig.json']),
  'tsc: types of the browser scripts': createToolCheck('typescript-7', 'tsc', ['-p', 'app/web/assets']),
  'dependency-cruiser: import rules': checkBoundaries,
  'shellcheck: shell files': checkShellFiles,
  'knip: dead code and dependencies': createToolCheck('knip', 'knip', ['--no-progress']),
};

const results = await pLimit(availableParallelism()).map(Object.entries(CHECKS), async ([title, check]) => {
  const startedMs = performance.now();
  const { ok, output } = await check({ root });
  console.log(formatRow('check', `${ok ? 'ok    ' : 'FAILED'} ${title}`, performance.now() - startedMs));
  return { title, ok, output };
});
const failures = results.filter(({ ok }) => !ok);
for (const { title, output } of failures) console.error(`\n${title}\n${output.trimEnd()}`);
if (failures.length > 0) {
  console.error(
    `\n${failures.length} of ${Object.keys(CHECKS).length} checks failed: ${failures.map(({ title }) => title.split(':')[0]).join(', ')}`,
  );
  process.exitCode = 1;
}
