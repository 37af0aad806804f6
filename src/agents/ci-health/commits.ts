import { toOneLine } from '../../domain/text/plain-text.js';

export interface Commit {
  readonly hash: string;
  readonly by: string | null;
  readonly subject: string;
}

const MAX_TEXT_CHARS = 100;
/** Patterns for any long format of `git log`, and for `git log --oneline`. */
const LONG_FORMAT_PATTERN = /^commit ([0-9a-f]{7,64})\b/;
const ONELINE_PATTERN = /^([0-9a-f]{7,64}) (?:\(.*?\) )?(.+)$/;

/** Parses a git log into commits, oldest first. Returns `null` if the text is not a git log. */
export function readCommits(text: string): readonly Commit[] | null {
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  const isLong = LONG_FORMAT_PATTERN.test(lines[0] ?? '');
  if (!isLong && !(lines.length > 0 && lines.every((line) => ONELINE_PATTERN.test(line)))) return null;
  return (isLong ? parseLongFormat(lines) : lines.flatMap(parseOneline)).reverse();
}

function parseLongFormat(lines: readonly string[]): Commit[] {
  const commits: Commit[] = [];
  for (const line of lines) {
    const hash = LONG_FORMAT_PATTERN.exec(line)?.[1];
    const last = commits.at(-1);
    if (hash) commits.push({ hash, by: null, subject: '' });
    else if (last) commits[commits.length - 1] = applyCommitLine(last, line);
  }
  return commits;
}

function applyCommitLine(commit: Commit, line: string): Commit {
  const author = /^Author:\s+(.+?)\s*(?:<.*>)?$/.exec(line)?.[1];
  if (author) return { ...commit, by: toOneLine(author, MAX_TEXT_CHARS) };
  // git indents the commit message.
  return commit.subject === '' && line.startsWith('    ')
    ? { ...commit, subject: toOneLine(line, MAX_TEXT_CHARS) }
    : commit;
}

function parseOneline(line: string): Commit[] {
  const [, hash, subject = ''] = ONELINE_PATTERN.exec(line) ?? [];
  return hash ? [{ hash, by: null, subject: toOneLine(subject, MAX_TEXT_CHARS) }] : [];
}

export const isSameCommit = (a: string, b: string): boolean => a.startsWith(b) || b.startsWith(a);

/** Excludes `good` and includes `bad`. Returns `null` unless the log contains both in that order. */
export function listCommitsBetween(commits: readonly Commit[], good: string, bad: string): readonly Commit[] | null {
  const from = commits.findIndex(({ hash }) => isSameCommit(hash, good));
  const to = commits.findIndex(({ hash }) => isSameCommit(hash, bad));
  return from < 0 || to <= from ? null : commits.slice(from + 1, to + 1);
}
