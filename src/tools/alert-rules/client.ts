import * as z from 'zod';
import type { WebTool } from '../../config/tools.js';
import { parseJsonOrUndefined } from '../../domain/text/json.js';
import type { Env } from '../../util/env.js';
import { findPartialWarning, parseResponseData } from '../prometheus-response.js';
import { describeUnexpectedResponse, requestWebTool } from '../web.js';

export type Labels = Readonly<Record<string, string>>;

/** Returns the body of a complete, successful response, and otherwise throws. */
export type AskPrometheus = (route: string, parameters?: Labels) => Promise<string>;

/** An alert's series is picked from the whole response, so that its labels never become part of a query. */
const MAX_BYTES = 16 * 1024 ** 2;

export const connectPrometheus =
  (settings: WebTool, env: Env, signal?: AbortSignal): AskPrometheus =>
  async (route, parameters) => {
    const path = `/api/v1/${route}?${new URLSearchParams(parameters)}`;
    const answer = await requestWebTool(settings, env, { path, signal, maxBytes: MAX_BYTES });
    if (answer.failure) throw new Error(answer.failure);
    const json = parseJsonOrUndefined(answer.body);
    const reply = Reply.safeParse(json).data;
    if (reply?.status !== 'success')
      throw new Error(reply?.error ?? describeUnexpectedResponse('a Prometheus', answer));
    const partial = findPartialWarning(json);
    if (partial) throw new Error(partial);
    return answer.body;
  };

const Reply = z.object({ status: z.string(), error: z.string().optional() });

export interface Series {
  readonly labels: Labels;
  /** Each has a time in epoch seconds, and a value. */
  readonly points: readonly (readonly [number, number])[];
}

/** In epoch seconds. */
export interface Period {
  readonly start: number;
  readonly end: number;
  readonly step: number;
}

export const atMoment = (seconds: number): Period => ({ start: seconds, end: seconds, step: 1 });

export async function querySeries(ask: AskPrometheus, query: string, { start, end, step }: Period): Promise<Series[]> {
  const data = parseResponseData(
    await ask('query_range', { query, start: `${start}`, end: `${end}`, step: `${step}` }),
  );
  if (data?.resultType !== 'matrix') throw new Error('the response is not a list of series');
  return data.result.map(({ metric: { __name__: _, ...labels }, values = [] }) => ({
    labels,
    points: values.map(([at, value]) => [at, Number(value)]),
  }));
}

const LabelSet = z.record(z.string(), z.string()).catch({});
const Rule = z.object({
  type: z.string(),
  name: z.string(),
  query: z.string(),
  labels: LabelSet,
  alerts: z.array(z.object({ labels: LabelSet, state: z.string() })).nullish(),
});
export type Rule = z.infer<typeof Rule>;
const Rules = z.object({
  data: z.object({ groups: z.array(z.object({ rules: z.array(Rule).nullish() })).nullable() }),
});

export async function listAlertRules(ask: AskPrometheus): Promise<Rule[]> {
  const groups = Rules.safeParse(JSON.parse(await ask('rules', { type: 'alert' }))).data?.data.groups;
  if (groups === undefined) throw new Error('the response is not a list of rules');
  return (groups ?? []).flatMap(({ rules }) => rules ?? []).filter(({ type }) => type === 'alerting');
}
