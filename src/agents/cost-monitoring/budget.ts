import { parse } from 'yaml';
import * as z from 'zod';
import type { Series } from '../series/series.js';

const MICROS_PER_USD = 1_000_000;

/** Output of `medic budget --json`. */
const BudgetOutputSchema = z.object({
  kind: z.literal('budget'),
  value: z.object({
    total: z.object({ ceilingMicros: z.number().nullable() }),
    days: z.array(z.object({ day: z.string(), spentMicros: z.number() })),
  }),
});

/** Parses Medic's own spending and its monthly ceiling. Returns `null` if the JSON is in another format. */
export function readOwnSpending(json: unknown): { readonly series: Series; readonly month: number | null } | null {
  const read = BudgetOutputSchema.safeParse(json);
  if (!read.success) return null;
  const { days, total } = read.data.value;
  const points = days.map(({ day, spentMicros }) => ({ at: Date.parse(day), value: spentMicros / MICROS_PER_USD }));
  const month = total.ceilingMicros === null ? null : total.ceilingMicros / MICROS_PER_USD;
  return { series: { name: 'Medic', points, kind: 'sum' }, month };
}

/**
 * Parses the monthly budget from a file with a line such as `month: 500`, as in `policies/budget.yaml`. Returns `null`
 * for any other file.
 */
export function readMonthlyBudget(text: string): number | null {
  if (!/^\s*"?month"?\s*:/m.test(text)) return null;
  try {
    return z.object({ month: z.number().min(0) }).parse(parse(text)).month;
  } catch {
    return null;
  }
}
