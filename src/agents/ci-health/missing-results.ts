import { toOneLine } from '../../domain/text/plain-text.js';
import { isProperPrefix } from '../truncation.js';
import { listFailedTests, type TestRun } from './run.js';

/*
 * Finds test results that are missing from the latest build. That build's own reports cannot show what is missing, so
 * they are compared with the reports of earlier builds.
 */

/**
 * Detects a test log that looks complete but may be truncated: for example, it covers packages A and B, whereas an
 * earlier log covered A, B and C. The log is compared with the previous log and with every earlier log that had a
 * failure, so that a failing package is not considered fixed just because its output is missing.
 */
export function findMissingParts({ name, parts = [] }: TestRun, earlier: readonly TestRun[]): string[] {
  const compared = earlier.filter((run) => run === earlier.at(-1) || listFailedTests(run).length > 0);
  const longer = compared.findLast((run) => isProperPrefix(parts, run.parts ?? []));
  if (!longer) return [];
  const [end, next] = [parts.at(-1), longer.parts?.[parts.length]].map((part = '') => toOneLine(part, 200));
  return [`${name}: the log may be truncated: it ends after ${end}, but ${longer.name} continues with ${next}`];
}

interface Job {
  readonly job: string;
  /** The job's runs, oldest first. */
  readonly runs: readonly TestRun[];
}

/**
 * Finds the shards or matrix jobs that wrote a report in the previous build but not in the latest, as happens when a
 * job crashes. Only jobs with a number in their name are checked. Other reports may be named after a test class, and
 * disappear simply because the class was deleted.
 */
export function findMissingJobs(jobs: readonly Job[]): string[] {
  const numbered = jobs.filter(({ job }) => /\d/.test(job));
  const successors = new Map(
    numbered.flatMap((one) => {
      const [previous, latest] = listBuilds(one).slice(-2);
      return previous && latest && previous !== latest ? [[previous, one.runs.at(-1)] as const] : [];
    }),
  );
  return numbered.flatMap((one) => {
    const later = successors.get(listBuilds(one).at(-1) ?? '');
    return later ? `the job ${toOneLine(one.job, 200)} has no test report in the same build as ${later.name}` : [];
  });
}

/**
 * Returns a build ID for each run of a job. The ID is the commit, if known. Otherwise it is made of the numbers in the
 * report's file path, except those in the job's name: `build-41/shard-2.xml` gives `41` for the job `shard-2`.
 */
function listBuilds({ job, runs }: Job): string[] {
  return runs.map(({ commit, name }) => {
    const numbers: readonly string[] = name.match(/\d+/g) ?? [];
    const own = (job.match(/\d+/g) ?? []).map((number) => numbers.lastIndexOf(number));
    return commit ?? numbers.filter((_, at) => !own.includes(at)).join();
  });
}

/** A drop in the number of tests is reported only if the previous report had at least this many. */
const MIN_COMPARED_TESTS = 10;

/** A drop is a note, not an error, because a build may run just the tests that a change affects. */
export function findShrunkReport({ name, source, results }: TestRun, previous: TestRun | undefined): string[] {
  const before = previous?.results.size ?? 0;
  return source === 'junit' && before >= MIN_COMPARED_TESTS && results.size < before / 2
    ? [`${name} has only ${results.size} of the ${before} tests in ${previous?.name}`]
    : [];
}
