import * as z from 'zod';
import { toOneLine } from '../../domain/text/plain-text.js';
import type { TestResult, TestRun } from './run.js';

/** One workflow run, as reported by GitHub's API and webhooks. */
const GithubRunSchema = z.object({
  name: z.string().nullish(),
  head_sha: z.string(),
  head_branch: z.string().nullish(),
  conclusion: z.string().nullish(),
  run_attempt: z.number().default(1),
  run_started_at: z.string().nullish(),
  created_at: z.string().nullish(),
  head_commit: z.object({ author: z.object({ name: z.string() }).nullish() }).nullish(),
});

export type GithubRun = z.infer<typeof GithubRunSchema>;

const CompletedWebhookSchema = z.object({
  action: z.literal('completed'),
  repository: z.object({ full_name: z.string() }),
  workflow_run: GithubRunSchema,
});

export function parseCompletedRun(payload: unknown): { readonly repository: string; readonly run: GithubRun } | null {
  const read = CompletedWebhookSchema.safeParse(payload);
  return read.success ? { repository: read.data.repository.full_name, run: read.data.workflow_run } : null;
}

/** One workflow run, as printed by `gh run list --json`. */
const GhCliRunSchema = z
  .object({
    workflowName: z.string().optional(),
    name: z.string().optional(),
    headSha: z.string(),
    headBranch: z.string().optional(),
    conclusion: z.string().nullish(),
    attempt: z.number().default(1),
    startedAt: z.string().optional(),
    createdAt: z.string().optional(),
  })
  .transform((run) => ({
    name: run.workflowName ?? run.name,
    head_sha: run.headSha,
    head_branch: run.headBranch,
    conclusion: run.conclusion,
    run_attempt: run.attempt,
    run_started_at: run.startedAt,
    created_at: run.createdAt,
    head_commit: undefined,
  }));

const RunSchema = z.union([GithubRunSchema, GhCliRunSchema]);
const RunListSchema = z.union([
  z.object({ workflow_runs: z.array(RunSchema) }).transform(({ workflow_runs }) => workflow_runs),
  z.object({ workflow_run: RunSchema }).transform(({ workflow_run }) => [workflow_run]),
  z.array(RunSchema).min(1),
  RunSchema.transform((run) => [run]),
]);

/** Cancelled and skipped runs are omitted, because they do not show whether the code works. */
const OUTCOMES: Readonly<Record<string, TestResult['outcome']>> = {
  success: 'passed',
  failure: 'failed',
  timed_out: 'failed',
  startup_failure: 'failed',
};

const NO_RESULT = ['', 'cancelled', 'skipped', 'neutral', 'stale', 'action_required'];

/** Treats each workflow as a single test. Returns `null` if the JSON is in no known format. */
export function readWorkflowRuns(json: unknown, file: string): readonly TestRun[] | null {
  const read = RunListSchema.safeParse(json);
  if (!read.success) return null;
  return read.data.map((run): TestRun => {
    const conclusion = run.conclusion === undefined ? 'missing' : (run.conclusion ?? '').toLowerCase();
    const outcome = Object.hasOwn(OUTCOMES, conclusion) ? OUTCOMES[conclusion] : undefined;
    const isKnown = outcome !== undefined || NO_RESULT.includes(conclusion);
    const test = toOneLine(`workflow ${run.name ?? 'without a name'}`, 200);
    const at = Date.parse(run.run_started_at ?? run.created_at ?? '');
    return {
      name: file,
      source: 'workflow',
      gaps: isKnown ? [] : [`${file}: a run has no known result: its \`conclusion\` is ${toOneLine(conclusion, 40)}`],
      at: Number.isNaN(at) ? null : at,
      commit: run.head_sha.toLowerCase(),
      by: run.head_commit?.author?.name ?? null,
      branch: run.head_branch ?? null,
      results: new Map(outcome ? [[test, toTestResult(outcome, run.run_attempt, run.conclusion ?? '')]] : []),
    };
  });
}

/** Passing runs are not rerun, so a pass on a later attempt implies a failure on the same commit. */
function toTestResult(outcome: TestResult['outcome'], attempt: number, conclusion: string): TestResult {
  if (outcome === 'passed' && attempt > 1)
    return { outcome: 'flaky', says: `the workflow passed on attempt ${attempt}` };
  return { outcome, says: outcome === 'passed' ? '' : `the run finished with status ${conclusion}` };
}
