import type { AgentReport } from '../../domain/agents/agent-report.js';
import { formatCountWithNoun } from '../../domain/render/format-values.js';
import { parseJsonOrUndefined } from '../../domain/text/json.js';
import type { InputFile } from '../input-file.js';
import { classifyTestHistory, type ResultWithRun } from './classify.js';
import { type Commit, readCommits } from './commits.js';
import { buildGroupFinding, type FailureGroup, recommendNextStep } from './findings.js';
import { buildTestHistories } from './history.js';
import { readJunit } from './junit.js';
import { readLog } from './log.js';
import type { TestRun } from './run.js';
import { readWorkflowRuns } from './workflow-runs.js';

type Kind = FailureGroup['course']['kind'];

/** Analyses many test runs and reports which tests are broken or flaky, and since which commit. */
export function examineRuns(inputFiles: readonly InputFile[]): AgentReport {
  const read = readAll(inputFiles);
  const histories = buildTestHistories(read.runs, read.commits);
  const groups = groupFailures(histories).sort((a, b) => rank(a) - rank(b) || b.tests.length - a.tests.length);
  const findings = groups.map((group) => buildGroupFinding(group, read.commits));
  const worst = groups[0]?.course.kind;
  const verdict = read.runs.length === 0 || worst === 'once' ? 'cannot tell' : (worst ?? 'healthy');
  return {
    verdict,
    findings,
    gaps: read.gaps,
    needs: verdict === 'healthy' ? 'nobody' : 'person',
    summary: `${verdict}: ${buildSummary(groups) || describeNoFailures(histories.size, read.runs.length)}`,
    plan: groups.map((group) => recommendNextStep(group, read.commits)),
  };
}

interface ParsedInputs {
  readonly runs: readonly TestRun[];
  readonly commits: readonly Commit[];
  readonly gaps: readonly string[];
}

function readAll(inputFiles: readonly InputFile[]): ParsedInputs {
  const read = inputFiles.map(parseInput);
  return {
    runs: read.flatMap(({ runs }) => runs),
    commits: read.flatMap(({ commits }) => commits),
    gaps: read.flatMap(({ gaps }) => gaps),
  };
}

function parseInput(one: InputFile): ParsedInputs {
  const none = { runs: [], commits: [], gaps: [] };
  if (one.text.trimStart().startsWith('<')) {
    const run = readJunit(one);
    if (run === null)
      return { ...none, gaps: [`${one.name}: the XML has no \`testcase\` element; use the JUnit XML format`] };
    return {
      ...none,
      runs: [run],
      gaps: run.isCut ? [`${one.name} is truncated: its last tests are missing`] : [],
    };
  }
  const commits = readCommits(one.text);
  if (commits) return { ...none, commits };
  const runs = readWorkflowRuns(parseJsonOrUndefined(one.text), one.name);
  if (runs) return { ...none, runs };
  const log = readLog(one);
  return log
    ? { ...none, runs: [log] }
    : { ...none, gaps: [`${one.name}: not JUnit XML or a recognized test log format`] };
}

const KIND_ORDER: readonly Kind[] = ['broken', 'once', 'flaky'];
const rank = ({ course }: FailureGroup): number => KIND_ORDER.indexOf(course.kind);

/** Groups tests that started failing in the same run with the same message, since they likely share a cause. */
function groupFailures(histories: ReadonlyMap<string, readonly ResultWithRun[]>): FailureGroup[] {
  const groups = new Map<string, FailureGroup>();
  for (const [test, told] of histories) {
    const course = classifyTestHistory(told);
    if (course.kind === 'passing') continue;
    const [first] = course.failed;
    const key = `${course.kind} ${first?.run.name} ${first?.says.replaceAll(/\d+/g, '#') || test}`;
    groups.set(key, { course, ...groups.get(key), tests: [...(groups.get(key)?.tests ?? []), test] });
  }
  return [...groups.values()];
}

function buildSummary(groups: readonly FailureGroup[]): string {
  const count = (kind: Kind) =>
    groups.filter(({ course }) => course.kind === kind).reduce((sum, { tests }) => sum + tests.length, 0);
  const [broken, once, flaky] = [count('broken'), count('once'), count('flaky')];
  return [
    ...(broken > 0
      ? [`${formatCountWithNoun(broken, 'test')} ${broken === 1 ? 'fails' : 'fail'} consistently in the latest runs`]
      : []),
    ...(once > 0 ? [`${formatCountWithNoun(once, 'test')} failed once, in the last run`] : []),
    ...(flaky > 0 ? [`${formatCountWithNoun(flaky, 'test')} ${flaky === 1 ? 'is' : 'are'} flaky`] : []),
  ].join(', ');
}

const describeNoFailures = (tests: number, reports: number): string =>
  reports === 0
    ? 'no test report could be read'
    : `${formatCountWithNoun(tests, 'test')} in ${formatCountWithNoun(reports, 'report')}`;
