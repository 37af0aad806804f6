import * as z from 'zod';
import { SentAlert } from '../../../src/agents/events/alertmanager.js';
import type { WebTool } from '../../../src/config/tools.js';
import { isAlwaysTrue } from '../../../src/domain/dispatch/alert.js';
import { formatNames } from '../../../src/domain/monitor/self-monitor.js';
import { findPartialWarning } from '../../../src/tools/prometheus-response.js';
import { describeUnexpectedResponse } from '../../../src/tools/web.js';
import type { Env } from '../../../src/util/env.js';
import { groupBy } from '../../../src/util/group-by.js';
import { type AlertList, askRepeatedly, type Gap, parseEntries, requestJson, toListedAlert } from './alert-list.js';

/** Go encodes an empty list as `null` if it was never allocated. */
const listOf = <T>(item: z.ZodType<T>) =>
  z
    .array(item)
    .nullable()
    .transform((list) => list ?? []);

const Reply = z.object({
  status: z.literal('success').optional(),
  data: z.union([
    z.object({ alerts: listOf(z.unknown()) }).transform(({ alerts }) => alerts),
    // Thanos Ruler capitalises the key.
    z.object({ Alerts: listOf(z.unknown()) }).transform(({ Alerts }) => Alerts),
  ]),
});

const Entry = SentAlert.omit({ status: true, startsAt: true }).extend({
  state: z.string(),
  activeAt: SentAlert.shape.startsAt,
});

/** Grafana also lists what does not fire, and may add a reason. `Normal (Error)` says only that the query failed. */
const QuietEntry = z.object({ state: z.string().regex(/^(inactive|normal)( \((?!.*error).*\))?$/i) });
/** A `Recovering` alert of Grafana's is one that `keep_firing_for` keeps firing. */
const FIRING = /^(firing|alerting|recovering)( \(.*\))?$/i;
const PENDING = /^pending( \(.*\))?$/i;

export const NO_RULES: Gap = {
  why: 'the server has no alerting rules. Give Medic the address of your Alertmanager (`--alertmanager` or `tools.alertmanager`), or of what evaluates the rules, such as vmalert',
};

type PrometheusResult =
  | { readonly ok: true; readonly value: AlertList }
  | { readonly ok: false; readonly why: string; readonly isDown: boolean };

/** Lists the alerts of Prometheus, or of a server with its API: Grafana, Thanos, Mimir, VictoriaMetrics or vmalert. */
export async function fetchPrometheusAlerts(tool: WebTool, env: Env): Promise<PrometheusResult> {
  const [answer, { rules, gaps: ruleGaps }] = await Promise.all([
    requestJson(tool, env, '/api/v1/alerts'),
    fetchRules(tool, env),
  ]);
  const entries = Reply.safeParse(answer.json).data?.data;
  if (!entries)
    return {
      ok: false,
      isDown: answer.isDown,
      why: answer.failure ?? describeUnexpectedResponse('a Prometheus', answer),
    };
  const { parsed, gaps } = parseEntries(
    entries.filter((entry) => !QuietEntry.safeParse(entry).success),
    Entry,
  );
  const isKnown = ({ state }: { readonly state: string }) => FIRING.test(state) || PENDING.test(state);
  const rulesByName = groupBy(rules ?? [], ({ name }) => name);
  const alerts = parsed.filter(isKnown).map(({ state, activeAt, ...alert }) => {
    const isHeartbeat = rulesByName.get(alert.labels.alertname ?? '')?.every(({ query }) => isAlwaysTrue(query));
    const firing = isHeartbeat ? 'heartbeat' : 'active';
    return toListedAlert({ ...alert, startsAt: activeAt, state: PENDING.test(state) ? 'pending' : firing });
  });
  const unknown = parsed
    .filter((one) => !isKnown(one))
    .map(({ labels, state }) => ({ name: labels.alertname ?? '', detail: state }));
  gaps.push(
    ...findPartialGap(answer.json),
    ...buildNamedGap('the state of these alerts is unknown', unknown),
    ...ruleGaps,
  );
  // Without `-vmalert.proxyURL`, VictoriaMetrics answers with empty lists, whatever its vmalert is firing.
  if (entries.length === 0 && rules?.length === 0 && gaps.length === 0) gaps.push(NO_RULES);
  // Read after the list, so that a list from a restarted server is never taken for one from before the restart.
  return { ok: true, value: { alerts, gaps, notes: [], startedAt: await fetchStartTime(tool, env) } };
}

function findPartialGap(json: unknown): Gap[] {
  const warning = findPartialWarning(json);
  return warning === undefined ? [] : [{ why: `the reply is partial (${warning})` }];
}

export function buildNamedGap(what: string, about: readonly { name: string; detail?: string }[]): Gap[] {
  if (about.length === 0) return [];
  const names = [...new Set(about.map(({ name }) => name))];
  // An error can be long, so the names come first and survive if the line is shortened.
  const details = [...new Set(about.flatMap(({ detail }) => detail || []))];
  return [{ why: `${what}: ${formatNames(names)}${details.length > 0 ? ` (${formatNames(details)})` : ''}`, names }];
}

const Text = z.string().catch('');
const Rule = z.object({
  type: Text,
  name: Text,
  query: Text,
  health: Text,
  lastError: Text,
  lastEvaluation: Text,
  datasourceType: Text,
});
type Rule = z.infer<typeof Rule>;
const Rules = z.object({ data: z.object({ groups: listOf(z.object({ rules: listOf(Rule).default([]) })) }) });

/** vmalert, which alone sets `datasourceType`, calls a rule healthy before its first evaluation. */
const isUnevaluated = ({ health, datasourceType, lastEvaluation }: Rule): boolean =>
  health === 'unknown' || (datasourceType !== '' && lastEvaluation.startsWith('0001-'));

/** `rules` is omitted if they cannot be listed. That is no gap if the server has no such API. */
async function fetchRules(tool: WebTool, env: Env): Promise<{ rules?: readonly Rule[]; gaps: readonly Gap[] }> {
  const { json, isDown, failure, status } = await requestJson(
    tool,
    env,
    '/api/v1/rules?type=alert&exclude_alerts=true',
  );
  if (isDown) return { gaps: [{ why: `the rules cannot be listed (${failure ?? `HTTP ${status}`})` }] };
  const groups = Rules.safeParse(json).data?.data.groups;
  if (!groups) return { gaps: [] };
  const rules = groups.flatMap((group) => group.rules).filter(({ type }) => type !== 'recording');
  const failing = rules.flatMap(({ name, health, lastError }) =>
    health.startsWith('err') ? { name, detail: lastError } : [],
  );
  const gaps = [
    ...findPartialGap(json),
    ...buildNamedGap('these rules fail to evaluate', failing),
    ...buildNamedGap('these rules have not been evaluated yet', rules.filter(isUnevaluated)),
  ];
  return { rules, gaps };
}

/** Thanos Query also has a start time, but no storage, and its alerts come from other processes. */
const RuntimeInfo = z.object({ data: z.object({ startTime: z.string(), storageRetention: z.string().min(1) }) });

async function fetchStartTime(tool: WebTool, env: Env): Promise<string | undefined> {
  const answers = await askRepeatedly(2, () => requestJson(tool, env, '/api/v1/status/runtimeinfo'));
  const [first, second] = answers.map(({ json }) => RuntimeInfo.safeParse(json).data?.data.startTime);
  return first === second ? first : undefined;
}
