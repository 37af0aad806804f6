import { groupBy } from '../../util/group-by.js';
import type { ResultWithRun } from './classify.js';
import type { Commit } from './commits.js';
import { groupRunsByJob } from './jobs.js';
import { findMissingJobs, findMissingParts, findShrunkReport } from './missing-results.js';
import { BUILD_TEST_NAME, GIT_HASH, listFailedTests, type TestResult, type TestRun } from './run.js';

export interface TestHistories {
  /** Each test's results, oldest first. */
  readonly histories: ReadonlyMap<string, readonly ResultWithRun[]>;
  readonly gaps: readonly string[];
  readonly notes: readonly string[];
}

/** Collects each test's results across all runs. Each branch and each job of a build matrix has its own history. */
export function buildTestHistories(runs: readonly TestRun[], commits: readonly Commit[]): TestHistories {
  const commitOrder = new Map(commits.map(({ hash }, at) => [hash.slice(0, SHORT_HASH_CHARS), at]));
  const branches = groupBy(runs, ({ branch }) => branch);
  const jobs = [...branches].flatMap(([branch, ofBranch]) =>
    [...groupRunsByJob(ofBranch)].map(([job, ofJob]) => ({ branch, job, ...followJob(ofJob, commitOrder) })),
  );
  const entries = jobs.flatMap(({ branch, job, histories }) =>
    [...histories].map(([test, history]) => ({
      test: branches.size > 1 ? `${test} (${branch ?? 'no branch'})` : test,
      job,
      history,
    })),
  );
  const named = [...groupBy(entries, ({ test }) => test).values()].flatMap((same) =>
    same.map(({ test, job, history }) => [same.length > 1 && job ? `${test} (job ${job})` : test, history] as const),
  );
  return {
    histories: new Map(named),
    gaps: [
      ...jobs.flatMap(({ gaps }) => gaps),
      ...[...groupBy(jobs, ({ branch }) => branch).values()].flatMap(findMissingJobs),
    ],
    notes: jobs.flatMap(({ notes }) => notes),
  };
}

const SHORT_HASH_CHARS = 7;
/**
 * Maximum number of inferred test results per CI job. Most logs list only failures, so once a test has failed in one
 * log, a pass is inferred for it in the job's other logs. The total can reach the number of logs times the number of
 * failed tests. The oldest runs are dropped to stay within this limit.
 */
const MAX_IMPLICIT_RESULTS = 1_000_000;

function followJob(unsorted: readonly TestRun[], commitOrder: ReadonlyMap<string, number>) {
  const { runs: all, isOrderKnown, hasOrderKeys } = sortRuns(unsorted, commitOrder);
  const failedInLogs = new Set(all.filter(({ source }) => source === 'log').flatMap(listFailedTests));
  const runs = all.slice(-Math.max(2, Math.floor(MAX_IMPLICIT_RESULTS / Math.max(1, failedInLogs.size))));
  const histories = new Map<string, ResultWithRun[]>();
  for (const run of runs)
    for (const [test, result] of [...run.results, ...listImplicitPasses(run, failedInLogs)]) {
      const history = histories.get(test) ?? [];
      if (!run.results.has(test) && ranFarFewerTests(run, history.at(-1))) continue;
      history.push({ ...result, run });
      histories.set(test, history);
    }
  const last = runs.at(-1) as TestRun;
  const gaps: string[] = [];
  if (runs.length < all.length)
    gaps.push(`${last.name}: so many tests failed that only the last ${runs.length} runs were compared`);
  if (!isOrderKnown && runs.some((run) => listFailedTests(run).length > 0))
    gaps.push(`${last.name}: the order of the runs is unknown; add \`git log\` output, or number the files`);
  if (last.source === 'junit' && last.results.size === 0 && histories.size > 0)
    gaps.push(`${last.name}: no test ran in the latest run`);
  gaps.push(...findMissingParts(last, runs.slice(0, -1)));
  const notes = [...dropReplacedFailures(histories, last), ...findShrunkReport(last, runs.at(-2))];
  const hasRecovered = (history: readonly ResultWithRun[]) =>
    history.at(-1)?.outcome === 'passed' && history.some(({ outcome }) => outcome === 'failed');
  if (!hasOrderKeys && [...histories.values()].some(hasRecovered))
    notes.push(`the reports have no timestamps, so they were read as successive builds that end with ${last.name}`);
  return { runs, histories, gaps, notes };
}

