import { createHash } from 'node:crypto';
import { type GithubRun, parseCompletedRun } from '../../src/agents/ci-health/workflow-runs.js';
import type { InputFile } from '../../src/agents/input-file.js';
import type { SubjectStateStore } from '../../src/subject/type.js';

/** Maximum number of runs stored per workflow and branch. */
const MAX_RUNS = 50;

/**
 * Stores the runs that GitHub reports, including successful ones, because a single failure does not show when the
 * failures began. Returns all known runs of the workflow as a file for an agent.
 */
export const createBuildRecorder =
  (memory: (name: string) => SubjectStateStore) =>
  async (payload: unknown): Promise<InputFile | null> => {
    const told = parseCompletedRun(payload);
    if (!told) return null;
    const { repository, run } = told;
    const key = JSON.stringify([repository, run.name, run.head_branch]);
    const kept = memory(`builds/${createHash('sha256').update(key).digest('hex').slice(0, 24)}.json`);
    const runs = [...(((await kept.read()) ?? []) as GithubRun[]), run].slice(-MAX_RUNS);
    await kept.write(runs);
    return { name: `${repository}: workflow runs`, text: JSON.stringify({ workflow_runs: runs }) };
  };
