import type { AgentReport, Finding } from '../../domain/agents/agent-report.js';
import type { Objective } from '../../domain/agents/objective.js';
import { BAD_DEPLOY } from '../../domain/diagnosis/cause.js';
import { parseJsonOrUndefined } from '../../domain/text/json.js';
import type { InputFile } from '../input-file.js';
import { parsePrometheusSeries } from '../series/prometheus.js';
import type { Series } from '../series/series.js';
import { parseSeriesTable } from '../series/table.js';
import { type Deploy, getDeployValidationError, parseJsonOrYaml, readDeploy, readObjectives } from './deploy.js';
import { evaluateSeries, type SeriesVerdict } from './evaluate-series.js';
import { type ParsedMeasurement, parseMeasurement } from './measured.js';

/** Decides whether to keep or roll back a deploy, based on metrics from before and after it. */
export function examineDeploy(inputFiles: readonly InputFile[]): AgentReport {
  const { deploy, objectives, series, measured, gaps } = readAll(inputFiles);
  if (!deploy) return inconclusiveReport('no input file gives the time of the deploy', gaps);
  const seriesVerdicts = [
    ...series.map((one) => evaluateSeries(one, { ...deploy, objectives: [...deploy.objectives, ...objectives] })),
    ...measured.flatMap((one) => evaluateMeasurement(one, deploy)),
  ];
  const verdict = decideVerdict(deploy, seriesVerdicts);
  return {
    verdict,
    gaps,
    summary: `${verdict}: ${buildSummary(deploy, seriesVerdicts)}`,
    needs: verdict === 'keep' ? 'nobody' : 'person',
    findings: [...seriesVerdicts]
      .sort((a, b) => VERDICT_ORDER.indexOf(a.says) - VERDICT_ORDER.indexOf(b.says))
      .map(buildFinding),
    plan: buildPlan(verdict, deploy),
    ...(verdict === 'roll back' && {
      remedy: { step: 0, cause: { class: BAD_DEPLOY, target: shortRevision(deploy.revision) } },
    }),
  };
}

/** Evaluates a measured objective. An objective that could not be measured counts as unknown, not healthy. */
function evaluateMeasurement(
  { objective, series, gap, seenAt }: ParsedMeasurement,
  deploy: Deploy,
): readonly SeriesVerdict[] {
  const objectiveVerdicts: readonly SeriesVerdict[] =
    gap === undefined
      ? series.map((one) => evaluateSeries(one, { ...deploy, objectives: [objective] }))
      : [{ series: objective.series, says: 'unknown', because: gap }];
  return objectiveVerdicts.map((one) => ({ ...one, ...(seenAt && { seenAt }) }));
}

const VERDICT_ORDER: readonly SeriesVerdict['says'][] = ['worse', 'unknown', 'well'];

interface ParsedInputs {
  readonly deploy: Deploy | null;
  readonly objectives: readonly Objective[];
  readonly series: readonly Series[];
  readonly measured: readonly ParsedMeasurement[];
  readonly gaps: readonly string[];
}

function readAll(inputFiles: readonly InputFile[]): ParsedInputs {
  const read = inputFiles.map(parseInput);
  return {
    deploy: read.find(({ deploy }) => deploy)?.deploy ?? null,
    objectives: read.flatMap(({ objectives }) => objectives),
    series: read.flatMap(({ series }) => series),
    measured: read.flatMap(({ measured }) => measured),
    gaps: read.flatMap(({ gaps }) => gaps),
  };
}

function parseInput(one: InputFile): ParsedInputs {
  const nothing: ParsedInputs = { deploy: null, objectives: [], series: [], measured: [], gaps: [] };
  const json = parseJsonOrUndefined(one.text);
  const written = parseJsonOrYaml(one, json);
  const deploy = readDeploy(written);
  if (deploy) return { ...nothing, deploy };
  const wrong = getDeployValidationError(written);
  if (wrong) return { ...nothing, gaps: [`${one.name}: ${wrong}`] };
  const objectives = readObjectives(written);
  if (objectives) return { ...nothing, objectives };
  const measured = parseMeasurement(json);
  if (measured) return { ...nothing, measured: [measured] };
  const series = parsePrometheusSeries(json);
  if (series) return { ...nothing, series };
  const table = parseSeriesTable(one.text);
  if (table && 'series' in table) return { ...nothing, series: table.series };
  const why =
    table?.gap ??
    'not a deploy description, a list of objectives, a Prometheus range query result or a table with timestamps';
  return { ...nothing, gaps: [`${one.name}: ${why}`] };
}

const inconclusiveReport = (why: string, gaps: readonly string[]): AgentReport => ({
  verdict: 'cannot tell',
  needs: 'person',
  summary: `cannot tell: ${why}`,
  findings: [],
  plan: [],
  gaps,
});

function decideVerdict(
  { hasFailed }: Deploy,
  seriesVerdicts: readonly SeriesVerdict[],
): 'roll back' | 'keep' | 'cannot tell' {
  if (hasFailed || seriesVerdicts.some(({ says }) => says === 'worse')) return 'roll back';
  return seriesVerdicts.length > 0 && seriesVerdicts.every(({ says }) => says === 'well') ? 'keep' : 'cannot tell';
}

function buildSummary({ revision, hasFailed }: Deploy, seriesVerdicts: readonly SeriesVerdict[]): string {
  if (hasFailed) return `the deploy of ${revision} itself failed`;
  if (seriesVerdicts.length === 0) return `there are no metrics from around the deploy of ${revision}`;
  const names = (outcome: SeriesVerdict['says']) =>
    seriesVerdicts.filter((one) => one.says === outcome).map(({ series }) => series);
  const [worse, unknown] = [names('worse'), names('unknown')];
  if (worse.length > 0) return `${worse.join(', ')} ${worse.length === 1 ? 'is' : 'are'} worse since ${revision}`;
  if (unknown.length > 0)
    return `${unknown.join(', ')} ${unknown.length === 1 ? 'does' : 'do'} not show whether ${revision} caused a regression`;
  return `${revision} caused no regression in ${seriesVerdicts.length === 1 ? seriesVerdicts[0]?.series : `any of ${seriesVerdicts.length} series`}`;
}

/** Abbreviates a commit hash to 12 characters, the form in which services report their revision. */
const shortRevision = (revision: string): string =>
  /^[0-9a-f]{12,}$/.test(revision) ? revision.slice(0, 12) : revision;

const FINDING_KINDS = { worse: 'worse', unknown: 'unclear', well: 'well' } as const;

const buildFinding = ({ series, says, because, seenAt }: SeriesVerdict): Finding => ({
  kind: FINDING_KINDS[says],
  about: series,
  because: [because, ...(seenAt ? [`see ${seenAt}`] : [])],
});

function buildPlan(verdict: ReturnType<typeof decideVerdict>, { previous, revision }: Deploy): string[] {
  if (verdict === 'keep') return [];
  if (verdict === 'cannot tell') return ['measure for longer or define objectives, then run the check again'];
  return [
    `redeploy ${previous ?? `the revision that ran before ${revision}`}`,
    `find out what ${revision} changed before deploying it again`,
  ];
}
