import { stripVTControlCharacters } from 'node:util';
import * as z from 'zod';
import { parseJsonOrUndefined } from '../../domain/text/json.js';
import { toOneLine } from '../../domain/text/plain-text.js';
import type { InputFile } from '../input-file.js';
import { sum } from '../series/series.js';
import {
  BUILD_FAILURES,
  COMPILE_ERRORS,
  FAILURE_IN_SUMMARY,
  OUTCOME_COUNT,
  POSSIBLE_FAILURE,
  RETRY_IN_SUMMARY,
  RUNNERS,
  type RunnerPatterns,
} from './log-patterns.js';
import { BUILD_TEST_NAME, findGitHash, recordTestResult, type TestResult, type TestRun } from './run.js';

const MAX_TEXT_CHARS = 200;
/** Longer lines are cut before matching, which keeps the time per line bounded. */
const MAX_LINE_CHARS = 1_000;
/** Matches what GitHub Actions, `gh run view --log`, GitLab, Jenkins, Docker builds and Compose put before each line. */
const LINE_PREFIX =
  /^(?:(?:[^\t]*\t[^\t]*\t)?\ufeff?\[?(\d{4}-\d\d-\d\dT[\d:.]+Z)\]?(?: \d\d[OE][ +]| |$)|\[\d\d:\d\d:\d\d\] |#\d+ \d+\.\d+ |[\w.-]+[-_]\d+ +\| )/;
const PASSED_COUNT = /\b(\d+) pass(?:ed|ing)\b/;

export function readLog({ name, text }: InputFile): TestRun | null {
  const log = new LogReader();
  for (const line of stripVTControlCharacters(text).split('\n')) log.read(line);
  const failure = log.compileError ?? log.buildFailure ?? log.failedSummary ?? log.possibleFailure;
  const { results } = log;
  if (!log.hasSummary && log.unfinished.size === 0 && results.size === 0 && failure === null) return null;
  // If any test failed, attribute the error to the tests rather than the build.
  const isBuildBroken = failure !== null && ![...results.values()].some(({ outcome }) => outcome === 'failed');
  if (isBuildBroken) results.set(BUILD_TEST_NAME, createResult('failed', describeFailure(failure), failure));
  const gap = failure === null ? log.findGap() : null;
  const isComplete = log.hasSummary && log.unfinished.size === 0 && gap === null && !isBuildBroken;
  return {
    name,
    source: 'log',
    results,
    gaps: gap === null ? [] : [`${name}: ${gap}`],
    ...(isComplete && { passedInSummary: log.passedCount }),
    ...(log.parts.length > 0 && { parts: log.parts }),
    at: log.at,
    commit: log.commit ?? findGitHash(name),
    by: null,
    branch: null,
  };
}

const describeFailure = (line: string): string =>
  toOneLine(line.replace(/^(?:##\[error\]|::error[^:]*::)/, ''), MAX_TEXT_CHARS);

const isCompileError = (line: string): boolean => COMPILE_ERRORS.some((pattern) => pattern.test(line));

const createResult = (outcome: TestResult['outcome'], says: string, line: string): TestResult => ({
  outcome,
  says,
  ...(outcome === 'failed' && isCompileError(line) && { isCompileError: true }),
});

/** One line of `go test -json`. */
const GoTestEvent = z.object({ Action: z.string(), Output: z.string().optional() });

class LogReader {
  readonly results = new Map<string, TestResult>();
  readonly unfinished = new Set<RunnerPatterns>();
  readonly parts: string[] = [];
  hasSummary = false;
  passedCount = 0;
  compileError: string | null = null;
  buildFailure: string | null = null;
  failedSummary: string | null = null;
  possibleFailure: string | null = null;
  at: number | null = null;
  commit: string | null = null;
  private readonly tap = { planned: 0, reported: 0 };
  /** For each test runner, the number of tests that it announced but has not yet reported in a summary line. */
  private readonly missing = new Map<RunnerPatterns, number>();
  private hasBrokenEvent = false;
  private isEmptyPackage = false;

  read(raw: string): void {
    const [prefix = '', stamp] = LINE_PREFIX.exec(raw) ?? [];
    if (stamp) this.at ??= Date.parse(stamp) || null;
    const line = this.unwrapGoEvent(raw.slice(prefix.length))
      .slice(0, MAX_LINE_CHARS)
      .replaceAll('\u00a0', ' ')
      .trimEnd();
    // For a package without tests, older Go versions print this warning and then `ok`. Do not count that as a pass.
    if (line === 'testing: warning: no tests to run') this.isEmptyPackage = true;
    else if (this.isEmptyPackage && /^ok\s/.test(line)) this.isEmptyPackage = false;
    else if (line !== '') this.readLine(line);
  }

  private readLine(line: string): void {
    if (this.commit === null && COMMIT_LINE.test(line)) this.commit = findGitHash(line);
    if (BUILD_FAILURES.some((pattern) => pattern.test(line))) {
      this.buildFailure ??= line;
      if (isCompileError(line)) this.compileError ??= line;
    }
    if (POSSIBLE_FAILURE.test(line)) this.possibleFailure ??= line;
    this.tap.planned += Number(/^1\.\.(\d+)/.exec(line)?.[1] ?? 0);
    if (/^(?:not )?ok \d+\b/.test(line)) this.tap.reported += 1;
    for (const runner of ALL_RUNNERS) this.readRunnerLine(runner, line);
  }

  /** Returns why a log with no failures does not prove that its tests passed, or `null` if it does. */
  findGap(): string | null {
    const { planned, reported } = this.tap;
    if (!this.hasSummary || this.unfinished.size > 0 || this.hasBrokenEvent)
      return "the log is truncated: it ends before the test runner's summary";
    if (planned !== reported) return `the log says that ${planned} tests would run, but has results for ${reported}`;
    const missing = Math.max(0, ...this.missing.values());
    if (missing > 0) return `the summary has no result for ${missing} of the tests that were due to run`;
    return this.passedCount <= 0 && this.results.size === 0 ? 'no tests ran, according to the log' : null;
  }

  private unwrapGoEvent(line: string): string {
    if (!/^\{"(?:Time|Action|ImportPath)"/.test(line)) return line;
    const { data } = GoTestEvent.safeParse(parseJsonOrUndefined(line));
    this.hasBrokenEvent ||= data === undefined;
    return data?.Output ?? (data?.Action.endsWith('fail') ? 'FAIL' : '');
  }

  private readRunnerLine(runner: RunnerPatterns, line: string): void {
    this.recordResult(runner.failed, 'failed', line);
    this.recordResult(runner.passed, 'passed', line);
    if (runner.started?.test(line)) this.unfinished.add(runner);
    const part = runner.part?.exec(line)?.[1];
    if (part !== undefined) this.parts.push(part);
    const isSummary = runner.summary.test(line);
    this.passedCount += Number((runner.count ?? (isSummary ? PASSED_COUNT : null))?.exec(line)?.[1] ?? 0);
    if (runner.announced) this.countMissingTests(runner, line, isSummary);
    if (!isSummary) return;
    this.passedCount -= Number(runner.skipped?.exec(line)?.[1] ?? 0);
    this.hasSummary = true;
    this.unfinished.delete(runner);
    this.possibleFailure = null;
    if (FAILURE_IN_SUMMARY.test(line)) this.failedSummary ??= line;
    else if (RETRY_IN_SUMMARY.test(line))
      this.results.set('a retried test', { outcome: 'flaky', says: toOneLine(line, MAX_TEXT_CHARS) });
  }

  private countMissingTests(runner: RunnerPatterns, line: string, isSummary: boolean): void {
    const announced = Number(runner.announced?.exec(line)?.[1] ?? 0);
    const reported = isSummary ? sum([...line.matchAll(OUTCOME_COUNT)].map(([, count]) => Number(count))) : 0;
    this.missing.set(runner, Math.max(0, (this.missing.get(runner) ?? 0) + announced - reported));
  }

  private recordResult(patterns: readonly RegExp[] | undefined, outcome: TestResult['outcome'], line: string): void {
    for (const pattern of patterns ?? []) {
      const { test, says = '' } = pattern.exec(line)?.groups ?? {};
      if (test)
        recordTestResult(
          this.results,
          toOneLine(test, MAX_TEXT_CHARS),
          createResult(outcome, toOneLine(says, MAX_TEXT_CHARS), line),
        );
    }
  }
}

const ALL_RUNNERS = Object.values(RUNNERS);
/** Matches checkout output and build variables, which contain the commit hash. */
const COMMIT_LINE = /\b(?:HEAD is now at|Checking out|commit(?:_sha| id)?|GITHUB_SHA|GIT_COMMIT)\b/i;
