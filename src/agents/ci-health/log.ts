import { stripVTControlCharacters } from 'node:util';
import { toOneLine } from '../../domain/text/plain-text.js';
import type { InputFile } from '../input-file.js';
import { findGitHash, recordTestResult, type TestResult, type TestRun } from './run.js';

const MAX_TEXT_CHARS = 200;

/**
 * Patterns for the one-line results of each test runner. The `says` group captures the failure message, if it is on the
 * same line.
 */
const RESULT_PATTERNS: readonly { readonly line: RegExp; readonly outcome: TestResult['outcome'] }[] = [
  // go test
  { line: /^\s*--- FAIL: (?<test>\S+) \(/, outcome: 'failed' },
  { line: /^\s*--- PASS: (?<test>\S+) \(/, outcome: 'passed' },
  // pytest: summary lines, then `-v` output
  { line: /^(?:FAILED|ERROR) (?<test>\S+::.+?)(?: - (?<says>.*))?$/, outcome: 'failed' },
  { line: /^(?<test>\S+::.+?) (?:FAILED|ERROR)\b/, outcome: 'failed' },
  { line: /^(?<test>\S+::.+?) (?:PASSED|XPASS)\b/, outcome: 'passed' },
  // cargo test
  { line: /^test (?<test>\S+) \.\.\. FAILED/, outcome: 'failed' },
  { line: /^test (?<test>\S+) \.\.\. ok/, outcome: 'passed' },
  // TAP, excluding skipped tests and expected failures
  { line: /^\s*not ok \d+(?: -)? (?!.*# (?:skip|todo))(?<test>.+)$/i, outcome: 'failed' },
  { line: /^\s*ok \d+(?: -)? (?!.*# (?:skip|todo))(?<test>.+)$/i, outcome: 'passed' },
  // Jest and Vitest, which include the suite name only in the list of failures
  { line: /^\s*● (?!Console)(?<test>.+ › .+)$/, outcome: 'failed' },
  // Maven's summary
  { line: /^\[ERROR\]\s+(?<test>[\w$.]+[.»][\w$]+):\d+ ?(?<says>.*)$/, outcome: 'failed' },
];
/** Matches a build error other than a test failure. */
const BUILD_ERROR_PATTERN = /^(?:##\[error\]|::error[^:]*::|(?:fatal|error|ERROR):? )(?<says>.+)$/;
/** Matches a runner's summary line, which shows that the tests finished, whether or not they passed. */
const SUMMARY_PATTERN =
  /^(?:=+ .*\b(?:passed|failed)\b.* in [\d.:]+|(?:ok|FAIL|PASS)\b|test result: |Tests:? |# (?:pass|fail) |1\.\.\d+|\[(?:INFO|ERROR|WARNING)\] Tests run: )/;
/** Matches the timestamp that CI services prefix to each line. */
const TIMESTAMP_PATTERN = /^\d{4}-\d\d-\d\dT[\d:.]+Z /;

/**
 * A parsed log. If `hasTests` is true, tests ran, and those that the log does not mention are assumed to have passed.
 */
export type ParsedLog = TestRun & { readonly hasTests: boolean };

/** Test name under which failures outside any test are recorded. */
export const BUILD_TEST_NAME = 'the build itself';

/** Parses a build log. Returns `null` if it contains neither test output nor an error. */
export function readLog({ name, text }: InputFile): ParsedLog | null {
  const lines = stripVTControlCharacters(text).split('\n');
  const stamp = lines.find((line) => TIMESTAMP_PATTERN.test(line));
  const results = new Map<string, TestResult>();
  let hasTests = false;
  let broke: string | null = null;
  for (const line of lines.map((each) => each.replace(TIMESTAMP_PATTERN, '').trimEnd())) {
    const found = parseResultLine(line);
    if (found) recordTestResult(results, found.test, found);
    hasTests ||= found !== null || SUMMARY_PATTERN.test(line);
    broke ??= BUILD_ERROR_PATTERN.exec(line)?.groups?.says ?? null;
  }
  if (!hasTests && broke === null) return null;
  const hasFailed = [...results.values()].some(({ outcome }) => outcome === 'failed');
  // If any test failed, attribute the error to the tests rather than the build.
  if (broke !== null && !hasFailed)
    recordTestResult(results, BUILD_TEST_NAME, { outcome: 'failed', says: toOneLine(broke, MAX_TEXT_CHARS) });
  return {
    name,
    results,
    hasTests,
    at: stamp === undefined ? null : Date.parse(stamp.slice(0, stamp.indexOf(' '))),
    commit: findCommit(lines) ?? findGitHash(name),
    by: null,
    branch: null,
  };
}

function parseResultLine(line: string): (TestResult & { readonly test: string }) | null {
  for (const { line: form, outcome } of RESULT_PATTERNS) {
    const found = form.exec(line)?.groups;
    if (found?.test)
      return {
        test: toOneLine(found.test, MAX_TEXT_CHARS),
        outcome,
        says: toOneLine(found.says ?? '', MAX_TEXT_CHARS),
      };
  }
  return null;
}

/** Finds the commit hash in checkout output or build variables. */
function findCommit(lines: readonly string[]): string | null {
  const commitLine = lines.find((line) =>
    /\b(?:HEAD is now at|Checking out|commit(?:_sha| id)?|GITHUB_SHA|GIT_COMMIT)\b/i.test(line),
  );
  return commitLine === undefined ? null : findGitHash(commitLine);
}
