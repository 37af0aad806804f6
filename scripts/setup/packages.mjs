import { cpSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { failStep, SetupFailure } from './failure.mjs';
import { arePackagesUpToDate, isOnDisk, isSamePackage, listMissingPackages, RECORD, readRecord } from './installed.mjs';
import { run } from './run.mjs';
import { listDependencies, SCOPES } from './scope.mjs';

const NPM_OPTIONS = [
  // No package needs its install script.
  '--ignore-scripts',
  '--no-audit',
  '--no-fund',
  // These override what a parent npm process passes on.
  '--no-global',
  '--no-dry-run',
  '--include=optional',
  '--loglevel=warn',
];

/** npm only warns if it cannot write a package's file, as on a full disk. It goes on for minutes, and may exit with 0. */
const UNWRITTEN_FILE = /TAR_ENTRY_ERROR/;

/** Where npm installs. It is inside node_modules, because that may be a file system of its own. */
const STAGING = '.staging';

const DESCRIPTIONS = {
  demo: 'the packages for the demo (about 250 MB)',
  product: "Medic's packages (about 450 MB)",
  development: 'all packages (about 700 MB)',
};

const remove = (path) => rmSync(path, { recursive: true, force: true });

/**
 * Installs the locked versions of a scope's packages, unless node_modules already has them. npm works in an empty
 * folder, so a failure leaves the installed packages as they were, and nothing half-written is ever reused. Throws a
 * `SetupFailure`.
 */
export async function requirePackages(context) {
  const { root, offline, reinstall, logger } = context;
  const project = join(root, 'node_modules', STAGING);
  // A setup that was killed leaves its folder behind. Medic 0.6.0 and earlier used the second one.
  for (const leftover of [project, join(root, '.cache', 'packages')]) remove(leftover);
  if (!reinstall && arePackagesUpToDate(root, context.scope)) return;
  const startedMs = performance.now();
  const scope = widenScope(root, context.scope);
  logger.note(`installing ${DESCRIPTIONS[scope]}${offline ? ' from the npm cache' : ', once'}`);
  try {
    await stagePackages(project, { ...context, scope });
    movePackages(project, root, reinstall ? [] : listUnchanged(project, root));
  } finally {
    remove(project);
  }
  logger.step('packages installed', performance.now() - startedMs);
}

/** A repair for the demo must not take away what was installed for other commands. */
function widenScope(root, wanted) {
  const record = readRecord(root);
  const wasInstalled = (scope) =>
    Object.keys(listDependencies(root, scope)).every((name) => record[`node_modules/${name}`]);
  return SCOPES.findLast((scope) => scope === wanted || wasInstalled(scope));
}

/** npm cannot install a part of a project, so it is given a project with the same lock file and fewer dependencies. */
async function stagePackages(project, { root, scope, env, offline, logger }) {
  mkdirSync(project, { recursive: true });
  for (const name of ['package-lock.json', '.npmrc'])
    if (existsSync(join(root, name))) cpSync(join(root, name), join(project, name));
  const dependencies = listDependencies(root, scope);
  writeFileSync(join(project, 'package.json'), JSON.stringify({ dependencies }));
  const options = [...NPM_OPTIONS, ...(offline ? ['--offline'] : [])];
  const { code, output } = await run('npm', ['ci', ...options], { cwd: project, env, stopAt: UNWRITTEN_FILE });
  if (UNWRITTEN_FILE.test(output))
    throw failStep('MEDIC_SETUP_PACKAGES', 'npm ci cannot write a file.', output, logger);
  if (code !== 0) throw failStep('MEDIC_SETUP_PACKAGES', `npm ci failed with exit code ${code}.`, output, logger);
  const [missing] = listMissingPackages(project, Object.keys(dependencies));
  if (missing)
    throw new SetupFailure(
      'MEDIC_SETUP_PACKAGES',
      `npm ci did not install ${missing}.`,
      'Check your network, your npm registry setting and the free disk space, and run the command again.',
    );
  removeOtherPlatforms(project);
}

/** Lists the folders in node_modules that can stay in place, where a running Medic may be using them. */
function listUnchanged(project, root) {
  const [staged, installed] = [readRecord(project), readRecord(root)];
  // If something has removed one package, it may have been stopped halfway through any other.
  if (!Object.keys(installed).every((path) => isOnDisk(root, path))) return [];
  const paths = Object.keys({ ...staged, ...installed });
  const changed = new Set(paths.filter((path) => !isSamePackage(staged[path], installed[path])).map(getTopFolder));
  return paths.map(getTopFolder).filter((folder) => !changed.has(folder));
}

/** For example, `node_modules/@a/b/node_modules/c` is in `@a/b`. */
const getTopFolder = (path) => path.slice('node_modules/'.length).split('/node_modules/')[0];

/** The record never lists a package that is being replaced, so the next command notices if this is interrupted. */
function movePackages(project, root, unchanged) {
  const [from, to] = [join(project, 'node_modules'), join(root, 'node_modules')];
  const kept = new Set(unchanged);
  if (!Object.keys(readRecord(root)).every((path) => kept.has(getTopFolder(path)))) remove(join(to, RECORD));
  for (const name of listEntries(to)) if (!kept.has(name)) remove(join(to, name));
  for (const name of listEntries(from).filter((one) => !kept.has(one))) {
    mkdirSync(dirname(join(to, name)), { recursive: true });
    renameSync(join(from, name), join(to, name));
  }
  renameSync(join(from, RECORD), join(to, RECORD));
}

/** Lists the packages and other entries of a node_modules folder, such as `.bin`, `yaml` and `@swc/core`. */
const listEntries = (folder) =>
  readdirSync(folder)
    .filter((name) => name !== RECORD && name !== STAGING)
    .flatMap((name) => (name.startsWith('@') ? readdirSync(join(folder, name)).map((one) => `${name}/${one}`) : name));

/** The Temporal SDK ships its native library for five platforms, at 30 MB each. */
export function removeOtherPlatforms(root) {
  const bridge = join(root, 'node_modules', '@temporalio', 'core-bridge');
  if (!existsSync(bridge)) return;
  const own = createRequire(import.meta.url)(join(bridge, 'common.js')).getPrebuiltTargetName();
  for (const platform of readdirSync(join(bridge, 'releases')))
    if (platform !== own) remove(join(bridge, 'releases', platform));
}
