/** One test run, as described by its report. */
export interface TestRun {
  /** Name of the report file. */
  readonly name: string;
  /** Time of the run in epoch milliseconds, or `null` if the report has none. */
  readonly at: number | null;
  readonly commit: string | null;
  /** Author of the commit. */
  readonly by: string | null;
  readonly branch: string | null;
  /** Results keyed by test name. */
  readonly results: ReadonlyMap<string, TestResult>;
}

/** The result of one test. `flaky` means that it failed and then passed within one run. */
export interface TestResult {
  readonly outcome: 'passed' | 'failed' | 'flaky';
  /** First line of the failure message. Empty if the test did not fail. */
  readonly says: string;
}

/**
 * Records a result. If a test appears twice in one run, the last result wins, except that a pass after a failure counts
 * as flaky.
 */
export function recordTestResult(results: Map<string, TestResult>, test: string, { outcome, says }: TestResult): void {
  const before = results.get(test);
  const failedBefore = before !== undefined && before.outcome !== 'passed';
  if (outcome === 'passed' && failedBefore) results.set(test, { outcome: 'flaky', says: before.says });
  else results.set(test, { outcome, says });
}

/**
 * Finds a git hash in the text. An abbreviated hash must contain both a letter and a digit, which rules out build
 * numbers.
 */
export const findGitHash = (text: string): string | null =>
  /(?<![0-9a-z])(?:[0-9a-f]{40}|(?=[0-9]*[a-f])(?=[a-f]*[0-9])[0-9a-f]{7,39})(?![0-9a-z])/i
    .exec(text)?.[0]
    .toLowerCase() ?? null;
