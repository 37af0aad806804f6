import type { Objective } from '../../domain/agents/objective.js';
import { median } from '../../util/median.js';
import type { Series } from '../series/series.js';
import type { Deploy } from './deploy.js';

/** The verdict on a deploy, based on one series. */
export interface SeriesVerdict {
  readonly series: string;
  readonly says: 'worse' | 'well' | 'unknown';
  readonly because: string;
  /** Link to view the series. Omitted if the series came from an input file. */
  readonly seenAt?: string;
}

/** Maximum length of the comparison window. The windows before and after the deploy have the same length. */
const MAX_WINDOW_MS = 60 * 60_000;
/** Minimum number of data points on each side of the deploy. */
const MIN_POINTS = 8;
/**
 * Z-score at which a change counts as statistically significant. Chance alone reaches it about once in 700 comparisons.
 */
const Z_THRESHOLD = 3;
/**
 * Minimum relative change in the median. Smaller changes do not affect users, even if they are statistically
 * significant.
 */
const MIN_RELATIVE_CHANGE = 0.1;

/** Name patterns that show which direction is worse, for series that have no objective. */
const HIGHER_IS_WORSE =
  /err|fail|5xx|latency|duration|seconds|delay|lag|restart|crash|timeout|queue|saturation|retr(?:y|ies)/i;
const LOWER_IS_WORSE = /success|avail|uptime|throughput|ready|healthy|hit/i;

/** Compares a series before and after a deploy. */
export function evaluateSeries({ name, points }: Series, { at, objectives }: Deploy): SeriesVerdict {
  const buildVerdict = (outcome: SeriesVerdict['says'], because: string): SeriesVerdict => ({
    series: name,
    says: outcome,
    because,
  });
  const after = points.filter((point) => point.at > at && point.at <= at + MAX_WINDOW_MS);
  const length = Math.max((after.at(-1)?.at ?? at) - at, 0);
  const before = points.filter((point) => point.at <= at && point.at >= at - length);
  if (before.length < MIN_POINTS || after.length < MIN_POINTS)
    return buildVerdict(
      'unknown',
      `${before.length} values before the deploy and ${after.length} after; at least ${MIN_POINTS} of each are needed`,
    );
  const values = (samples: typeof points) => samples.map(({ value }) => value);
  const shift = computeShift(values(before), values(after));
  const objective = objectives.find(({ series }) => name.toLowerCase().includes(series.toLowerCase()));
  if (objective) return buildVerdict(...evaluateObjective(objective, shift));
  const bad = HIGHER_IS_WORSE.test(name) ? 1 : LOWER_IS_WORSE.test(name) ? -1 : 0;
  if (!isSignificant(shift)) return buildVerdict('well', `no clear change: ${describeShift(shift)}`);
  if (bad === 0)
    return buildVerdict('unknown', `${describeShift(shift)}; define an objective to say if higher or lower is worse`);
  if (bad * shift.z < 0) return buildVerdict('well', `better: ${describeShift(shift)}`);
  return hasRegressedBeforeDeploy(values(before), bad)
    ? buildVerdict('unknown', `${describeShift(shift)}, but the metric was already getting worse before the deploy`)
    : buildVerdict('worse', `${describeShift(shift)}, a statistically significant change`);
}

const isSignificant = ({ before, after, z }: Shift, sure = Z_THRESHOLD): boolean =>
  Math.abs(z) >= sure && Math.abs(after - before) > MIN_RELATIVE_CHANGE * Math.abs(before);

/**
 * Checks whether the regression began before the deploy, by running the rank-sum test on the two halves of the window
 * before the deploy.
 */
function hasRegressedBeforeDeploy(before: readonly number[], bad: number): boolean {
  const half = Math.floor(before.length / 2);
  const shift = computeShift(before.slice(0, half), before.slice(half));
  // Half as many samples give a smaller z-score, so the threshold is lowered.
  return isSignificant(shift, Z_THRESHOLD / Math.SQRT2) && bad * shift.z > 0;
}

function evaluateObjective(objective: Objective, shift: Shift): [SeriesVerdict['says'], string] {
  const { below = Infinity, above = -Infinity } = objective;
  const isWithinBounds = (value: number) => value < below && value > above;
  const bound = Number.isFinite(below) ? `below ${below}` : `above ${above}`;
  if (isWithinBounds(shift.after)) return ['well', `${describeShift(shift)}; the objective is ${bound}`];
  if (!isWithinBounds(shift.before))
    return ['unknown', `${describeShift(shift)}; the objective is ${bound}, and was already missed before the deploy`];
  return ['worse', `${describeShift(shift)}; the objective is ${bound}`];
}

const describeShift = ({ before, after }: Shift): string =>
  `${formatValue(before)} before, ${formatValue(after)} after`;

const formatValue = (value: number): string => `${Number(value.toPrecision(3))}`;

/** The difference between the values before and after a point in time. */
interface Shift {
  readonly before: number;
  readonly after: number;
  /** Z-score of the rank-sum test. Positive if the later values are higher. */
  readonly z: number;
}

/** Runs the Wilcoxon rank-sum test, which assumes no particular distribution. Ties count as half. */
function computeShift(before: readonly number[], after: readonly number[]): Shift {
  const wins = after.reduce((sum, value) => sum + countWins(value, before), 0);
  const pairs = before.length * after.length;
  const spread = Math.sqrt((pairs * (before.length + after.length + 1)) / 12);
  return { before: median(before), after: median(after), z: spread === 0 ? 0 : (wins - pairs / 2) / spread };
}

const countWins = (value: number, others: readonly number[]): number =>
  others.reduce((sum, other) => sum + (value > other ? 1 : value === other ? 0.5 : 0), 0);