/**
 * Checks whether this run's log reports fewer than half as many passing tests as `previous`, an earlier run in which a
 * test failed. If so, that test may not have run this time, so its absence from the log does not count as a pass.
 */
const ranFarFewerTests = ({ passedInSummary = 0 }: TestRun, previous: ResultWithRun | undefined): boolean =>
  previous?.outcome === 'failed' && passedInSummary < (previous.run.passedInSummary ?? 0) / 2;

/** Most logs list only failures, so a test counts as passed if a complete log does not mention it. */
function listImplicitPasses(run: TestRun, failedInLogs: ReadonlySet<string>): (readonly [string, TestResult])[] {
  if (run.source !== 'log') return [];
  const gotToTests = run.results.size > 0 ? [BUILD_TEST_NAME] : [];
  return (run.passedInSummary === undefined ? gotToTests : [...failedInLogs])
    .filter((test) => failedInLogs.has(test) && !run.results.has(test))
    .map((test) => [test, { outcome: 'passed', says: '' }]);
}

/**
 * Drops failing tests that have since been removed or renamed, and returns a note for each. A test counts as removed if
 * the latest run omits it but includes most of the tests that used to run with it. Also drops an old failure to load a
 * test class, if the latest run includes tests from that class.
 */
function dropReplacedFailures(histories: Map<string, readonly ResultWithRun[]>, last: TestRun): string[] {
  if (last.source !== 'junit' || last.gaps.length > 0) return [];
  const scopes = new Set([...last.results.keys()].flatMap(listScopes));
  const stale = [...histories].flatMap(([test, history]) => {
    const result = history.at(-1);
    return result?.outcome === 'failed' && result.run !== last ? [{ test, ...result }] : [];
  });
  const notes: string[] = [];
  for (const [run, failures] of groupBy(stale, (one) => one.run)) {
    const others = run.results.size - failures.length;
    const isCovered = [...run.results.keys()].filter((test) => last.results.has(test)).length > others / 2;
    for (const { test, scope } of failures) {
      if (!isCovered && !(scope && scopes.has(scope.replace(/\.py$/, '').replaceAll('/', '.')))) continue;
      histories.delete(test);
      notes.push(`${test} failed in ${run.name}, but is no longer run in ${last.name}`);
    }
  }
  return notes;
}

/** Lists the classes and modules that contain a test, such as `a` and `a.b` for `a.b.c`. */
function listScopes(test: string): string[] {
  const dotted = test.replaceAll('/', '.');
  return [...dotted.matchAll(/[. :]/g)].map(({ index }) => dotted.slice(0, index));
}

const NATURAL_COLLATOR = new Intl.Collator('en', { numeric: true });

/**
 * Sorts runs by time if every run has a timestamp. Otherwise sorts by commit order if that is known for every run, and
 * failing that, by file name in natural order. If file names differ only in a commit hash, the order is reported as
 * unknown.
 */
function sortRuns(runs: readonly TestRun[], commitOrder: ReadonlyMap<string, number>) {
  const keys = [
    runs.map(({ at }) => at ?? undefined),
    runs.map(({ commit }) => commitOrder.get(commit?.slice(0, SHORT_HASH_CHARS) ?? '')),
  ].find((candidates) => !candidates.includes(undefined));
  const keyed = runs.map((run, at) => ({ run, key: keys?.[at] ?? 0, name: run.name.replace(GIT_HASH, '') }));
  return {
    runs: keyed.sort((a, b) => a.key - b.key || NATURAL_COLLATOR.compare(a.name, b.name)).map(({ run }) => run),
    hasOrderKeys: keys !== undefined,
    isOrderKnown: keys !== undefined || new Set(keyed.map(({ name }) => name)).size === runs.length,
  };
}
