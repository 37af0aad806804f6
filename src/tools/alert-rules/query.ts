import * as z from 'zod';
import { ALERT_QUERY, listAlertQuestions } from '../../domain/diagnosis/alert-reading.js';
import type { HttpCall } from '../../domain/diagnosis/query.js';
import { instant } from '../../domain/ids.js';
import type { Violation } from '../../domain/monitor/violation.js';
import { parseJsonOrUndefined } from '../../domain/text/json.js';
import type { HttpResult } from '../../subject/observer.js';
import type { AskPrometheus } from './client.js';
import { readAlert } from './read.js';

/** As many as a ticket shows charts. */
const MAX_ALERT_QUERIES = 2;

/** Builds the queries for a ticket's most severe alerts. Each holds all that any worker needs to answer it. */
export const buildAlertQueries = (violations: readonly Violation[]): HttpCall[] =>
  listAlertQuestions(violations)
    .slice(0, MAX_ALERT_QUERIES)
    .map((question) => ({
      ...ALERT_QUERY,
      path: `${ALERT_QUERY.path}${encodeURIComponent(JSON.stringify(question))}`,
    }));

const Question = z.object({
  fingerprint: z.string(),
  since: z.iso.datetime().transform((text) => instant(Date.parse(text))),
  alert: z.object({
    labels: z.record(z.string(), z.string()),
    source: z.enum(['prometheus', 'grafana', 'other']).optional(),
    expression: z.string().optional(),
  }),
});

export async function answerAlertQuery(ask: AskPrometheus, { path }: HttpCall, nowMs: number): Promise<HttpResult> {
  try {
    const question = Question.safeParse(parseJsonOrUndefined(decodeURIComponent(path.slice(ALERT_QUERY.path.length))));
    if (!question.success) throw new Error('the query describes no alert; use /api/v1/query');
    return { status: 200, body: JSON.stringify(await readAlert(ask, question.data, nowMs)), node: null };
  } catch (error) {
    return { status: null, body: '', failure: (error as Error).message, node: null };
  }
}
