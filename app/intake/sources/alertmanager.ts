import * as z from 'zod';
import { SentAlert } from '../../../src/agents/events/alertmanager.js';
import type { WebTool } from '../../../src/config/tools.js';
import { failure, type Result, success } from '../../../src/domain/result.js';
import { describeUnexpectedResponse } from '../../../src/tools/web.js';
import type { Env } from '../../../src/util/env.js';
import {
  type AlertList,
  askRepeatedly,
  type Gap,
  type ListedAlert,
  parseEntries,
  requestJson,
  toListedAlert,
} from './alert-list.js';
import { listMutedKeys, readMuteDelays } from './mute-intervals.js';
import { buildNamedGap, fetchPrometheusAlerts, NO_RULES } from './prometheus.js';

const Ids = z.array(z.string()).catch([]);

const Entry = SentAlert.extend({
  status: z.object({ state: z.string().optional(), silencedBy: Ids, inhibitedBy: Ids }),
  receivers: z.array(z.object({ name: z.string() })).catch([]),
});

const Status = z.object({
  uptime: z.string(),
  cluster: z.object({ peers: z.array(z.unknown()) }).catch({ peers: [] }),
  config: z.object({ original: z.string() }).catch({ original: '' }),
  versionInfo: z.object({ version: z.string() }).catch({ version: '' }),
});
type Status = z.infer<typeof Status>;

/** Replicas share silences but not alerts, so the answers to this many requests are merged. */
const REPLICA_READS = 3;
const FIRST_VERSION_WITH_MUTED_BY = 0.28;

/** Lists an Alertmanager's alerts. If it has none, `prometheus` is asked whether that can be right. */
export async function fetchAlertmanagerAlerts(
  tool: WebTool,
  env: Env,
  prometheus?: WebTool,
): Promise<Result<AlertList>> {
  const read = (times: number, route: string) =>
    askRepeatedly(times, async () => (await requestJson(tool, env, `/api/v2/${route}`)).json);
  const answer = await requestJson(tool, env, '/api/v2/alerts');
  if (!Array.isArray(answer.json))
    return failure(answer.failure ?? describeUnexpectedResponse('an Alertmanager', answer));
  // Read after the list, so that a list from a restarted server is never taken for one from before the restart.
  const statuses = (await read(2, 'status')).map((json) => Status.safeParse(json).data);
  const status = statuses.find(Boolean);
  const isReplicated = statuses.some((one) => one?.uptime !== status?.uptime || (one && one.cluster.peers.length > 1));
  const more = isReplicated ? await read(REPLICA_READS - 1, 'alerts') : [];
  const lists = [answer.json, ...more].filter(Array.isArray).map((list) => parseEntries(list, Entry));
  const delays = readMuteDelays(status?.config.original ?? '');
  const copies = lists.flatMap(({ parsed }) => parsed).map((entry) => toAlert(entry, delays));
  const listed = [...new Map(copies.map((alert) => [alert.key, alert])).values()];
  const hasActive = listed.some(({ state }) => state === 'active');
  const groups = hasActive ? await read(isReplicated ? REPLICA_READS : 1, 'alerts/groups') : [];
  const muted = new Set(groups.flatMap(listMutedKeys));
  const empty = listed.length === 0 ? await checkEmptyList(statuses, env, prometheus) : { gaps: [], notes: [] };
  return success({
    alerts: listed.map((alert) => (muted.has(alert.key) ? { ...alert, state: 'silenced' } : alert)),
    gaps: [...lists.flatMap(({ gaps }) => gaps), ...empty.gaps],
    notes: [...empty.notes, ...(status && delays.size > 0 ? noteHiddenMutes(status) : [])],
    startedAt: isReplicated ? undefined : status?.uptime,
  });
}

function toAlert(
  { status, receivers, ...alert }: z.infer<typeof Entry>,
  delays: ReadonlyMap<string, number>,
): ListedAlert {
  const isInhibited = status.inhibitedBy.length > 0;
  const isSilenced = status.silencedBy.length > 0 || (status.state === 'suppressed' && !isInhibited);
  const canBeMuted = receivers.every(({ name }) => delays.has(name));
  return toListedAlert({
    ...alert,
    state: isSilenced ? 'silenced' : isInhibited ? 'inhibited' : 'active',
    muteDelayMs: canBeMuted ? Math.max(0, ...receivers.map(({ name }) => delays.get(name) ?? 0)) : 0,
  });
}

const noteHiddenMutes = ({ versionInfo: { version } }: Status): string[] =>
  Number.parseFloat(version) < FIRST_VERSION_WITH_MUTED_BY
    ? [
        `alerts in a mute interval count as firing, because Alertmanager marks them only from version ${FIRST_VERSION_WITH_MUTED_BY}`,
      ]
    : [];

/** With its default settings, Prometheus sends each firing alert again within this time. */
const RESEND_MS = 2 * 60_000;
/** It names no alerts, because a missing alert has a longer grace period after a restart anyway. */
const JUST_STARTED: Gap = {
  why: 'Alertmanager started less than 2 minutes ago, and may not have been sent the firing alerts yet',
  names: [],
};

/** An Alertmanager is also empty after a restart, and a few minutes after it last heard from Prometheus. */
async function checkEmptyList(
  statuses: readonly (Status | undefined)[],
  env: Env,
  prometheus?: WebTool,
): Promise<Pick<AlertList, 'gaps' | 'notes'>> {
  const isNew = statuses.some((one) => one && Math.abs(Date.now() - Date.parse(one.uptime)) < RESEND_MS);
  const unconfirmed = { gaps: isNew ? [JUST_STARTED] : [], notes: [] };
  if (!prometheus) return unconfirmed;
  const sent = await fetchPrometheusAlerts(prometheus, env);
  const explain = (why: string) => `Alertmanager has no alerts, and at ${prometheus.url} ${why}`;
  if (!sent.ok)
    return sent.isDown ? { gaps: [{ why: explain(`the server is failing: ${sent.why}`) }], notes: [] } : unconfirmed;
  const { alerts, gaps } = sent.value;
  // Another program, such as vmalert, may evaluate the rules.
  if (gaps.includes(NO_RULES)) return { ...unconfirmed, notes: [explain('there are no alerting rules')] };
  const firing = alerts.flatMap(({ state, labels }) => (state === 'pending' ? [] : { name: labels.alertname ?? '' }));
  const all = [...buildNamedGap('these are firing', firing), ...gaps];
  return { gaps: all.map((gap) => ({ ...gap, why: explain(gap.why) })), notes: [] };
}
