import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Patch } from '../domain/approval/patch.js';
import { opposite } from '../domain/monitor/reading.js';
import { collect, whyNoExit } from '../host/collect.js';
import type { Host } from '../host/host.js';
import { quote } from '../host/quote.js';
import { createSandbox } from '../host/sandbox.js';
import type { SourceSettings } from '../subject/settings.js';
import type { Patches, PatchTrial } from '../subject/type.js';
import type { WithDeployed } from './deployed.js';
import { whetherRuns } from './roll-back.js';

export interface PatchesOptions {
  readonly source: Pick<SourceSettings, 'within' | 'test'>;
  readonly git: Host;
  readonly env: Readonly<Record<string, string | undefined>>;
}

const APPLY_MS = 60_000;
const TEST_MS = 5 * 60_000;
const MAX_BYTES = 64 * 1024;
/** Number of characters kept from the end of a failed command's output. */
const LAST_CHARACTERS = 1_000;
/** Maximum number of cached results. Policy evaluates a plan several times, but its patch is tested only once. */
const MAX_CACHED_RESULTS = 10;

/** Tests patches in temporary copies of the repository, leaving the user's copy untouched. */
export function createPatches(options: PatchesOptions): Patches {
  const tried = new Map<string, PatchTrial>();
  return {
    async try(patch, signal) {
      const key = `${patch.revision} ${patch.diff}`;
      const trial = tried.get(key) ?? (await inCopy((folder) => tryIn(folder, patch, { ...options, signal })));
      tried.set(key, trial);
      if (tried.size > MAX_CACHED_RESULTS) tried.delete(tried.keys().next().value as string);
      return trial;
    },
    isDeployed: (picture, { revision }) => opposite(whetherRuns((picture as WithDeployed).deployed, revision)),
  };
}

async function inCopy<T>(work: (folder: string) => Promise<T>): Promise<T> {
  const folder = await mkdtemp(join(tmpdir(), 'medic-patch-'));
  try {
    return await work(folder);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

type Trying = PatchesOptions & { readonly signal: AbortSignal | undefined };

async function tryIn(folder: string, { revision, diff }: Patch, trying: Trying): Promise<PatchTrial> {
  const { source, git, signal } = trying;
  const copy = join(folder, 'copy');
  await mkdir(copy);
  await writeFile(join(folder, 'patch'), diff);
  const command = [
    `cd ${quote(copy)} && export GIT_WORK_TREE=${quote(copy)} GIT_INDEX_FILE=${quote(join(folder, 'index'))}`,
    `git checkout --quiet ${quote(revision)} -- . && git apply --recount ${quote(join(folder, 'patch'))}`,
  ].join(' && ');
  const fault = describeFailure(await collect(git, { command, timeoutMs: APPLY_MS, maxBytes: MAX_BYTES }, signal));
  if (fault !== null) return { isGood: false, fault: `it does not apply to ${revision}: ${fault}` };
  const applies = `it applies to ${revision}`;
  return source.test === undefined
    ? { isGood: true, says: `${applies}; medic.yaml names no \`test\`` }
    : testIn(copy, source.test, { ...trying, applies });
}

/**
 * Runs the test command in a sandbox. If no sandbox is available, the patch is marked untested and left for a person to
 * judge.
 */
async function testIn(
  folder: string,
  command: string,
  { source, env, signal, applies }: Trying & { readonly applies: string },
): Promise<PatchTrial> {
  const path = env.PATH || '/usr/bin:/bin';
  const sandbox = createSandbox({ folder, within: source.within, path, userHome: env.HOME || '/root' });
  const collected = await collect(sandbox, { command, timeoutMs: TEST_MS, maxBytes: MAX_BYTES }, signal);
  const { failure } = collected.outcome;
  if (failure !== null) return { isGood: true, says: `${applies}; not tested: ${failure}` };
  const fault = describeFailure(collected);
  return fault === null
    ? { isGood: true, says: `${applies}, and \`${command}\` ends well with it` }
    : { isGood: false, fault: `\`${command}\` fails with it: ${fault}` };
}

function describeFailure({ outcome, output }: Awaited<ReturnType<typeof collect>>): string | null {
  const noExit = whyNoExit(outcome);
  if (noExit !== null) return noExit;
  return outcome.exitCode === 0 ? null : `exit ${outcome.exitCode}, ${output.trim().slice(-LAST_CHARACTERS)}`;
}
