import { toOneLine } from '../domain/text/plain-text.js';

const GIT_TIMEOUT_MS = 3_000;

/**
 * Finds the author and message of the last commit that added or removed a setting. Searches the git repository that
 * contains `folder` (the team's runbooks), because teams often keep their cluster configuration there too. Returns
 * `null` if there is no such commit or repository, or if the search times out.
 */
export async function findLastSettingChange(folder: string, setting: string): Promise<string | null> {
  const key = setting.split('.').at(-1) ?? setting;
  const paths = [':/', ':(exclude,top)*.md'];
  const gitArgs = ['log', '-1', '--format=%an on %as: %s', `-S${key}`, '--', ...paths];
  const { execa } = await import('execa');
  const { exitCode, stdout } = await execa('git', gitArgs, {
    cwd: folder,
    reject: false,
    stdin: 'ignore',
    timeout: GIT_TIMEOUT_MS,
    maxBuffer: 10_000,
    env: { GIT_OPTIONAL_LOCKS: '0' },
  }).catch(() => ({ exitCode: 1, stdout: '' }));
  return exitCode === 0 && stdout !== '' ? toOneLine(stdout, 160) : null;
}
