import { formatCountWithNoun } from '../../domain/render/format-values.js';
import { parseJsonOrUndefined } from '../../domain/text/json.js';
import { type Analysis, CANNOT_TELL, inconclusive } from '../conclude.js';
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

export function examineRuns(inputFiles: readonly InputFile[]): Analysis {
  const read = inputFiles.map(parseInput);
  const runs = read.flatMap((one) => one.runs ?? []);
  const commits = read.flatMap((one) => one.commits ?? []);
  const { histories, notes, ...ordered } = buildTestHistories(runs, commits);
  const gaps = [...read.flatMap(({ gap }) => gap ?? []), ...runs.flatMap((run) => run.gaps), ...ordered.gaps];
  if (runs.length === 0) return inconclusive('no test report could be read', { gaps });
  const groups = groupFailures(histories).sort((a, b) => rank(a) - rank(b) || b.tests.length - a.tests.length);
  const worst = groups[0]?.course.kind;
  const tests = runs.reduce((max, run) => Math.max(max, run.passedInSummary ?? 0), histories.size);
  if (tests === 0 && gaps.length === 0) return inconclusive('no tests ran, according to the reports', { gaps });
  return {
    verdict: worst === 'once' ? CANNOT_TELL : (worst ?? 'healthy'),
    status: worst ? 'attention' : 'clear',
    reason:
      buildSummary(groups) || `${formatCountWithNoun(tests, 'test')} in ${formatCountWithNoun(runs.length, 'report')}`,
    checked: tests,
    findings: groups.map((group) => buildGroupFinding(group, commits)),
    plan: groups.map((group) => recommendNextStep(group, commits)),
    gaps,
    notes,
  };
}

interface ParsedInput {
  readonly runs?: readonly TestRun[];
  readonly commits?: readonly Commit[];
  readonly gap?: string;
}

function parseInput(file: InputFile): ParsedInput {
  if (file.text.trimStart().startsWith('<')) {
    const run = readJunit(file);
    return run
      ? { runs: [run] }
      : { gap: `${file.name}: the XML has no \`testcase\` element; use the JUnit XML format` };
  }
  const commits = readCommits(file.text);
  if (commits) return { commits };
  const runs = readWorkflowRuns(parseJsonOrUndefined(file.text), file.name);
  if (runs) return { runs };
  const log = readLog(file);
  return log ? { runs: [log] } : { gap: `${file.name}: not JUnit XML or a recognized test log format` };
}

const KIND_ORDER: readonly Kind[] = ['broken', 'once', 'flaky'];
const rank = ({ course }: FailureGroup): number => KIND_ORDER.indexOf(course.kind);

/** Groups tests that started failing in the same run with the same message, since they likely share a cause. */
function groupFailures(histories: ReadonlyMap<string, readonly ResultWithRun[]>): FailureGroup[] {
  const groups = new Map<string, FailureGroup & { tests: string[] }>();
  for (const [test, history] of histories) {
    const course = classifyTestHistory(history);
    if (course.kind === 'passing') continue;
    const [first] = course.failed;
    const key = `${course.kind} ${first?.run.name} ${first?.says.replaceAll(/\d+/g, '#') || test}`;
    const group = groups.get(key) ?? { course, tests: [] };
    group.tests.push(test);
    groups.set(key, group);
  }
  return [...groups.values()];
}

function buildSummary(groups: readonly FailureGroup[]): string {
  const ofTests = groups.filter(({ course }) => !course.failed.at(-1)?.isCompileError);
  const count = (kind: Kind) =>
    ofTests.filter(({ course }) => course.kind === kind).reduce((sum, { tests }) => sum + tests.length, 0);
  const [broken, once, flaky] = [count('broken'), count('once'), count('flaky')];
  return [
    ...(ofTests.length < groups.length ? ['the code does not compile or fails a static check'] : []),
    ...(broken > 0
      ? [`${formatCountWithNoun(broken, 'test')} ${broken === 1 ? 'fails' : 'fail'} consistently in the latest runs`]
      : []),
    ...(once > 0 ? [`${formatCountWithNoun(once, 'test')} failed once, in the last run`] : []),
    ...(flaky > 0 ? [`${formatCountWithNoun(flaky, 'test')} ${flaky === 1 ? 'is' : 'are'} flaky`] : []),
  ].join(', ');
}
