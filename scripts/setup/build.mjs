import { cpSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { failStep } from './failure.mjs';
import { run } from './run.mjs';
import { getStampPath, hashFiles, listFilesRecursively, readStamp } from './stamp.mjs';

const TSC = join('node_modules', 'typescript-7', 'bin', 'tsc');
/** Bundling is too short to gain from the optimising compiler, or from frequent garbage collection. */
const BUNDLER_FLAGS = ['--no-opt', '--max-semi-space-size=64'];

/** Each level adds to the one before. `code` needs no package's types, so it works in every scope. */
const LEVELS = ['code', 'declarations', 'type-check'];

/**
 * Compiles the sources into dist/ and bundles the workflows, unless dist/.built records a build of the current sources
 * at this level or a higher one. Throws a `SetupFailure`.
 *
 * Other files (.proto, Markdown, YAML) are not copied, because the code reads them from the package root.
 *
 * @param whenCompiled - Work that needs only the compiled code. It runs while the workflows are bundled.
 */
export async function requireBuild(context, level, whenCompiled = async () => undefined) {
  const { root, reinstall, logger } = context;
  const stamp = getStampPath(root);
  const sources = listSourceFiles(root);
  const hash = hashFiles(root, [...sources, ...listBuildConfigFiles(root)]);
  const built = reinstall ? undefined : readStamp(root);
  const isCurrent = built?.hash === hash && LEVELS.indexOf(built.level) >= LEVELS.indexOf(level);
  if (isCurrent && hasAllOutputs(root, sources)) return whenCompiled();
  const startedMs = performance.now();
  logger.note('building');
  const provided = await withBackup(root, async () => {
    rmSync(stamp, { force: true });
    // tsc writes only the files whose sources have changed, so it would not replace one that is cut short or deleted.
    if (!built || isCurrent) rmSync(join(root, 'dist', '.tsbuildinfo'), { force: true });
    removeOrphans(root, sources);
    const unchecked = level === 'type-check' ? [] : ['--noCheck', '--noResolve'];
    await runBuildStep('tsc', [TSC, '-p', 'tsconfig.build.json', ...unchecked], context);
    // Let all end even if one fails, so that nothing is still writing when the backup is restored.
    const [other, ...steps] = await Promise.allSettled([
      whenCompiled(),
      level !== 'code' && runBuildStep('the type declarations', [TSC, '-p', 'tsconfig.types.json'], context),
      runBuildStep('the workflow bundle', [...BUNDLER_FLAGS, join('scripts', 'bundle.mjs')], context),
    ]);
    for (const { status, reason } of steps) if (status === 'rejected') throw reason;
    mkdirSync(join(root, 'dist'), { recursive: true });
    writeFileSync(stamp, `${hash} ${level}`);
    return other;
  });
  if (provided.status === 'rejected') throw provided.reason;
  logger.step('built', performance.now() - startedMs);
  return provided.value;
}

/** If `build` fails, puts the last finished build back, so that the commands that worked before still do. */
async function withBackup(root, build) {
  const [dist, backup] = [join(root, 'dist'), join(root, '.cache', 'last-build')];
  const remove = (path) => rmSync(path, { recursive: true, force: true });
  remove(backup);
  if (!readStamp(root)) return build();
  try {
    cpSync(dist, backup, { recursive: true });
    return await build().catch((failure) => {
      remove(dist);
      renameSync(backup, dist);
      throw failure;
    });
  } finally {
    remove(backup);
  }
}

async function runBuildStep(what, args, { root, env, logger }) {
  const { code, output } = await run(process.execPath, args, { cwd: root, env });
  if (code === 0) return;
  throw failStep('MEDIC_SETUP_BUILD', `${what} failed with exit code ${code}.`, output, logger);
}

function listSourceFiles(root) {
  const settings = (name) => JSON.parse(readFileSync(join(root, name), 'utf8'));
  const { include, exclude = settings('tsconfig.json').exclude ?? [] } = settings('tsconfig.build.json');
  const left = exclude.map((folder) => join(root, folder, '/'));
  return include
    .flatMap((folder) => listFilesRecursively(join(root, folder), (name) => /\.[jt]s$/.test(name)))
    .filter((file) => !left.some((folder) => file.startsWith(folder)));
}

const hasAllOutputs = (root, sources) =>
  sources
    .filter((file) => !file.endsWith('.d.ts'))
    .map((file) => relative(root, file).replace(/\.ts$/, '.js'))
    .concat('workflow-bundle.js')
    .every((file) => existsSync(join(root, 'dist', file)));

// Lists the configuration files that affect the build. The lock file is included because a different Temporal SDK
// version produces a different bundle.
function listBuildConfigFiles(root) {
  return [
    'tsconfig.json',
    'tsconfig.build.json',
    'tsconfig.types.json',
    'package-lock.json',
    join('scripts', 'bundle.mjs'),
  ]
    .map((name) => join(root, name))
    .filter(existsSync);
}

// Deletes build output whose source file no longer exists. tsc never does this, and imports would still resolve to the
// stale module.
function removeOrphans(root, sources) {
  const dist = join(root, 'dist');
  const expected = new Set(sources.map((file) => relative(root, file).replace(/\.[jt]s$/, '')));
  for (const file of listFilesRecursively(dist, (name) => /\.(js|js\.map|d\.ts)$/.test(name))) {
    if (!expected.has(relative(dist, file).replace(/\.(js|js\.map|d\.ts)$/, ''))) rmSync(file);
  }
}
