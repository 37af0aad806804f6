import { type Finding, truncateLines } from '../../domain/agents/agent-report.js';
import { formatCountWithNoun } from '../../domain/render/format-values.js';
import type { ResultWithRun, TestClassification } from './classify.js';
import { type Commit, isSameCommit, listCommitsBetween } from './commits.js';

/** Tests with the same classification and the same cause. */
export interface FailureGroup {
  readonly tests: readonly string[];
  readonly course: Exclude<TestClassification, { kind: 'passing' }>;
}

const MAX_NAMES = 4;

export function buildGroupFinding({ tests, course }: FailureGroup, commits: readonly Commit[]): Finding {
  const [first] = course.failed;
  const about =
    tests.length === 1 ? (tests[0] ?? '') : `${formatCountWithNoun(tests.length, 'test')} with the same failure`;
  const names = tests.length === 1 ? [] : truncateLines(tests, MAX_NAMES);
  const why =
    course.kind === 'flaky' ? [course.why, describeFailures(course.failed)] : describeBreakage(course, commits);
  const messageLines = first?.says ? [`message: ${first.says}`] : [];
  return { kind: course.kind, about, because: [...names, ...why, ...messageLines] };
}

const describeFailures = (failed: readonly ResultWithRun[]): string =>
  `failed in ${truncateLines(
    failed.map(({ run }) => run.name),
    MAX_NAMES,
  ).join(', ')}`;

type Broken = Extract<TestClassification, { kind: 'broken' | 'once' }>;

function describeBreakage({ failed, good }: Broken, commits: readonly Commit[]): readonly string[] {
  const [first] = failed;
  const runs = `failed in ${failed.length === 1 ? 'the last run' : `the last ${failed.length} runs`}, first in ${first?.run.name}`;
  const since = first?.run.commit;
  if (!since) return [runs, ...describeLastPass(good), 'the commit of the first failed run is not known'];
  if (good === null) return [runs, `on ${describeCommit(since, first.run.by, commits)}; no earlier run passed`];
  if (good.run.commit === since)
    return [runs, `the same commit, ${shortHash(since)}, passed earlier, so a code change is not the cause`];
  const candidates = good.run.commit ? listCommitsBetween(commits, good.run.commit, since) : null;
  const others = candidates && candidates.length > 1 ? truncateLines(candidates.map(formatCommit), MAX_NAMES) : [];
  return [
    runs,
    `since ${describeCommit(since, first.run.by, commits)}`,
    ...describeLastPass(good),
    ...others.map((one) => `possible cause: ${one}`),
  ];
}

const describeLastPass = (good: ResultWithRun | null): string[] =>
  good ? [`last passed in ${good.run.name}${good.run.commit ? ` on ${shortHash(good.run.commit)}` : ''}`] : [];

const shortHash = (hash: string): string => hash.slice(0, 12);

const formatCommit = ({ hash, by, subject }: Commit): string =>
  `${shortHash(hash)}${by ? ` by ${by}` : ''}${subject ? `: ${subject}` : ''}`;

function describeCommit(hash: string, by: string | null, commits: readonly Commit[]): string {
  const known = commits.find((commit) => isSameCommit(commit.hash, hash));
  return formatCommit({ hash, by: known?.by ?? by, subject: known?.subject ?? '' });
}

export function recommendNextStep({ tests, course }: FailureGroup, commits: readonly Commit[]): string {
  const what = tests.length === 1 ? tests[0] : `the ${tests.length} tests`;
  const [first] = course.failed;
  const since = first?.run.commit ?? null;
  if (course.kind === 'flaky') return `remove ${what} from the required merge checks until fixed`;
  if (course.kind === 'once')
    return `rerun the last build${since ? ` on ${shortHash(since)}` : ''}: a single failure is inconclusive`;
  const good = course.good?.run.commit;
  if (!since || !good) return `fix ${what}; the CI reports do not show which commit caused the failures`;
  if (good === since)
    return `check what changed outside the code (image, service, time): ${what} broke without a commit`;
  const [candidate, ...others] = listCommitsBetween(commits, good, since) ?? [];
  // A single commit can be blamed only if the git log shows that it is the only one between the last pass and the first
  // failure. Otherwise, recommend a bisect.
  if (!candidate || others.length > 0)
    return `find the commit that broke ${what}: git bisect start ${shortHash(since)} ${shortHash(good)}`;
  return `${candidate.by ? `ask ${candidate.by} to fix` : 'fix'} or revert ${shortHash(since)}, which broke ${what}`;
}
