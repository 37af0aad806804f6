import { posix } from 'node:path';
import { groupBy } from '../../util/group-by.js';
import { GIT_HASH, type TestRun } from './run.js';

/*
 * Reports do not say which job of a build matrix wrote them, but their paths do. A job's name is what remains of a path
 * after removing whatever identifies the build, so `202-5d6e7f8/py39.xml` belongs to the job `py39`.
 */

/** Parts of a path that always identify a build: a commit with an optional attempt, a date, or a build number. */
const BUILD_ID = `${GIT_HASH.source}(?:-\\d(?![\\d]|\\.\\d))?|\\d{4}-\\d\\d-\\d\\d(?:[T_ -]\\d\\d[:-]?\\d\\d(?:[:-]?\\d\\d)?Z?)?|(?<![a-z])(?:build|run|attempt|retry|pipeline)[-_ #]?\\d+`;
/** Parts of a path that always identify a job: a version, or a number after a platform or shard name. */
const JOB_ID =
  '(?<![a-z])(?:py|pypy|python|node|nodejs|java|jdk|go|ruby|php|net|dotnet|gcc|clang|ubuntu|debian|macos|windows|win|x|arm|amd|pg|postgres|mysql|shard|part|chunk|group|worker)[-_ (]*\\d[\\d.]*(?<!\\.)|\\d+(?:\\.\\d+)+';
const PATH_PART = new RegExp(`(?<build>${BUILD_ID})|(?<job>${JOB_ID})|(?<number>\\d+)|[^]`, 'gi');

/** Reports that started at least this far apart come from different builds. */
const MIN_BUILD_DISTANCE_MS = 60 * 60_000;

interface ParsedPath {
  readonly run: TestRun;
  /**
   * The path in a form that can be compared across builds. Build IDs, such as commit hashes and dates, are removed, and
   * each entry of `numbers` is replaced with `\0`.
   */
  readonly template: string;
  readonly buildId: string;
  /** The numbers that match neither `BUILD_ID` nor `JOB_ID`. Each could identify a build or a job. */
  readonly numbers: readonly string[];
}

export function groupRunsByJob(runs: readonly TestRun[]): ReadonlyMap<string, readonly TestRun[]> {
  const paths = runs.filter(({ source }) => source !== 'workflow').map(parsePath);
  const jobs = new Map([...groupBy(paths, ({ template }) => template).values()].flatMap(nameJobs));
  // `nameJobs` does not recognise free-form build names, so `monday/junit.xml` and `tuesday/junit.xml` look like two
  // jobs instead of two builds of one job. Merge such reports into one job.
  const byFileName = groupBy(jobs.keys(), (run) => posix.basename(jobs.get(run) ?? ''));
  for (const [job, group] of [...byFileName, ['', [...jobs.keys()]] as const]) {
    const haveOwnNames = new Set(group.map((run) => jobs.get(run))).size === group.length;
    if (group.length > 1 && haveOwnNames && mayBeOneJob(group) && areSeparateBuilds(group))
      for (const run of group) jobs.set(run, job);
  }
  return groupBy(runs, (run) => jobs.get(run) ?? '');
}

function parsePath(run: TestRun): ParsedPath {
  const numbers: string[] = [];
  let [template, buildId] = ['', ''];
  for (const { 0: part, groups = {} } of run.name.replace(/\.[a-z]+$/i, '').matchAll(PATH_PART)) {
    if (groups.number) numbers.push(part);
    if (groups.build) buildId += part;
    else template += groups.number ? '\0' : part;
  }
  return { run, template, buildId, numbers };
}

/**
 * Derives job names from paths that differ only in their numbers. A number is part of the job name if the same value
 * appears at that position in several builds, or if it looks like a version in a build matrix.
 */
function nameJobs(paths: readonly ParsedPath[]): (readonly [TestRun, string])[] {
  const getBuild = chooseBuildKey(paths);
  const isJobNumber = (paths[0]?.numbers ?? []).map((_, at) => {
    const groups = [...groupBy(paths, ({ numbers }) => numbers[at]).values()];
    return groups.some((same) => new Set(same.map(getBuild)).size > 1) || areConcurrentVersions(paths, at);
  });
  return paths.map(({ run, template, numbers }) => {
    const kept = numbers.map((number, at) => (isJobNumber[at] ? number : ''));
    const job = template.replaceAll('\0', () => kept.shift() ?? '');
    return [run, job.split('/').map(trimPunctuation).filter(Boolean).join('/')];
  });
}

