import * as z from 'zod';
import type { WebTool } from '../config/tools.js';
import type { HttpCall } from '../domain/diagnosis/query.js';
import { formatCountWithNoun } from '../domain/render/format-values.js';
import { parseJsonOrUndefined } from '../domain/text/json.js';
import { READ } from '../policy/classifier.js';
import { joinUrl } from '../util/http-request.js';
import type { Tool } from './tool.js';
import { describeUnexpectedResponse, requestWebTool } from './web.js';

export const ALERTMANAGER = 'alertmanager';

const READ_ONLY_PATHS = /^\/api\/v2\/(alerts|alerts\/groups|silences|status|receivers)$/;

/** Query for the alerts that are currently firing, including silenced ones. */
export const ALERTS_QUERY: HttpCall = {
  kind: 'http',
  api: ALERTMANAGER,
  method: 'GET',
  path: '/api/v2/alerts?inhibited=false',
};

/** Reads the team's alerts as evidence. This is separate from Alertmanager sending alerts to Medic. */
export const createAlertmanager = (settings: WebTool, env: NodeJS.ProcessEnv): Tool => ({
  name: ALERTMANAGER,
  endpoint: new URL(settings.url).host,
  reads: [{ api: ALERTMANAGER, method: 'GET', path: READ_ONLY_PATHS, classify: () => READ }],
  first: [ALERTS_QUERY.path],
  request: ({ path }, signal) => requestWebTool(settings, env, { path, signal }),
  describe: (call, body) => {
    const alerts = listsAlerts(call) ? parseAlerts(body) : null;
    if (alerts === null) return null;
    const firing = alerts.filter(({ silenced }) => !silenced);
    const silenced = alerts.length - firing.length;
    const names = [...new Set(firing.map(formatAlertName))].slice(0, MAX_ALERTS_SHOWN).join(', ');
    const fire =
      firing.length === 0
        ? 'no alerts firing'
        : `${firing.length} ${firing.length === 1 ? 'alert firing' : 'alerts firing'}: ${names}`;
    return silenced > 0 ? `${fire}; ${silenced} silenced` : fire;
  },
  condense: (call, body) => (listsAlerts(call) ? parseAlerts(body) : null)?.map(describeAlert).join('\n') ?? null,
  getViewLink: () => joinUrl(settings.see ?? settings.url, '/#/alerts'),
  async checkStatus() {
    const answer = await requestWebTool(settings, env, ALERTS_QUERY);
    if (answer.failure) throw new Error(answer.failure);
    const alerts = parseAlerts(answer.body);
    if (alerts === null) throw new Error(describeUnexpectedResponse('an Alertmanager', answer));
    return `${settings.url}, ${formatCountWithNoun(alerts.length, 'alert')}`;
  },
  usage: () => `\`${ALERTMANAGER}\` lists the team's alerts: GET ${ALERTS_QUERY.path}, or GET /api/v2/silences.`,
});

const MAX_ALERTS_SHOWN = 4;

export interface TeamAlert {
  readonly labels: Readonly<Record<string, string>>;
  readonly summary: string;
  readonly startsAt: string;
  readonly silenced: boolean;
}

const AlertsSchema = z.array(
  z.object({
    labels: z.record(z.string(), z.string()),
    annotations: z.record(z.string(), z.string()).default({}),
    startsAt: z.string(),
    status: z.object({ silencedBy: z.array(z.string()).default([]) }),
  }),
);

export function parseAlerts(body: string): readonly TeamAlert[] | null {
  const alerts = AlertsSchema.safeParse(parseJsonOrUndefined(body)).data;
  if (!alerts) return null;
  return alerts.map(({ labels, annotations, startsAt, status }) => ({
    labels,
    startsAt,
    silenced: status.silencedBy.length > 0,
    summary: annotations.summary ?? annotations.description ?? annotations.message ?? '',
  }));
}

const formatAlertName = ({ labels: { alertname = 'an alert', instance } }: TeamAlert): string =>
  instance ? `${alertname} ${instance}` : alertname;

const describeAlert = (alert: TeamAlert): string =>
  `${formatAlertName(alert)}${alert.silenced ? ' (silenced)' : ''} since ${alert.startsAt}: ${alert.summary}`;

/** An empty list of silences looks like an empty list of alerts. */
const listsAlerts = ({ path }: { readonly path: string }): boolean => /^\/api\/v2\/alerts(\?|$)/.test(path);
