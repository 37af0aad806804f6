import type { ResultWithRun } from './classify.js';
import type { Commit } from './commits.js';
import { isSameCommit } from './commits.js';
import type { ParsedLog } from './log.js';
import { BUILD_TEST_NAME } from './log.js';
import type { TestRun } from './run.js';

/**
 * Returns each test's results across all runs, oldest first. If the runs span several branches, each branch gets its
 * own history.
 */
export function buildTestHistories(
  runs: readonly TestRun[],
  commits: readonly Commit[],
): ReadonlyMap<string, readonly ResultWithRun[]> {
  const branches = new Set(runs.map(({ branch }) => branch));
  const histories = new Map<string, ResultWithRun[]>();
  for (const run of addImplicitPasses(sortRuns(runs, commits)))
    for (const [test, result] of run.results) {
      const name = branches.size > 1 ? `${test} (${run.branch ?? 'no branch'})` : test;
      const history = histories.get(name) ?? [];
      history.push({ ...result, run });
      histories.set(name, history);
    }
  return histories;
}

/**
 * Sorts runs by time if every run has one, otherwise by commit order if that is known for every run, and otherwise by
 * file name in natural order.
 */
function sortRuns(runs: readonly TestRun[], commits: readonly Commit[]): readonly TestRun[] {
  const byTime = runs.map(({ at }) => at);
  if (!byTime.includes(null)) return sortByKeys(runs, byTime as number[]);
  const byCommit = runs.map(({ commit }) =>
    commit === null ? -1 : commits.findIndex(({ hash }) => isSameCommit(hash, commit)),
  );
  if (!byCommit.includes(-1)) return sortByKeys(runs, byCommit);
  return [...runs].sort((a, b) => NATURAL_COLLATOR.compare(a.name, b.name));
}

const NATURAL_COLLATOR = new Intl.Collator('en', { numeric: true });

const sortByKeys = (runs: readonly TestRun[], keys: readonly number[]): readonly TestRun[] =>
  runs
    .map((run, at) => ({ run, key: keys[at] ?? 0 }))
    .sort((a, b) => a.key - b.key || NATURAL_COLLATOR.compare(a.run.name, b.run.name))
    .map(({ run }) => run);

/**
 * Adds implicit passes, because most logs list only failures. If a log shows that tests ran, any test known only from
 * other logs counts as passed.
 */
function addImplicitPasses(runs: readonly TestRun[]): readonly TestRun[] {
  const logs = runs.filter(isLog);
  const known = new Set(logs.flatMap(({ results }) => [...results.keys()]));
  return runs.map((run) => {
    if (!isLog(run)) return run;
    const silent = [...known].filter((test) => !run.results.has(test) && (run.hasTests || test === BUILD_TEST_NAME));
    return { ...run, results: new Map([...run.results, ...silent.map((test) => [test, PASSED] as const)]) };
  });
}

const PASSED = { outcome: 'passed', says: '' } as const;

const isLog = (run: TestRun): run is ParsedLog => 'hasTests' in run;
