/**
 * Builds the package when npm packs it or installs it from git, so that the package contains the build output. This
 * script must not fail if no compiler is installed, because `npm ci --omit=dev` also runs it.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { brotliCompressSync, constants } from 'node:zlib';
import { requireBuild } from './setup/build.mjs';
import { withSetupLock } from './setup/lock.mjs';
import { addPackages } from './setup/main.mjs';
import { createProgressLogger } from './setup/progress-logger.mjs';

const root = join(dirname(fileURLToPath(import.meta.url)), '..');

if (existsSync(join(root, 'node_modules', 'typescript-7'))) {
  await addPackages('development');
  // Write to stderr, because `npm pack --json` needs stdout for itself. npm shows this output only if the script fails.
  const logger = createProgressLogger({ out: process.stderr });
  const context = { root, env: process.env, logger };
  mkdirSync(join(root, '.cache'), { recursive: true });
  await withSetupLock(context, () => requireBuild(context, 'declarations')).then(compressBundle, (failure) => {
    logger.failure(failure.message);
    process.exitCode = 1;
  });
} else console.error('build skipped: the development dependencies are not installed');

if (process.env.npm_command === 'pack' && !process.exitCode) {
  const { shrinkBuild } = await import('./setup/shrink.mjs');
  await shrinkBuild(join(root, 'dist'));
}

/** The package has only a compressed copy of the workflow bundle, which is by far its largest file. */
function compressBundle() {
  const bundle = join(root, 'dist', 'workflow-bundle.js');
  // The highest quality, 11, would save 2% more, and take another second.
  const params = { [constants.BROTLI_PARAM_QUALITY]: 10 };
  writeFileSync(`${bundle}.br`, brotliCompressSync(readFileSync(bundle), { params }));
}
