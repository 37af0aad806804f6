import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import { buildLiveConfig, type LiveConfig, writeLiveConfig } from './live-config.js';
import { REVISIONS } from './revisions.js';

/** Returns the path of the repository from which the service is deployed. */
export const getSourceDir = (dir: string): string => join(dir, 'source');

/**
 * Creates the rate limiter's Git repository with its history and deploys the initial revision, unless the repository
 * already exists. Requires `git`.
 */
export function createSourceRepository(dir: string): void {
  const folder = getSourceDir(dir);
  if (existsSync(join(folder, '.git'))) return;
  mkdirSync(folder, { recursive: true });
  git(dir, 'init', '--quiet');
  for (const { subject, files, tag, isFirst } of REVISIONS) {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    git(dir, 'add', '--all');
    git(dir, 'commit', '--quiet', '--message', subject);
    if (tag) git(dir, 'tag', tag);
    if (isFirst) deploy(dir, 'HEAD');
  }
}

/**
 * Deploys the rate limiter's Lua script and limits.json from a Git revision.
 *
 * @throws MedicError `MEDIC_USAGE` if the revision is not in the repository.
 */
export function deploy(dir: string, revision: string): LiveConfig {
  const commit = resolveCommit(dir, revision);
  const file = (name: string) => git(dir, 'show', `${commit}:${name}`);
  const live = buildLiveConfig(commit, { 'window.lua': file('window.lua'), 'limits.json': file('limits.json') });
  writeLiveConfig(dir, live);
  return live;
}

/**
 * Resolves a revision to a commit hash.
 *
 * @throws MedicError `MEDIC_USAGE` if the revision is not in the repository.
 */
export const resolveCommit = (dir: string, revision: string): string =>
  git(dir, 'rev-parse', '--verify', '--quiet', '--end-of-options', `${revision}^{commit}`).trim();

/** Environment that makes Git ignore the user's configuration, including hooks, identity and signing. */
const ISOLATED_GIT_ENV = { GIT_CONFIG_GLOBAL: '/dev/null', GIT_CONFIG_SYSTEM: '/dev/null' };
const GIT_CONFIG_ARGS = [
  '-c',
  'user.name=Limiter team',
  '-c',
  'user.email=limiter@lab.invalid',
  '-c',
  'init.defaultBranch=main',
];

function git(dir: string, ...args: readonly string[]): string {
  try {
    const { PATH } = process.env;
    return execFileSync('git', ['-C', getSourceDir(dir), ...GIT_CONFIG_ARGS, ...args], {
      env: { PATH, ...ISOLATED_GIT_ENV },
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'pipe'],
    });
  } catch (error) {
    const { code, stderr = '' } = error as NodeJS.ErrnoException & { readonly stderr?: string };
    if (code === 'ENOENT')
      throw new MedicError(
        'MEDIC_LAB_FAILED',
        '`git` is not installed',
        'Install git. The lab deploys the rate limiter from a git repository.',
      );
    throw new MedicError('MEDIC_USAGE', `git ${args[0]} failed: ${stderr.trim() || 'there is no such revision'}`);
  }
}
