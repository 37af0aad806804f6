import { posix } from 'node:path';
import { type Finding, truncateLines } from '../../domain/agents/agent-report.js';
import type { Objective } from '../../domain/agents/objective.js';
import { BAD_DEPLOY } from '../../domain/diagnosis/cause.js';
import { parseJsonOrUndefined } from '../../domain/text/json.js';
import { toOneLine } from '../../domain/text/plain-text.js';
import { type Analysis, inconclusive } from '../conclude.js';
import type { InputFile } from '../input-file.js';
import { parsePrometheusSeries } from '../series/prometheus.js';
import { max, min, type ParsedSeries, type Series } from '../series/series.js';
import { parseTable } from '../series/table.js';
import { readTableSeries } from '../series/table-series.js';
import { describeUnknownFormat } from '../unknown-format.js';
import { byOutcome } from './comparison.js';
import { type Deploy, getDeployValidationError, parseJsonOrYaml, readDeploy, readObjectives } from './deploy.js';
import { evaluateSeries, type SeriesVerdict } from './evaluate-series.js';
import { type ParsedMeasurement, parseMeasurement } from './measured.js';

export function examineDeploy(inputFiles: readonly InputFile[]): Analysis {
  const read = inputFiles.map((file) => ({ name: file.name, ...parseInput(file) }));
  const gaps = read.flatMap(({ name, gaps = [] }) => gaps.map((gap) => `${name}: ${gap}`));
  const notes = read.flatMap(({ name, notes = [] }) => notes.map((note) => `${name}: ${note}`));
  const deploys = read.flatMap((one) => one.deploy ?? []);
  const deploy = deploys.find(({ hasFailed }) => hasFailed) ?? deploys[0];
  if (!deploy) return inconclusive('no input file gives the time of the deploy', { gaps, notes });
  if (deploys.some(({ revision }) => !revision.startsWith(deploy.revision) && !deploy.revision.startsWith(revision)))
    return inconclusive('the input describes several deploys: pass one at a time', { gaps, notes });
  const measured = read.flatMap((one) => one.measured ?? []);
  const objectives = [...deploys, ...read].flatMap((one) => one.objectives ?? []);
  const unmeasured = objectives.filter(({ series }) => !measured.some(({ objective }) => objective.series === series));
  const fromFiles = evaluateFiles(read, unmeasured, deploy);
  const seriesVerdicts = [...fromFiles.verdicts, ...measured.flatMap((one) => evaluateMeasurement(one, deploy))];
  const verdict = decideVerdict(deploy, seriesVerdicts);
  const isCertain =
    deploy.hasFailed || seriesVerdicts.some(({ says, needsReview }) => says === 'worse' && !needsReview);
  return {
    verdict,
    status: verdict === 'keep' ? 'clear' : 'attention',
    reason: buildSummary(deploy, seriesVerdicts),
    checked: seriesVerdicts.length,
    findings: [...seriesVerdicts].sort(byOutcome).map(buildFinding),
    plan: buildPlan(verdict, deploy),
    gaps: [...fromFiles.gaps, ...gaps],
    notes,
    ...(verdict === 'roll back' &&
      isCertain && {
        remedy: { step: 0, cause: { class: BAD_DEPLOY, target: shortRevision(deploy.revision) } },
      }),
  };
}

/**
 * Evaluates the series in the input files. An objective applies to each series whose name contains the objective's
 * `series` field. If no series name matches, that field is matched against the file names instead.
 */
function evaluateFiles(
  files: readonly { readonly name: string; readonly series?: readonly Series[] }[],
  objectives: readonly Objective[],
  { at }: Deploy,
): { readonly verdicts: readonly SeriesVerdict[]; readonly gaps: readonly string[] } {
  const all = files.flatMap(({ name, series = [] }) =>
    series.map((one) => ({ file: name, series: one, objectives: [] as Objective[] })),
  );
  const gaps: string[] = [];
  for (const objective of objectives) {
    const isNamedLike = (name: string) => simplifyName(name).includes(simplifyName(objective.series));
    const byName = all.filter(({ series }) => isNamedLike(series.name));
    const matches = byName.length > 0 ? byName : all.filter(({ file }) => isNamedLike(getFileStem(file)));
    for (const match of matches) match.objectives.push(objective);
    if (matches.length === 0) gaps.push(`there is no data for the objective \`${toOneLine(objective.series, 80)}\``);
  }
  const until = max(all.map(({ series }) => series.until));
  return { verdicts: all.map((one) => evaluateSeries(one.series, { at, until, objectives: one.objectives })), gaps };
}

