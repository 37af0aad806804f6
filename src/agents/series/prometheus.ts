import * as z from 'zod';
import { toOneLine } from '../../domain/text/plain-text.js';
import { formatSeriesName } from '../../domain/text/series-name.js';
import { buildSeries, type ParsedSeries } from './series.js';

const Matrix = z.array(
  z.object({
    metric: z.record(z.string(), z.string()),
    values: z.array(z.tuple([z.number(), z.union([z.string(), z.number()])])),
  }),
);

const Response = z.union([
  z.object({
    status: z.literal('success'),
    data: z.object({ resultType: z.string(), result: z.unknown() }),
    warnings: z.array(z.string()).nullish(),
    // VictoriaMetrics sets this if a storage node did not respond.
    isPartial: z.boolean().optional(),
  }),
  z.object({ status: z.literal('error'), error: z.string() }),
]);

const MAX_NAME_LENGTH = 160;
const SPECIAL_VALUES: ReadonlyMap<unknown, number> = new Map([
  ['+Inf', Infinity],
  ['Inf', Infinity],
  ['-Inf', -Infinity],
  ['NaN', Number.NaN],
]);

/** How to name the series. Most PromQL functions drop the metric name. */
interface Naming {
  /** Name to use instead of the metric name. */
  readonly name?: string;
  /** Name to use if there is no metric name. */
  readonly fallback?: string;
}

/** Reads the result of a range query, as saved by `curl` or `promtool query range -o json`. */
export function parsePrometheusSeries(json: unknown, naming: Naming = {}): ParsedSeries | null {
  const { data: response } = Response.safeParse(json);
  if (response?.status === 'error')
    return { series: [], gaps: [`the query failed: ${toOneLine(response.error, 200)}`] };
  const { data: matrix } = Matrix.safeParse(response ? response.data.result : json);
  if (!response) return matrix?.length ? parseMatrix(matrix, naming) : null;
  if (!matrix) return { series: [], gaps: ['the response has no time series: use `/api/v1/query_range`'] };
  const { series, gaps } = parseMatrix(matrix, naming);
  const warnings = response.isPartial ? ['the response is partial'] : (response.warnings ?? []);
  return { series, gaps: [...gaps, ...warnings.map((warning) => `Prometheus warned: ${toOneLine(warning, 200)}`)] };
}

function parseMatrix(matrix: z.infer<typeof Matrix>, { name, fallback }: Naming): ParsedSeries {
  const gaps = matrix.length === 0 ? ['the query returned no data'] : [];
  const series = matrix.map(({ metric, values }) => {
    const samples = values.map(([at, written]) => {
      const value = SPECIAL_VALUES.get(written) ?? (written === '' ? Number.NaN : Number(written));
      if (Number.isNaN(value) && written !== 'NaN') gaps[0] ??= `\`${toOneLine(`${written}`, 40)}\` is not a number`;
      return { at: at * 1000, value };
    });
    const fullName = formatSeriesName({ ...metric, __name__: name ?? metric.__name__ ?? fallback ?? '' }, 'value');
    return buildSeries(toOneLine(fullName, MAX_NAME_LENGTH), samples, metric.__name__ ?? '');
  });
  return { series, gaps };
}