/** The jobs of one build start within this time of each other. */
const MAX_JOB_DISTANCE_MS = 60_000;
/** Consecutive numbers that start lower are build or attempt numbers, unlike the 18 in `junit-18.xml`. */
const MIN_VERSION = 8;

/**
 * Checks whether the numbers at position `at` in the paths are runtime versions in one build's matrix, as in
 * `junit-18.xml` and `junit-20.xml`, rather than build numbers. Gaps between the numbers and matching start times both
 * suggest versions. Reports without times or commits are assumed to have run concurrently, so that a pass in one job
 * cannot hide a failure in another.
 */
function areConcurrentVersions(paths: readonly ParsedPath[], at: number): boolean {
  const versions = paths.map(({ numbers }) => Number(numbers[at])).sort((a, b) => a - b);
  const times = sortTimes(paths.map(({ run }) => run));
  const [lowest = 0, highest = 0] = [versions[0], versions.at(-1)];
  const commits = new Set(paths.flatMap(({ run }) => run.commit ?? []));
  const areConcurrent =
    (times.length === paths.length || commits.size <= 1) && (times.at(-1) ?? 0) - (times[0] ?? 0) < MAX_JOB_DISTANCE_MS;
  const startedTogether = times.length === paths.length && commits.size <= 1 && lowest >= MIN_VERSION;
  return areConcurrent && highest < 100 && (highest - lowest >= paths.length || startedTogether);
}

const trimPunctuation = (text: string): string => text.replace(/^[-_. ]+|[-_. ]+$/g, '');

/**
 * Returns a function that tells which build a test report belongs to. If the paths have no distinct build IDs, one of
 * the numbers in the path is used. Reports from one build start at about the same time, so the number that best groups
 * the reports by start time is chosen. The leftmost number wins a tie.
 */
function chooseBuildKey(paths: readonly ParsedPath[]): (path: ParsedPath) => string {
  const varies = (getKey: (path: ParsedPath) => string) => new Set(paths.map(getKey)).size > 1;
  const byBuildId = ({ buildId }: ParsedPath) => buildId;
  if (varies(byBuildId)) return byBuildId;
  const candidates = (paths[0]?.numbers ?? [])
    .map((_, at) => (path: ParsedPath) => path.numbers[at] ?? '')
    .filter(varies);
  const measureSpread = (getKey: (path: ParsedPath) => string) =>
    [...groupBy(paths, getKey).values()].reduce((widest, group) => {
      const times = sortTimes(group.map(({ run }) => run));
      return Math.max(widest, (times.at(-1) ?? 0) - (times[0] ?? 0));
    }, 0);
  return candidates.sort((a, b) => measureSpread(a) - measureSpread(b))[0] ?? byBuildId;
}

const sortTimes = (runs: readonly TestRun[]): number[] => runs.flatMap(({ at }) => at ?? []).sort((a, b) => a - b);

/**
 * Checks whether the runs could belong to one job, which requires that their paths name the same platform and shard.
 * Logs without a commit must also share a file name, because `unit.log` and `e2e.log` may cover different tests.
 */
function mayBeOneJob(runs: readonly TestRun[]): boolean {
  const listJobIds = ({ name }: TestRun) =>
    [...name.matchAll(PATH_PART)].flatMap(({ groups }) => groups?.job ?? []).join();
  const logs = runs.filter(({ source, commit }) => source === 'log' && !commit);
  return new Set(runs.map(listJobIds)).size === 1 && new Set(logs.map(({ name }) => posix.basename(name))).size <= 1;
}

/** Checks whether the commits or the times show that no two of the runs belong to the same build. */
function areSeparateBuilds(runs: readonly TestRun[]): boolean {
  const commits = runs.flatMap(({ commit }) => commit ?? []);
  if (commits.length === runs.length) return new Set(commits).size === runs.length;
  const times = sortTimes(runs);
  return (
    times.length === runs.length &&
    times.every((at, index) => at - (times[index - 1] ?? -Infinity) >= MIN_BUILD_DISTANCE_MS)
  );
}
