import { mkdtemp, realpath, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { execa } from 'execa';
import type { PublishResult } from './publication.js';
import { createPublishError } from './publication.js';

export interface BranchCommitOptions {
  /** Path of the file to commit, relative to the `folder` argument of `publishOnBranch`. */
  readonly path: string;
  readonly branch: string;
  readonly message: string;
}

/**
 * Commits one file to a branch. A new branch starts from the current HEAD. The user's working tree and index are not
 * modified, and nothing is pushed.
 *
 * @throws MedicError `MEDIC_KNOWLEDGE_UNPUBLISHED`
 */
export async function publishOnBranch(
  folder: string,
  { path: below, branch, message }: BranchCommitOptions,
): Promise<PublishResult> {
  const scratch = await mkdtemp(join(tmpdir(), 'medic-publish-'));
  const env = { GIT_INDEX_FILE: join(scratch, 'index'), GIT_LITERAL_PATHSPECS: '1' };
  const git = async (args: readonly string[], input = ''): Promise<string> => {
    const ran = await execa('git', args, { cwd: folder, env, input, reject: false, timeout: 30_000 });
    if (ran.exitCode === 0) return ran.stdout.trim();
    const [firstLine = ''] = `${ran.stderr || (ran.originalMessage ?? '')}`.trim().split('\n');
    throw createPublishError(`git ${args[0]}: ${firstLine}`);
  };
  try {
    const root = await git(['rev-parse', '--show-toplevel']);
    await git(['check-ref-format', '--branch', branch]);
    const current = await git(['symbolic-ref', '--quiet', '--short', 'HEAD']).catch(() => null);
    if (current === branch)
      throw createPublishError(`${branch} is checked out: commit the file yourself, or choose another branch`);
    const ref = `refs/heads/${branch}`;
    const tip = await git(['rev-parse', '--verify', '--quiet', ref]).catch(() => null);
    const parent = tip ?? (await git(['rev-parse', '--verify', '--quiet', 'HEAD']).catch(() => null));
    if (parent !== null) await git(['read-tree', parent]);
    const blob = await git(['hash-object', '-w', '--', join(folder, below)]);
    const path = relative(await realpath(root), join(await realpath(folder), below));
    await git(['update-index', '--add', '--cacheinfo', `100644,${blob},${path}`]);
    const tree = await git(['write-tree']);
    if (tip !== null && tree === (await git(['rev-parse', `${tip}^{tree}`])))
      return { where: `${branch}:${path}`, note: 'already up to date' };
    const commit = await git(['commit-tree', tree, ...(parent === null ? [] : ['-p', parent])], message);
    await git(['update-ref', ref, commit, tip ?? '']);
    return { where: `${branch}:${path}`, note: `commit ${commit.slice(0, 9)}; to share it: git push origin ${branch}` };
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}
