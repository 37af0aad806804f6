import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { requireBuild } from './build.mjs';
import { SetupFailure } from './failure.mjs';
import { withSetupLock } from './lock.mjs';
import { requirePackages } from './packages.mjs';
import { createProgressLogger } from './progress-logger.mjs';
import { requireTemporal } from './temporal.mjs';
import { requireWritable } from './writable.mjs';

const ROOT = join(dirname(fileURLToPath(import.meta.url)), '..', '..');

/**
 * Runs the setup steps in order and prints a one-line summary. On failure, prints the error, sets the exit code (2 for
 * an invalid option, otherwise 1) and resolves to `false`.
 */
export async function main(args, { root = ROOT, env = process.env, logger = createProgressLogger() } = {}) {
  try {
    const { offline } = parseSetupArgs(args);
    requireWritable(root);
    await withSetupLock({ root, logger }, () => prepare({ root, env, offline, logger }));
    return true;
  } catch (failure) {
    if (!(failure instanceof SetupFailure)) throw failure;
    logger.failure(failure.message);
    process.exitCode = failure.code === 'MEDIC_SETUP_USAGE' ? 2 : 1;
    return false;
  }
}

async function prepare(context) {
  const startedMs = performance.now();
  await requirePackages(context);
  await requireBuild(context);
  const { version } = await requireTemporal(context);
  context.logger.step(`packages ok · build ok · temporal ${version} ok`, performance.now() - startedMs);
}

function parseSetupArgs(args) {
  const unknown = args.find((arg) => arg !== '--offline');
  if (unknown) throw new SetupFailure('MEDIC_SETUP_USAGE', `\`${unknown}\` is not a valid setup option.`);
  return { offline: args.includes('--offline') };
}
