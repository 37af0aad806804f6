import * as z from 'zod';
import type { ObjectiveMeasurement } from '../../domain/agents/objective.js';
import { parseJsonOrUndefined } from '../../domain/text/json.js';
import type { InputFile } from '../input-file.js';
import { parsePrometheusSeries } from '../series/prometheus.js';
import type { Series } from '../series/series.js';

export interface ParsedMeasurement extends Pick<ObjectiveMeasurement, 'objective' | 'seenAt'> {
  readonly series: readonly Series[];
  readonly gap?: string;
}

export const measurementToInputFile = (measured: ObjectiveMeasurement): InputFile => ({
  name: measured.objective.series,
  text: JSON.stringify({ measured }),
});

const MeasurementSchema = z.object({
  measured: z.object({
    objective: z.object({
      series: z.string(),
      query: z.string().optional(),
      below: z.number().optional(),
      above: z.number().optional(),
    }),
    answer: z.string().optional(),
    failure: z.string().optional(),
    seenAt: z.string().optional(),
  }),
});

/** More series per objective mean that the query did not aggregate, and the report would be unreadable. */
const MAX_SERIES = 20;

/** Names each series after its objective, because most PromQL expressions drop the metric name. */
export function parseMeasurement(json: unknown): ParsedMeasurement | null {
  const { data } = MeasurementSchema.safeParse(json);
  if (!data) return null;
  const { objective, answer = '', failure, seenAt } = data.measured;
  const commonFields = { objective, ...(seenAt && { seenAt }) };
  if (failure !== undefined) return { ...commonFields, series: [], gap: failure };
  const { series = [], gaps = [] } =
    parsePrometheusSeries(parseJsonOrUndefined(answer), { name: objective.series }) ?? {};
  if (series.length === 0) return { ...commonFields, series, gap: 'Prometheus has no data for this objective' };
  if (series.length <= MAX_SERIES) return { ...commonFields, series, gap: gaps[0] };
  return {
    ...commonFields,
    series: [],
    gap: `the objective matches ${series.length} series: aggregate them in its \`query\` to at most ${MAX_SERIES}`,
  };
}
