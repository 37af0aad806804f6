import * as z from 'zod';
import { toOneLine } from '../../domain/text/plain-text.js';
import { formatSeriesName } from '../../domain/text/series-name.js';
import type { Point, Series } from './series.js';

/** The response of `/api/v1/query_range`, as saved by `promtool` or `curl`. */
const RangeQueryResponse = z.object({
  status: z.literal('success'),
  data: z.object({
    resultType: z.literal('matrix'),
    result: z.array(
      z.object({
        metric: z.record(z.string(), z.string()),
        values: z.array(z.tuple([z.number(), z.string()])),
      }),
    ),
  }),
});

const MAX_NAME_LENGTH = 160;

/** Matches counters by the Prometheus naming convention. Counters reset to 0 when a process restarts. */
const COUNTER = /_(?:total|count|sum|bucket)$/;

/**
 * Extracts the series from a Prometheus response.
 *
 * @param called - Name to use instead of the metric name.
 * @returns `null` if the JSON is not a Prometheus response.
 */
export function parsePrometheusSeries(json: unknown, called?: string): readonly Series[] | null {
  const read = RangeQueryResponse.safeParse(json);
  if (!read.success) return null;
  return read.data.data.result.map(({ metric, values }) => {
    const points = values
      .map(([at, value]) => ({ at: at * 1000, value: Number(value) }))
      .filter(({ value }) => Number.isFinite(value));
    const isCounter = COUNTER.test(metric.__name__ ?? '');
    const name = toOneLine(
      formatSeriesName(called === undefined ? metric : { ...metric, __name__: called }, 'value'),
      MAX_NAME_LENGTH,
    );
    return { name, points: isCounter ? toIncreases(points) : points, kind: isCounter ? 'sum' : 'level' };
  });
}

const toIncreases = (points: readonly Point[]): Point[] =>
  points.slice(1).map(({ at, value }, index) => {
    const before = points[index]?.value ?? 0;
    return { at, value: value >= before ? value - before : value };
  });