const simplifyName = (name: string): string => name.toLowerCase().replaceAll(/[\s_-]+/g, '_');

const getFileStem = (name: string): string => posix.parse(name).name;

/** Checks the queried metrics against their objective. Missing data counts as unknown, not healthy. */
function evaluateMeasurement(
  { objective, series, gap, seenAt }: ParsedMeasurement,
  { at }: Deploy,
): readonly SeriesVerdict[] {
  // The query covers equal periods before and after the deploy.
  const until = 2 * at - min(series.map(({ points }) => points[0]?.at ?? at));
  const verdicts: readonly SeriesVerdict[] = [
    ...series.map((one) => evaluateSeries(one, { at, until, objectives: [objective] })),
    ...(gap === undefined ? [] : [{ series: objective.series, says: 'unknown', because: gap } as const]),
  ];
  return verdicts.map((one) => ({ ...one, ...(seenAt && { seenAt }) }));
}

interface ParsedInput extends Partial<ParsedSeries> {
  readonly deploy?: Deploy;
  readonly objectives?: readonly Objective[];
  readonly measured?: ParsedMeasurement;
}

function parseInput(file: InputFile): ParsedInput {
  const json = parseJsonOrUndefined(file.text);
  const written = parseJsonOrYaml(file, json);
  const wrong = getDeployValidationError(written);
  const gaps = wrong ? [wrong] : [];
  const deploy = readDeploy(written);
  if (deploy) return { deploy, gaps };
  if (wrong) return { gaps };
  const objectives = readObjectives(written);
  if (objectives) return { objectives };
  const measured = parseMeasurement(json);
  if (measured) return { measured };
  const fallback = getFileStem(file.name);
  const table = json === undefined ? parseTable(file.text) : null;
  const read = table ? readTableSeries(table, fallback) : parsePrometheusSeries(json, { fallback });
  return (
    read ?? {
      gaps: [
        describeUnknownFormat(
          file.text,
          'a deploy description, a list of metric thresholds (`objectives`), a Prometheus range query result or a table with timestamps',
        ),
      ],
    }
  );
}

function decideVerdict(
  { hasFailed }: Deploy,
  seriesVerdicts: readonly SeriesVerdict[],
): 'roll back' | 'keep' | 'cannot tell' {
  if (hasFailed || seriesVerdicts.some(({ says }) => says === 'worse')) return 'roll back';
  return seriesVerdicts.length > 0 && seriesVerdicts.every(({ says }) => says === 'well') ? 'keep' : 'cannot tell';
}

const MAX_NAMES = 6;

function buildSummary({ revision, hasFailed }: Deploy, seriesVerdicts: readonly SeriesVerdict[]): string {
  if (hasFailed) return `the deploy of ${revision} itself failed`;
  if (seriesVerdicts.length === 0) return `there are no metrics from around the deploy of ${revision}`;
  const names = (outcome: SeriesVerdict['says']) =>
    seriesVerdicts.filter((one) => one.says === outcome).map(({ series }) => series);
  const [worse, unknown] = [names('worse'), names('unknown')];
  if (worse.length > 0)
    return `${truncateLines(worse, MAX_NAMES).join(', ')} ${worse.length === 1 ? 'is' : 'are'} worse since ${revision}`;
  if (unknown.length > 0)
    return `${truncateLines(unknown, MAX_NAMES).join(', ')} ${unknown.length === 1 ? 'does' : 'do'} not show whether ${revision} caused a regression`;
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
  if (verdict === 'cannot tell')
    return ['collect metrics for longer or set thresholds under `objectives`, then run the check again'];
  return [
    `redeploy ${previous ?? `the revision that ran before ${revision}`}`,
    `find out what ${revision} changed before deploying it again`,
  ];
}
