import { execaSync } from 'execa';

/**
 * Returns the commit being measured, such as `82ce96f`. Appends `-changed` if any file other than results and Markdown
 * differs from that commit.
 */
export function getMeasuredCommit(checkout = process.cwd()): string {
  const git = (...args: readonly string[]): string => execaSync('git', args, { cwd: checkout }).stdout;
  const changed = git('status', '--porcelain', '--', '.', ':!bench/results', ':!*.md');
  return `${git('rev-parse', '--short', 'HEAD')}${changed === '' ? '' : '-changed'}`;
}
