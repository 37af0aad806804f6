import pTimeout from 'p-timeout';
import { failure, type Result } from '../domain/result.js';
import { explainMissingExitCode, runAndCollect } from '../host/collect.js';
import type { Host } from '../host/host.js';
import { quote } from '../util/quote.js';
import type { SourceFile } from './source-edits.js';

/** The team's configuration repository, read through a host on which only `git` runs. */
export interface ConfigRepository {
  readonly git: Host & { readonly canFetch: boolean; refresh(): Promise<Result<null>> };
  /** The folders to search. If empty, the whole repository is searched. */
  readonly folders: readonly string[];
  readonly secrets: readonly string[];
}

/** The repository's latest commit. Its methods throw if the repository cannot be read, or a limit is reached. */
export interface LatestCommit {
  readonly revision: string;
  /** True if a fetch has just shown that the remote has no later commit. */
  readonly isFetched: boolean;
  /** The files in the configured folders. */
  listPaths(): Promise<readonly string[]>;
  /** Lists the files that contain one of the words. */
  search(words: readonly string[]): Promise<readonly string[]>;
  /** Returns the same object each time for the same path. */
  load(paths: readonly string[]): Promise<readonly SourceFile[]>;
  /** Reads blobs, which are named `COMMIT:PATH`. */
  readBlobs(names: readonly string[]): Promise<readonly string[]>;
  run(command: string): Promise<string>;
}

const MAX_FILES = 200;
const MAX_BYTES = 4 * 1024 * 1024;
const TIMEOUT_MS = 10_000;
const FETCH_WAIT_MS = 10_000;
/** Other names would need quoting in a diff. */
const PLAIN_PATH = /^[\w./@+-]+$/;

class UnreadableRepository extends Error {}

/** Fetches if that is allowed, and passes the latest commit to `work`. */
export async function withLatestCommit<T>(
  repository: ConfigRepository,
  work: (commit: LatestCommit) => Promise<Result<T>>,
): Promise<Result<T>> {
  try {
    return await work(await openLatestCommit(repository));
  } catch (error) {
    if (!(error instanceof UnreadableRepository)) throw error;
    return failure(error.message);
  }
}

async function openLatestCommit({ git, folders }: ConfigRepository): Promise<LatestCommit> {
  async function run(command: string): Promise<string> {
    const { outcome, output } = await runAndCollect(git, { command, timeoutMs: TIMEOUT_MS, maxBytes: MAX_BYTES });
    const why = explainMissingExitCode(outcome) ?? (outcome.exitCode === 0 ? null : output.trim().split('\n')[0]);
    if (Buffer.byteLength(output) >= MAX_BYTES)
      throw new UnreadableRepository('too many files may be the source: set `configSource.folders`');
    if (why !== null) throw new UnreadableRepository(`the repository could not be read: ${why}`);
    return output;
  }
  const fetched = await pTimeout(git.refresh(), { milliseconds: FETCH_WAIT_MS, fallback: () => null });
  const revision = (await run('git rev-parse --short=12 --verify HEAD')).trim();
  const list = async (command: string) =>
    (await run(`${command} ${revision} -- ${folders.map(quote).join(' ')} || [ $? = 1 ]`))
      .split('\0')
      .map((name) => name.replace(`${revision}:`, ''))
      .filter((name) => PLAIN_PATH.test(name));
  async function readBlobs(names: readonly string[]): Promise<readonly string[]> {
    const commands = names.map((name) => `git cat-file blob ${quote(name)} && printf '\\0'`);
    const texts = names.length > 0 ? (await run(commands.join(' && '))).split('\0').slice(0, -1) : [];
    if (texts.length !== names.length) throw new UnreadableRepository('a file that may be the source is not text');
    return texts;
  }
  const files = new Map<string, SourceFile>();
  let paths: Promise<readonly string[]> | undefined;
  return {
    revision,
    isFetched: git.canFetch && fetched?.ok === true,
    run,
    readBlobs,
    listPaths: () => (paths ??= list('git ls-tree -rz --name-only')),
    search: (words) => list(`git grep -zlIF ${words.map((word) => `-e ${quote(word)}`).join(' ')}`),
    async load(wanted) {
      const distinct = [...new Set(wanted)];
      const unread = distinct.filter((path) => !files.has(path));
      if (files.size + unread.length > MAX_FILES)
        throw new UnreadableRepository(`over ${MAX_FILES} files may be the source: set \`configSource.folders\``);
      const texts = await readBlobs(unread.map((path) => `${revision}:${path}`));
      for (const [at, path] of unread.entries()) files.set(path, { path, text: texts[at] ?? '' });
      return distinct.flatMap((path) => files.get(path) ?? []);
    },
  };
}
