import * as z from 'zod';
import type { DeployRule } from '../domain/agents/deploy-rule.js';
import { Duration } from './duration.js';

const MINUTE_MS = 60_000;
/** A shorter window has too few samples, and a longer one includes changes unrelated to the deploy. */
const MIN_WINDOW_MS = 5 * MINUTE_MS;
const MAX_WINDOW_MS = 60 * MINUTE_MS;
/** Maximum number of objectives per deploy, because each one needs its own query. */
const MAX_OBJECTIVES = 20;

const Objective = z
  .strictObject({
    series: z.string().min(1).max(80).describe('The name of a metric, or a label for `query`.'),
    query: z.string().min(1).max(2_000).optional().describe('A PromQL expression that returns up to 20 series.'),
    below: z.number().optional().describe('The value must stay below this.'),
    above: z.number().optional().describe('The value must stay above this.'),
  })
  .describe('an objective')
  .refine(({ below, above }) => below !== undefined || above !== undefined, {
    error: 'must set a threshold: `below` or `above`',
  })
  .refine(({ series, query }) => query !== undefined || /^[a-zA-Z_:][\w:]*$/.test(series), {
    path: ['series'],
    error: 'must be a metric name unless `query` is set',
  });

/** Each entry selects deploys by repository and environment, and lists the objectives to check after them. */
export const Deploys = z
  .array(
    z
      .strictObject({
        repository: z
          .string()
          .min(1)
          .optional()
          .describe('The repository, as the deploy names it. The default is any.'),
        environment: z
          .string()
          .min(1)
          .optional()
          .describe('The environment, as the deploy names it. The default is any.'),
        after: Duration.refine((ms) => ms >= MIN_WINDOW_MS && ms <= MAX_WINDOW_MS, {
          error: 'must be between `5m` and `1h`',
        })
          .default(30 * MINUTE_MS)
          .describe('How long to measure, from `5m` to `1h`. The default is `30m`.'),
        subject: z.string().min(1).optional().describe('The service in `services`, for an automatic rollback.'),
        objectives: z.array(Objective).min(1).max(MAX_OBJECTIVES).describe('The thresholds to check.'),
      })
      .describe('a deploy rule')
      .transform(({ after, ...rule }): DeployRule => ({ ...rule, afterMs: after })),
  )
  .optional();
