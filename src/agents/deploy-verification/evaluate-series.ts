import type { Objective } from '../../domain/agents/objective.js';
import { median } from '../../util/statistics.js';
import { max, type Series, sum } from '../series/series.js';
import { assessChange } from './assess-change.js';
import { assessObjective } from './assess-objective.js';
import { type Assessment, byOutcome, type Comparison } from './comparison.js';
import { inferBadDirection } from './direction.js';

export interface SeriesVerdict extends Assessment {
  readonly series: string;
  /** Link to view the series. Omitted if the series came from an input file. */
  readonly seenAt?: string;
}

export interface Evaluation {
  /** Time of the deploy, in epoch milliseconds. */
  readonly at: number;
  /** Time up to which the series should have values, in epoch milliseconds. */
  readonly until: number;
  readonly objectives: readonly Objective[];
}

/** Maximum length of the comparison window. The windows before and after the deploy have the same length. */
const MAX_WINDOW_MS = 60 * 60_000;
/** Minimum number of data points on each side of the deploy. */
const MIN_POINTS = 8;
/** Gaps up to this length are tolerated, because the last scrape may precede the end of the period. */
const MIN_SILENCE_MS = 2 * 60_000;

export const evaluateSeries = (series: Series, evaluation: Evaluation): SeriesVerdict => {
  const { says, because, needsReview } = assessSeries(series, evaluation);
  return { series: series.name, says, because, needsReview: needsReview || mayBeQuietCounter(series) };
};

/** A series that is named like a counter and never decreases may be a counter that rarely increases. */
const mayBeQuietCounter = ({ name, kind, points }: Series): boolean =>
  kind === 'level' &&
  /^[\w:]+_(?:count|sum|bucket)(?:\{|$)/.test(name) &&
  points.every(({ value }, at) => value >= (points[at - 1]?.value ?? value));

function assessSeries(series: Series, evaluation: Evaluation): Assessment {
  const { at, objectives } = evaluation;
  const comparison = compare(series, at, MAX_WINDOW_MS);
  const { before, after } = comparison;
  const hint = /\b(?:pod|instance|container)\w*="/.test(series.name)
    ? '; if the deploy replaces instances, aggregate over them in the query'
    : '';
  if (before.length < MIN_POINTS || after.length < MIN_POINTS)
    return {
      says: 'unknown',
      because: `${before.length} values before the deploy and ${after.length} after; at least ${MIN_POINTS} of each are needed${hint}`,
    };
  const assessment = assessComparison(comparison, objectives);
  if (assessment.says !== 'well') return assessment;
  const silence = describeSilence(series, evaluation) ?? describeZeroLatency(comparison) ?? describeOutage(comparison);
  if (silence) return { says: 'unknown', because: silence };
  const later =
    series.until > at + MAX_WINDOW_MS ? assessComparison(compare(series, at, Infinity), objectives) : assessment;
  return later.says === 'worse'
    ? { says: 'unknown', because: `${later.because}; this began more than an hour after the deploy` }
    : assessment;
}

function compare({ points, ...series }: Series, at: number, windowMs: number): Comparison {
  const after = points.filter((point) => point.at > at && point.at <= at + windowMs);
  const length = (after.at(-1)?.at ?? at) - at;
  const before = points.filter((point) => point.at <= at && point.at >= at - length);
  return { ...series, before: before.map(({ value }) => value), after: after.map(({ value }) => value) };
}

function assessComparison(comparison: Comparison, objectives: readonly Objective[]): Assessment {
  const [judgement] = objectives.map((objective) => assessObjective(comparison, objective)).sort(byOutcome);
  if (!judgement) return assessChange(comparison);
  // For a counter, an objective limits the increase per sample interval. The objective's author may have meant the
  // total increase since the deploy, so check the total too.
  const isTotalAbove =
    comparison.kind === 'sum' && objectives.some(({ below = Infinity }) => sum(comparison.after) >= below);
  const change = judgement.says === 'well' && isTotalAbove ? assessChange(comparison) : null;
  return change?.says === 'worse'
    ? {
        says: 'unknown',
        because: `${change.because}; the count per interval meets the objective, but the post-deploy total does not`,
      }
    : judgement;
}

/** Ignores the last value before the deploy, because it may have been measured during the deploy. */
const describeZeroLatency = ({ name, before, after }: Comparison): string | null =>
  /latency|duration/i.test(name) && after.at(-1) === 0 && before.slice(0, -1).every((value) => value > 0)
    ? 'the latest value is 0, which usually means that there are no requests'
    : null;

/** A service that was down both before and after the deploy shows no regression, but does not work. */
const describeOutage = ({ name, after }: Comparison): string | null =>
  inferBadDirection(name) === -1 && after.every((value) => value === 0)
    ? 'every value after the deploy is 0, although higher values are better for this metric'
    : null;

/** A gap after the deploy matters, because a service that is down often reports nothing at all. */
function describeSilence({ points }: Series, { at, until }: Evaluation): string | null {
  const end = Math.min(until, at + MAX_WINDOW_MS);
  const times = [...points.map((point) => point.at).filter((time) => time >= at - MAX_WINDOW_MS && time < end), end];
  const pauses = times.slice(1).map((to, index) => ({ to, ms: to - (times[index] ?? to) }));
  const usual = pauses.filter(({ to }) => to <= at).map(({ ms }) => ms);
  const allowedMs = Math.max(MIN_SILENCE_MS, 3 * median(usual), 2 * max(usual));
  const silence = pauses.find(({ to, ms }) => to > at && ms > allowedMs);
  if (!silence) return null;
  const [from, to] = [silence.to - silence.ms, silence.to].map((time) => new Date(time).toISOString().slice(11, 16));
  return `there are no values from ${from} to ${to} UTC, after the deploy`;
}
