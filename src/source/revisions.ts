import { explainMissingExitCode, runAndCollect } from '../host/collect.js';
import type { Host } from '../host/host.js';
import type { SourceSettings } from '../subject/settings.js';
import { quote } from '../util/quote.js';
import type { ChangedFiles } from './deployed.js';
import { FETCH_ADVICE } from './git-host.js';

const COMMAND_TIMEOUT_MS = 10_000;
const MAX_BYTES = 64 * 1024;
/** Distinct words read from the `running` command's output. This is ample for one revision per node. */
const MAX_WORDS = 100;
const MAX_PATHS = 10;

export interface RevisionHosts {
  readonly host: Host;
  readonly git: Host;
}

/** Returns the distinct full hashes of the running revisions. Rejects with a human-readable message. */
export async function fetchRunningRevisions(
  source: SourceSettings,
  { host, git }: RevisionHosts,
): Promise<readonly string[]> {
  const { running } = source;
  if (running === undefined) return [await fetchNewestCommit(source, git)];
  const commandOutput = await runCommand(host, running);
  const words = [...new Set(commandOutput.match(WORD) ?? [])].slice(0, MAX_WORDS);
  const commits = await resolveCommits(words, git);
  const named = words.filter((word) => commits.has(word));
  // If the output contains commit hashes, ignore its other words, which may match a branch name by coincidence.
  const revisionNames = named.some(isHash) ? named.filter(isHash) : named;
  if (revisionNames.length > 0) return [...new Set(revisionNames.map((word) => commits.get(word) as string))];
  const lost = words.find(isHash);
  if (lost) {
    const advice = source.fetch ? 'Medic fetches it once a minute' : FETCH_ADVICE;
    throw new Error(`the running revision ${lost} is not in the repository: ${advice}`);
  }
  throw new Error(`\`${running}\` did not print a revision: ${commandOutput.trim().slice(0, 100) || 'no output'}`);
}

async function fetchNewestCommit(source: SourceSettings, git: Host): Promise<string> {
  const commit = (await runCommand(git, `git log -n 1 --format=%H HEAD -- ${formatPathArguments(source)}`)).trim();
  if (commit) return commit;
  throw new Error(`no commit in ${source.repository} touches ${source.within ?? 'any file'}`);
}

const WORD = /[\p{L}\p{N}][\p{L}\p{N}._/+-]*/gu;
const isHash = (word: string): boolean => /^[0-9a-f]{7,64}$/.test(word);

/** Resolves hashes, tags and branch names to commits. */
async function resolveCommits(names: readonly string[], git: Host): Promise<ReadonlyMap<string, string>> {
  if (names.length === 0) return new Map();
  const quotedRevisions = quote(names.map((name) => `${name}^{commit}`).join('\n'));
  const answers = await runCommand(git, `printf '%s\\n' ${quotedRevisions} | git cat-file --batch-check 2>/dev/null`);
  const commits = answers.split('\n').map((line) => /^([0-9a-f]{40,64}) commit /.exec(line)?.[1]);
  return new Map(names.flatMap((name, at) => (commits[at] ? [[name, commits[at]] as const] : [])));
}

/** Lists the configuration and schema files that differ between two revisions. Throws if git fails. */
export async function fetchChangedFiles(
  source: Pick<SourceSettings, 'within' | 'configuration' | 'schema'>,
  [from, to]: readonly [string, string],
  git: Host,
): Promise<ChangedFiles> {
  const between = async (paths: readonly string[]): Promise<readonly string[]> => {
    if (paths.length === 0) return [];
    const names = await runCommand(git, `git diff --name-only ${from} ${to} -- ${formatPathArguments(source, paths)}`);
    return names.split('\n').filter(Boolean).slice(0, MAX_PATHS);
  };
  return { configuration: await between(source.configuration), schema: await between(source.schema) };
}

/** Returns the commit that HEAD points to. Throws if git fails. */
export const fetchHeadCommit = async (git: Host): Promise<string> =>
  (await runCommand(git, 'git rev-parse HEAD')).trim();

/** Lists the configured paths that do not exist in a revision. Throws if git fails. */
export async function fetchMissingPaths(
  source: SourceSettings,
  revision: string,
  git: Host,
): Promise<readonly string[]> {
  const paths = [...source.configuration, ...source.schema];
  const there = await Promise.all(
    paths.map((path) =>
      runCommand(git, `git ls-tree --name-only ${revision} -- ${formatPathArguments(source, [path])}`),
    ),
  );
  return paths.filter((_, at) => there[at]?.trim() === '');
}

/** Formats paths relative to the service's folder as git arguments. An empty list selects the whole service. */
export const formatPathArguments = (
  { within }: Pick<SourceSettings, 'within'>,
  paths: readonly string[] = [],
): string =>
  paths.length === 0
    ? quote(within ?? '.')
    : paths.map((path) => quote([within, path].filter(Boolean).join('/'))).join(' ');

async function runCommand(host: Host, command: string): Promise<string> {
  const { outcome, output: text } = await runAndCollect(host, {
    command,
    timeoutMs: COMMAND_TIMEOUT_MS,
    maxBytes: MAX_BYTES,
  });
  const failure = explainMissingExitCode(outcome);
  if (failure !== null) throw new Error(`${host.name}: ${failure}`);
  if (outcome.exitCode === 0) return text;
  const outputExcerpt = text.trim().slice(0, 300) || 'no output';
  throw new Error(`\`${command.slice(0, 100)}\` failed on ${host.name}: exit ${outcome.exitCode}, ${outputExcerpt}`);
}
