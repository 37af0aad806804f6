import * as z from 'zod';
import type { Measured } from '../../domain/agents/objective.js';
import { jsonOf } from '../../domain/text/json.js';
import type { Material } from '../material.js';
import { readPrometheus } from '../series/prometheus.js';
import type { Series } from '../series/series.js';

/** What was measured for one objective, read. */
export interface ReadMeasured extends Pick<Measured, 'objective' | 'seenAt'> {
  readonly series: readonly Series[];
  /** Why there is none; absent: there is. */
  readonly gap?: string;
}

/** As a file among those that an agent examines. */
export const asMaterial = (measured: Measured): Material => ({
  name: measured.objective.series,
  text: JSON.stringify({ measured }),
});

const Written = z.object({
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

/** More of them were not summed up by the query, and nobody could read them. */
const MOST_SERIES = 20;

/** `null`: nothing was measured there. Each series is named for its objective, as most expressions leave no name. */
export function readMeasured(json: unknown): ReadMeasured | null {
  const { data } = Written.safeParse(json);
  if (!data) return null;
  const { objective, answer = '', failure, seenAt } = data.measured;
  const of = { objective, ...(seenAt && { seenAt }) };
  if (failure !== undefined) return { ...of, series: [], gap: failure };
  const series = readPrometheus(jsonOf(answer), objective.series) ?? [];
  if (series.length === 0) return { ...of, series, gap: 'Prometheus has no data for it' };
  if (series.length <= MOST_SERIES) return { ...of, series };
  return {
    ...of,
    series: [],
    gap: `it is ${series.length} series: sum them up in its \`query\`, to at most ${MOST_SERIES}`,
  };
}
