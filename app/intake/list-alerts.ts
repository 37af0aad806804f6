import * as z from 'zod';
import { getAlertKey, SentAlert } from '../../src/agents/events/alertmanager.js';
import type { ToolsConfig, WebTool } from '../../src/config/tools.js';
import { failure, type Result, success } from '../../src/domain/result.js';
import { parseJsonOrUndefined } from '../../src/domain/text/json.js';
import { describeUnexpectedResponse, requestWebTool } from '../../src/tools/web.js';
import type { Env } from '../../src/util/env.js';

export interface AlertSource {
  readonly kind: 'alertmanager' | 'prometheus';
  readonly tool: WebTool;
}

/** Its texts are not masked yet. `readAlerts` does that. */
export interface ListedAlert extends SentAlert {
  readonly key: string;
  readonly state: 'active' | 'silenced' | 'inhibited' | 'pending';
}

/** Returns each Alertmanager once. Prometheus knows nothing of silences, so it is used only if there is none. */
export function listAlertSources(estate: {
  readonly tools?: ToolsConfig;
  readonly subjects: readonly { readonly tools?: ToolsConfig }[];
}): readonly AlertSource[] {
  const all = [estate, ...estate.subjects];
  const kind = all.some(({ tools }) => tools?.alertmanager) ? 'alertmanager' : 'prometheus';
  const tools = all.flatMap((one) => one.tools?.[kind] ?? []);
  return [...new Map(tools.map((tool) => [JSON.stringify(tool), { kind, tool } as const])).values()];
}

const Ids = z.array(z.string()).catch([]);

const OfAlertmanager = SentAlert.extend({
  status: z.object({ state: z.string().optional(), silencedBy: Ids, inhibitedBy: Ids }),
}).transform(({ status: { state, silencedBy, inhibitedBy }, ...alert }) => {
  // An alert is also `suppressed` during a mute time interval.
  const isSilenced = silencedBy.length > 0 || (state === 'suppressed' && inhibitedBy.length === 0);
  return { ...alert, state: isSilenced ? 'silenced' : inhibitedBy.length > 0 ? 'inhibited' : 'active' } as const;
});

const OfPrometheus = SentAlert.omit({ status: true, startsAt: true })
  .extend({ state: z.string(), activeAt: SentAlert.shape.startsAt })
  .transform(
    ({ state, activeAt, ...alert }) =>
      ({ ...alert, startsAt: activeAt, state: state === 'firing' ? 'active' : 'pending' }) as const,
  );

const APIS = {
  alertmanager: {
    name: 'an Alertmanager',
    path: '/api/v2/alerts',
    statusPath: '/api/v2/status',
    schema: z.array(OfAlertmanager),
  },
  prometheus: {
    name: 'a Prometheus',
    path: '/api/v1/alerts',
    statusPath: '/api/v1/status/runtimeinfo',
    schema: z.object({ data: z.object({ alerts: z.array(OfPrometheus) }) }).transform(({ data }) => data.alerts),
  },
};

const LIST_LIMITS = { maxBytes: 64 * 1024 ** 2, timeoutMs: 30_000 };

export async function fetchAlerts({ kind, tool }: AlertSource, env: Env): Promise<Result<readonly ListedAlert[]>> {
  const { name, path, schema } = APIS[kind];
  const answer = await requestWebTool(tool, env, { path, ...LIST_LIMITS });
  const alerts = answer.status === 200 && schema.safeParse(parseJsonOrUndefined(answer.body)).data;
  if (!alerts) return failure(answer.failure ?? describeUnexpectedResponse(name, answer));
  return success(alerts.map((alert) => ({ ...alert, status: 'firing', key: getAlertKey(alert.labels) })));
}

const StartTime = z.union([
  z.object({ uptime: z.string() }).transform(({ uptime }) => uptime),
  z.object({ data: z.object({ startTime: z.string() }) }).transform(({ data }) => data.startTime),
]);

/** Returns when the server's process started, if it says so. */
export async function fetchStartTime({ kind, tool }: AlertSource, env: Env): Promise<string | undefined> {
  const { body } = await requestWebTool(tool, env, { path: APIS[kind].statusPath });
  return StartTime.safeParse(parseJsonOrUndefined(body)).data;
}
