import { oneLine } from '../../domain/text/plain-text.js';

/** One commit from a git log. */
export interface Commit {
  readonly hash: string;
  /** The author, or `null` if the log does not include one. */
  readonly by: string | null;
  readonly subject: string;
}

const MAX_TEXT_CHARS = 100;
/** Patterns for any long format of `git log`, and for `git log --oneline`. */
const LONG = /^commit ([0-9a-f]{7,64})\b/;
const SHORT = /^([0-9a-f]{7,64}) (?:\(.*?\) )?(.+)$/;

/** Parses a git log into commits, oldest first. Returns `null` if the text is not a git log. */
export function readCommits(text: string): readonly Commit[] | null {
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  const isLong = LONG.test(lines[0] ?? '');
  if (!isLong && !(lines.length > 0 && lines.every((line) => SHORT.test(line)))) return null;
  return (isLong ? longCommits(lines) : lines.flatMap(shortCommit)).reverse();
}

function longCommits(lines: readonly string[]): Commit[] {
  const commits: Commit[] = [];
  for (const line of lines) {
    const hash = LONG.exec(line)?.[1];
    const last = commits.at(-1);
    if (hash) commits.push({ hash, by: null, subject: '' });
    else if (last) commits[commits.length - 1] = withLine(last, line);
  }
  return commits;
}

function withLine(commit: Commit, line: string): Commit {
  const author = /^Author:\s+(.+?)\s*(?:<.*>)?$/.exec(line)?.[1];
  if (author) return { ...commit, by: oneLine(author, MAX_TEXT_CHARS) };
  // git indents the commit message.
  return commit.subject === '' && line.startsWith('    ') ? { ...commit, subject: oneLine(line, MAX_TEXT_CHARS) } : commit;
}

function shortCommit(line: string): Commit[] {
  const [, hash, subject = ''] = SHORT.exec(line) ?? [];
  return hash ? [{ hash, by: null, subject: oneLine(subject, MAX_TEXT_CHARS) }] : [];
}

/** Checks whether two hashes refer to the same commit, allowing either to be abbreviated. */
export const isSame = (a: string, b: string): boolean => a.startsWith(b) || b.startsWith(a);

/**
 * Returns the commits after `good`, up to and including `bad`. Returns `null` unless the log contains both in that
 * order.
 */
export function between(commits: readonly Commit[], good: string, bad: string): readonly Commit[] | null {
  const from = commits.findIndex(({ hash }) => isSame(hash, good));
  const to = commits.findIndex(({ hash }) => isSame(hash, bad));
  return from < 0 || to <= from ? null : commits.slice(from + 1, to + 1);
}
