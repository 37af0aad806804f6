import type { Commit } from './commits.js';
import { isSame } from './commits.js';
import type { ResultWithRun } from './course.js';
import type { ReadLog } from './log.js';
import { BUILD } from './log.js';
import type { Run } from './run.js';

/**
 * Returns each test's results across all runs, oldest first. If the runs span several branches, each branch gets its
 * own history.
 */
export function buildTestHistories(runs: readonly Run[], commits: readonly Commit[]): ReadonlyMap<string, readonly ResultWithRun[]> {
  const branches = new Set(runs.map(({ branch }) => branch));
  const histories = new Map<string, ResultWithRun[]>();
  for (const run of withSilentPasses(inOrder(runs, commits)))
    for (const [test, result] of run.results) {
      const name = branches.size > 1 ? `${test} (${run.branch ?? 'no branch'})` : test;
      const history = histories.get(name) ?? [];
      history.push({ ...result, run });
      histories.set(name, history);
    }
  return histories;
}

/** Sorts runs by the first key that is known for all of them: time, commit order, or file name in natural order. */
function inOrder(runs: readonly Run[], commits: readonly Commit[]): readonly Run[] {
  const byTime = runs.map(({ at }) => at);
  if (!byTime.includes(null)) return sorted(runs, byTime as number[]);
  const byCommit = runs.map(({ commit }) =>
    commit === null ? -1 : commits.findIndex(({ hash }) => isSame(hash, commit)),
  );
  if (!byCommit.includes(-1)) return sorted(runs, byCommit);
  return [...runs].sort((a, b) => NATURAL.compare(a.name, b.name));
}

const NATURAL = new Intl.Collator('en', { numeric: true });

const sorted = (runs: readonly Run[], keys: readonly number[]): readonly Run[] =>
  runs
    .map((run, at) => ({ run, key: keys[at] ?? 0 }))
    .sort((a, b) => a.key - b.key || NATURAL.compare(a.run.name, b.run.name))
    .map(({ run }) => run);

/**
 * Adds implicit passes, because most logs list only failures. If a log shows that tests ran, any test known only from
 * other logs counts as passed.
 */
function withSilentPasses(runs: readonly Run[]): readonly Run[] {
  const logs = runs.filter(isLog);
  const known = new Set(logs.flatMap(({ results }) => [...results.keys()]));
  return runs.map((run) => {
    if (!isLog(run)) return run;
    const silent = [...known].filter((test) => !run.results.has(test) && (run.hasTests || test === BUILD));
    return { ...run, results: new Map([...run.results, ...silent.map((test) => [test, PASSED] as const)]) };
  });
}

const PASSED = { outcome: 'passed', says: '' } as const;

const isLog = (run: Run): run is ReadLog => 'hasTests' in run;
