import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { requireBuild } from './build.mjs';
import { explainFileError, SetupFailure } from './failure.mjs';
import { listMissingPackages } from './installed.mjs';
import { withSetupLock } from './lock.mjs';
import { requirePackages } from './packages.mjs';
import { createProgressLogger } from './progress-logger.mjs';
import { COMPILER, listDependencies } from './scope.mjs';
import { readStamp } from './stamp.mjs';
import { requireTemporal } from './temporal.mjs';
import { requireWritable } from './writable.mjs';

const ROOT = join(dirname(fileURLToPath(import.meta.url)), '..', '..');

/**
 * Runs the setup steps in order and prints a one-line summary. On failure, prints the error, sets the exit code (2 for
 * an invalid option, otherwise 1) and resolves to `false`.
 *
 * @param {import('./scope.mjs').Scope} scope
 */
export const main = (args, scope) => runSteps(prepare, args, scope, createProgressLogger());

/** Installs a scope's packages if any is missing, or exits with the reason that it could not. */
export const addPackages = (scope) => addMissingPackages(Object.keys(listDependencies(ROOT, scope)), scope);

/**
 * Does what a Medic command still needs after a setup for a smaller scope, or one that failed or was interrupted. Exits
 * with the reason if it cannot. A finished build is left alone, even if the sources or the lock file have changed since.
 *
 * @public The `medic` launcher calls it.
 */
export async function finishSetup(scope) {
  const isBuilt = readStamp(ROOT) !== undefined;
  const needed = Object.keys(listDependencies(ROOT, scope)).filter((name) => name !== COMPILER || !isBuilt);
  await addMissingPackages(needed, scope);
  if (!isBuilt) await runOrExit('dist/ has no finished build', (context) => requireBuild(context, 'code'), scope);
}

async function addMissingPackages(names, scope) {
  const [first, ...others] = listMissingPackages(ROOT, names);
  if (first === undefined) return;
  const more = others.length > 0 ? ` and ${others.length} more` : '';
  await runOrExit(`this command needs packages that are not installed: ${first}${more}`, requirePackages, scope);
}

/** Progress goes to stderr, because the caller's stdout may be parsed. */
async function runOrExit(reason, steps, scope) {
  const logger = createProgressLogger({ out: process.stderr });
  logger.step(reason);
  if (!(await runSteps(steps, [], scope, logger))) process.exit();
}

async function runSteps(steps, args, scope, logger) {
  try {
    const context = { root: ROOT, env: process.env, logger, scope, ...parseSetupArgs(args) };
    requireWritable(ROOT);
    await withSetupLock(context, () => steps(context));
    return true;
  } catch (error) {
    const failure = explainFileError(error);
    if (!(failure instanceof SetupFailure)) throw failure;
    logger.failure(failure.message);
    process.exitCode = failure.code === 'MEDIC_SETUP_USAGE' ? 2 : 1;
    return false;
  }
}

async function prepare(context) {
  const startedMs = performance.now();
  await requirePackages(context);
  const level = context.scope === 'development' ? 'type-check' : 'code';
  const { version } = await requireBuild(context, level, () => requireTemporal(context));
  context.logger.step(`packages ok · build ok · temporal ${version} ok`, performance.now() - startedMs);
}

function parseSetupArgs(args) {
  const unknown = args.find((arg) => !['--offline', '--production', '--reinstall'].includes(arg));
  if (unknown) throw new SetupFailure('MEDIC_SETUP_USAGE', `\`${unknown}\` is not a valid setup option.`);
  return {
    offline: args.includes('--offline'),
    reinstall: args.includes('--reinstall'),
    ...(args.includes('--production') && { scope: 'product' }),
  };
}
