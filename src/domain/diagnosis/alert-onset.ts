import type { AlertGraph } from './evidence.js';

export interface Point {
  /** In epoch ms. */
  readonly at: number;
  readonly value: number;
}

/** `moved` is the last steady point. `appeared` is the first point of a series that had no value before it. */
export interface Onset extends Point {
  readonly kind: 'moved' | 'appeared';
}

const COMPARISONS: Readonly<Record<string, (value: number, limit: number) => boolean>> = {
  '>': (value, limit) => value > limit,
  '>=': (value, limit) => value >= limit,
  '<': (value, limit) => value < limit,
  '<=': (value, limit) => value <= limit,
  '==': (value, limit) => value === limit,
  '!=': (value, limit) => value !== limit,
};

/** A smaller bend, as a share of the whole move, is taken for noise on a steady slope. */
const MIN_BEND = 0.1;

/** Lists the values that were observed, each with whether it is past the alert's threshold. */
export function listPoints({ values, threshold, fromMs, stepMs }: AlertGraph): (Point & { isPast: boolean })[] {
  const compare = COMPARISONS[threshold?.operator ?? ''];
  const lastLimit = threshold?.values.findLast((limit) => limit !== null);
  return values.flatMap((value, index) => {
    if (value === null) return [];
    const limit = threshold?.values[index] ?? lastLimit;
    return { at: fromMs + index * stepMs, value, isPast: !compare || limit === undefined || compare(value, limit) };
  });
}

/**
 * Finds where the value set off towards its latest crossing of the threshold.
 *
 * @returns `null` if the graph does not show it, as for a value that was rising from the start.
 */
export function findOnset(graph: AlertGraph): Onset | null {
  const points = listPoints(graph);
  const findLast = (isPast: boolean, before: number) =>
    points.findLastIndex((point, index) => index < before && point.isPast === isPast);
  const crossing = findLast(false, findLast(true, points.length)) + 1;
  const end = points[crossing];
  if (!end?.isPast) return null;
  if (crossing === 0) return end.at > graph.fromMs ? { kind: 'appeared', at: end.at, value: end.value } : null;
  return findBend(points.slice(findLast(true, crossing) + 1, crossing), end);
}

/** The bend is the point that lags furthest behind a straight line from the first point to `end`. */
function findBend(points: readonly Point[], end: Point): Onset | null {
  const [start = end] = points;
  const getLag = ({ at, value }: Point) =>
    (at - start.at) / (end.at - start.at) - (value - start.value) / (end.value - start.value);
  const bend = points.reduce((best, point) => (getLag(point) > getLag(best) ? point : best), start);
  return getLag(bend) >= MIN_BEND ? { kind: 'moved', at: bend.at, value: bend.value } : null;
}
