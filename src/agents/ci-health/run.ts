export interface TestRun {
  readonly name: string;
  /** Time of the run in epoch milliseconds, or `null` if the report has none. */
  readonly at: number | null;
  readonly commit: string | null;
  readonly by: string | null;
  readonly branch: string | null;
  readonly results: ReadonlyMap<string, TestResult>;
  readonly source: 'junit' | 'log' | 'workflow';
  /** Reasons why the report may not show every failure, such as being truncated. */
  readonly gaps: readonly string[];
  /**
   * Number of passed tests according to a log's summary lines. Set only if the log covers a complete test run and names
   * every failure. In that case, any test that the log does not mention is assumed to have passed.
   */
  readonly passedInSummary?: number;
  /** The packages or test programs in a log that has no final summary, in the order in which they ran. */
  readonly parts?: readonly string[];
}

/** Test name under which failures outside any test or suite are recorded. */
export const BUILD_TEST_NAME = 'the build itself';

/** The result of one test. `flaky` means that it failed and then passed within one run. */
export interface TestResult {
  readonly outcome: 'passed' | 'failed' | 'flaky';
  /** First line of the failure message. Empty if the test did not fail. */
  readonly says: string;
  /** The class or file that failed to load or start as a whole. Its tests' names begin with this text. */
  readonly scope?: string;
  /** Set if the code did not compile. Rerunning the tests cannot fix such a failure. */
  readonly isCompileError?: true;
}

/** If a test appears twice, the last result wins, except that a pass after a failure counts as flaky. */
export function recordTestResult(results: Map<string, TestResult>, test: string, result: TestResult): void {
  const before = results.get(test);
  const failedBefore = before !== undefined && before.outcome !== 'passed';
  if (result.outcome === 'passed' && failedBefore) results.set(test, { outcome: 'flaky', says: before.says });
  else results.set(test, result);
}

/** Matches a git hash. An abbreviated hash must contain both a letter and a digit, which rules out build numbers. */
export const GIT_HASH = /(?<![0-9a-z])(?:[0-9a-f]{40}|(?=[0-9]*[a-f])(?=[a-f]*[0-9])[0-9a-f]{7,39})(?![0-9a-z])/i;

export const findGitHash = (text: string): string | null => GIT_HASH.exec(text)?.[0].toLowerCase() ?? null;

export const listFailedTests = ({ results }: TestRun): string[] =>
  [...results].flatMap(([test, { outcome }]) => (outcome === 'passed' ? [] : test));
