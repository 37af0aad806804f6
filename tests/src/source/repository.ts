import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

/** A temporary git repository, isolated from the user's git configuration. */
export interface Repository {
  readonly path: string;
  /** An empty directory next to the repository. */
  readonly beside: string;
  git(...args: readonly string[]): string;
  /** Writes and commits files, and returns the full commit hash. */
  commit(message: string, files: Readonly<Record<string, string>>): string;
  close(): void;
}

const ENV = {
  PATH: process.env.PATH,
  GIT_CONFIG_GLOBAL: '/dev/null',
  GIT_CONFIG_NOSYSTEM: '1',
  GIT_AUTHOR_NAME: 'Ana',
  GIT_AUTHOR_EMAIL: 'ana@example.com',
  GIT_COMMITTER_NAME: 'Ana',
  GIT_COMMITTER_EMAIL: 'ana@example.com',
};

export const git = (cwd: string, ...args: readonly string[]): string =>
  execFileSync('git', args, { cwd, env: ENV, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] }).trim();

export function createTestRepository(): Repository {
  const folder = mkdtempSync(join(tmpdir(), 'medic-repository-'));
  const path = join(folder, 'limiter');
  const siblingDir = join(folder, 'beside');
  for (const each of [path, siblingDir]) mkdirSync(each);
  git(path, 'init', '--quiet', '--initial-branch=main');
  return {
    path,
    beside: siblingDir,
    git: (...args) => git(path, ...args),
    commit(message, files) {
      for (const [name, text] of Object.entries(files)) {
        mkdirSync(dirname(join(path, name)), { recursive: true });
        writeFileSync(join(path, name), text);
      }
      git(path, 'add', '--all');
      git(path, 'commit', '--quiet', '--message', message);
      return git(path, 'rev-parse', 'HEAD');
    },
    close: () => rmSync(folder, { recursive: true, force: true }),
  };
}
