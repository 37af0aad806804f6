import * as z from 'zod';
import { parseJsonOrUndefined } from '../domain/text/json.js';
import { formatSeriesName } from '../domain/text/series-name.js';

const Sample = z.tuple([z.number(), z.string()]);
/** A native histogram's buckets are too long to show, and are better queried with `histogram_quantile`. */
const HistogramSample = z
  .tuple([z.number(), z.object({ count: z.string(), sum: z.string() })])
  .transform(([at, { count, sum }]): Sample => [at, `histogram(count=${count},sum=${sum})`]);
type Sample = z.infer<typeof Sample>;

const Series = z.object({
  metric: z.record(z.string(), z.string()),
  value: Sample.optional(),
  values: z.array(Sample).optional(),
  histogram: HistogramSample.optional(),
  histograms: z.array(HistogramSample).optional(),
});
const Data = z.discriminatedUnion('resultType', [
  z.object({ resultType: z.literal('vector'), result: z.array(Series) }),
  z.object({ resultType: z.literal('matrix'), result: z.array(Series) }),
  z.object({ resultType: z.literal('scalar'), result: Sample }),
  z.object({ resultType: z.literal('string'), result: Sample }),
]);
const Response = z.object({ data: Data });

export const parseResponseData = (body: string): z.infer<typeof Data> | null =>
  Response.safeParse(parseJsonOrUndefined(body)).data?.data ?? null;

/** If data is missing, VictoriaMetrics sets `isPartial`, whereas Prometheus and Thanos add a warning. */
const Notes = z.object({ warnings: z.array(z.string()).nullish(), isPartial: z.boolean().nullish() });

export function listPromWarnings(json: unknown): readonly string[] {
  const { warnings, isPartial } = Notes.safeParse(json).data ?? {};
  return [...(warnings ?? []), ...(isPartial ? ['the response is partial'] : [])];
}

/** Warnings that start with `PromQL` are ignored, because they are only advice about the expression. */
export const findPartialWarning = (json: unknown): string | undefined =>
  listPromWarnings(json).find((warning) => !warning.startsWith('PromQL '));

export function formatPromSeries(body: string): readonly string[] | null {
  const data = parseResponseData(body);
  if (!data) return null;
  if (data.resultType === 'scalar' || data.resultType === 'string') return [data.result[1]];
  return data.result.map(({ metric, value, histogram, values = [], histograms = [] }) => {
    const shown = (value ?? histogram)?.[1] ?? formatSamples([...values, ...histograms].sort(([a], [b]) => a - b));
    return `${formatSeriesName(metric, '{}')} ${shown}`;
  });
}

/** Returns the values from an instant query, or `null` if the body has no data or is not an instant query result. */
export function parsePromValues(body: string): readonly number[] | null {
  const data = parseResponseData(body);
  const texts = data?.resultType === 'vector' ? data.result.flatMap(({ value }) => (value ? [value[1]] : [])) : [];
  const numbers = texts.map((text) => Number(text.replace(/Inf$/, 'Infinity'))).filter((one) => !Number.isNaN(one));
  return numbers.length > 0 ? numbers : null;
}

const MAX_POINTS_SHOWN = 12;

function formatSamples(samples: readonly Sample[]): string {
  const apart = Math.max(1, Math.ceil((samples.length - 1) / (MAX_POINTS_SHOWN - 1)));
  const shown = samples.filter((_, at) => at === samples.length - 1 || at % apart === 0);
  return shown.map(([at, value]) => `${value}@${new Date(at * 1000).toISOString().slice(11, 19)}`).join(' ');
}
