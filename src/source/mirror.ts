import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { failure, type Result, success } from '../domain/result.js';
import { toOneLine } from '../domain/text/plain-text.js';
import { redact } from '../domain/text/redact.js';
import { writeAtomically } from '../evidence/write-atomically.js';
import { explainMissingExitCode, runAndCollect } from '../host/collect.js';
import type { Host } from '../host/host.js';
import { createOwnHost, pickGitLogin } from '../host/own-host.js';
import type { Env } from '../util/env.js';
import { quote } from '../util/quote.js';
import { locateRepository, type RepositoryPlace, writeGitDir } from './view.js';

/** Medic's own copy of what a checkout's `origin` has. It outlives the worker, so a restart never goes back in time. */
export interface Mirror {
  /** False until a fetch has succeeded. */
  isFilled(): Promise<boolean>;
  fetch(): Promise<Result<null>>;
}

export interface MirrorOptions {
  readonly repository: string;
  readonly dir: string;
  readonly env: Env;
  readonly timeoutMs?: number;
}

const FETCH_TIMEOUT_MS = 60_000;
/** Names the checkout that the mirror was filled for. */
const FILLED_FOR = 'medic-checkout';

export function openMirror({ repository, dir, env, timeoutMs = FETCH_TIMEOUT_MS }: MirrorOptions): Mirror {
  const host = createOwnHost({
    env,
    also: {
      ...pickGitLogin(env),
      GIT_DIR: dir,
      GIT_TERMINAL_PROMPT: '0',
      // The other transports run a program that the URL names.
      GIT_ALLOW_PROTOCOL: 'https:http:ssh:git:file',
    },
  });
  const run = (command: string) => runGit(host, command, timeoutMs);
  const isFilled = async () => (await readFile(join(dir, FILLED_FOR), 'utf8').catch(() => null)) === repository;

  async function fetchOrigin(): Promise<Result<null>> {
    const place = await locateRepository(repository);
    if (!(await isFilled())) await createEmpty(dir, place);
    const url = await run(`git config --file ${quote(join(place.shared, 'config'))} --get remote.origin.url`);
    if (!url.ok) return failure(`${repository} has no remote named origin`);
    // The URL may be a path that is relative to the checkout.
    const fetched = await run(
      `cd ${quote(repository)} && git -c core.hooksPath=/dev/null fetch --quiet --prune --no-auto-gc --no-recurse-submodules -- ${quote(url.value)} '+refs/heads/*:refs/heads/*' '+refs/tags/*:refs/tags/*'`,
    );
    if (!fetched.ok) return fetched;
    const head = (await readFile(join(place.own, 'HEAD'), 'utf8')).replace(/^ref: /, '').trim();
    const latest = await run(
      `git rev-parse --verify --quiet --end-of-options ${quote(head)} || git --git-dir=${quote(place.own)} rev-parse --verify HEAD`,
    );
    if (!latest.ok) return latest;
    await writeAtomically(join(dir, 'HEAD'), `${latest.value}\n`);
    await writeAtomically(join(dir, FILLED_FOR), repository);
    return success(null);
  }

  return { isFilled, fetch: () => fetchOrigin().catch((error: Error) => failure(error.message)) };
}

/** It borrows the checkout's objects, unless some of their history is missing there. */
async function createEmpty(dir: string, place: RepositoryPlace): Promise<void> {
  await rm(dir, { recursive: true, force: true });
  await writeGitDir(dir, { ...place, referenceFormat: undefined }, { borrowsObjects: !place.isIncomplete });
  await mkdir(join(dir, 'refs'));
  await writeFile(join(dir, 'HEAD'), 'ref: refs/heads/none\n');
}

async function runGit(host: Host, command: string, timeoutMs: number): Promise<Result<string>> {
  const { outcome, output } = await runAndCollect(host, { command, timeoutMs, maxBytes: 16_384 });
  if (outcome.exitCode === 0) return success(output.trim());
  // A remote's URL can contain a token.
  return failure(toOneLine(explainMissingExitCode(outcome) ?? redact(output, { known: [] }).text, 300));
}
