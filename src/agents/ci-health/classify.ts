import type { TestResult, TestRun } from './run.js';

export interface ResultWithRun extends TestResult {
  readonly run: TestRun;
}

export type TestClassification =
  | { readonly kind: 'passing' }
  /** The test both passed and failed on one commit, or fails intermittently. */
  | { readonly kind: 'flaky'; readonly failed: readonly ResultWithRun[]; readonly why: string }
  /**
   * The test failed in its last two or more runs (`broken`) or only in the last run (`once`). A compile error counts as
   * `broken` even after one run. `good` is the last pass before the failures, or `null` if there was none.
   */
  | {
      readonly kind: 'broken' | 'once';
      readonly failed: readonly ResultWithRun[];
      readonly good: ResultWithRun | null;
    };

/** A run of failures counts as flaky if the test's past failure rate makes it at least this likely. */
const FLAKE_PROBABILITY_THRESHOLD = 0.05;

/** Classifies the results of one test, which must be ordered oldest first. */
export function classifyTestHistory(testResults: readonly ResultWithRun[]): TestClassification {
  const lastGood = testResults.findLastIndex(({ outcome }) => outcome !== 'failed');
  const before = testResults.slice(0, lastGood + 1);
  const failed = testResults.slice(lastGood + 1);
  const flakes = before.filter(({ outcome }) => outcome !== 'passed');
  const why = getFlakyReason(before);
  const isChance = why !== null && (flakes.length / before.length) ** failed.length >= FLAKE_PROBABILITY_THRESHOLD;
  if (failed.length === 0) return why === null ? { kind: 'passing' } : { kind: 'flaky', failed: flakes, why };
  const good = testResults[lastGood] ?? null;
  if (failed.at(-1)?.isCompileError) return { kind: 'broken', failed, good };
  if (isChance) return { kind: 'flaky', failed: [...flakes, ...failed], why };
  if (failed.length > 1) return { kind: 'broken', failed, good };
  if (good && areOnSameCommit(good, failed[0])) return { kind: 'flaky', failed, why: SAME_COMMIT_REASON };
  return { kind: 'once', failed, good };
}

const SAME_COMMIT_REASON = 'the test both passed and failed on the same commit';

/** A single failure followed by a pass on a later commit is not evidence: it may have been a real bug. */
function getFlakyReason(testResults: readonly ResultWithRun[]): string | null {
  if (testResults.some(({ outcome }) => outcome === 'flaky')) return 'the test both failed and passed within one run';
  const isFollowedByPass = (each: ResultWithRun, at: number) =>
    each.outcome === 'failed' && testResults[at + 1]?.outcome === 'passed';
  const ends = testResults.flatMap((each, at) => (isFollowedByPass(each, at) ? [at] : []));
  if (ends.some((at) => areOnSameCommit(testResults[at], testResults[at + 1]))) return SAME_COMMIT_REASON;
  return ends.length > 1 ? `the test failed ${ends.length} separate times, and passed again after each failure` : null;
}

const areOnSameCommit = (a: ResultWithRun | undefined, b: ResultWithRun | undefined): boolean =>
  a !== undefined && a.run.commit !== null && a.run.commit === b?.run.commit;
