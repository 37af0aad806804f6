import { execaSync } from 'execa';

/** Appends `-changed` to the short hash if any file other than results and Markdown differs from it. */
export function getMeasuredCommit(checkout = process.cwd()): string {
  const git = (...args: readonly string[]): string => execaSync('git', args, { cwd: checkout }).stdout;
  const changed = git('status', '--porcelain', '--', '.', ':!bench/results', ':!*.md');
  return `${git('rev-parse', '--short', 'HEAD')}${changed === '' ? '' : '-changed'}`;
}
