import { isDeepStrictEqual } from 'node:util';
import pLimit from 'p-limit';
import * as z from 'zod';
import type { NotesTarget } from '../config/notify.js';
import { maskSecrets, sanitizeForDisplay } from '../domain/text/clean.js';
import { parseJsonOrUndefined } from '../domain/text/json.js';
import { shortenLabel } from '../domain/text/series-name.js';
import type { AlertReference, Findings, Notification } from '../domain/ticket/notification.js';
import { withCommandName } from '../util/command-name.js';
import { joinUrl } from '../util/http-request.js';
import { type Delivery, sendRequest } from './post.js';
import { truncate } from './slack.js';

export interface NotesAccess extends Pick<NotesTarget, 'url' | 'from'> {
  readonly token: string;
  readonly signal: AbortSignal;
}

const MAX_FINDINGS_CHARACTERS = 4_000;
/** Shorter than the activity's timeout, so that two attempts never overlap. */
const DEADLINE_MS = 30_000;
/** Medic can finish before Alertmanager's `group_wait` has passed and the incident exists. */
const INCIDENT_WAIT_MS = 3 * 60_000;
const RETRY_MS = 30_000;
const NEWEST = 'limit=100&sort_by=created_at:desc';

const Incidents = z.object({ incidents: z.array(z.object({ id: z.string().regex(/^\w+$/) })) });
const Event = z.object({ details: z.object({ firing: z.unknown() }) });
const Log = z.object({ log_entries: z.array(z.object({ channel: Event }).nullable().catch(null)).catch([]) });
const AlertBody = z.object({ body: Event });
const Alerts = z.object({ alerts: z.array(AlertBody.nullable().catch(null)) });
const Firing = z.array(z.object({ labels: z.record(z.string(), z.string()) }));
const Notes = z.object({ notes: z.array(z.object({ content: z.string() })) });
const Users = z.object({ users: z.array(z.object({ email: z.string() })) });

const fewAtOnce = pLimit(6);
/** Notes have no idempotency key, so looking for one and adding it must not be interleaved. */
const oneByOne = pLimit(1);

type Api = <T>(path: string, schema: z.ZodType<T>, body?: object) => Promise<T>;

class RequestFailure extends Error {
  constructor(readonly delivery: Delivery) {
    super();
  }
}

/** Ends with the first request that fails. */
function withApi({ url, from, token, signal }: NotesAccess, work: (api: Api) => Promise<Delivery>): Promise<Delivery> {
  let deadline = performance.now() + DEADLINE_MS;
  const headers = {
    accept: 'application/vnd.pagerduty+json;version=2',
    authorization: `Token token=${token}`,
    'content-type': 'application/json',
    from,
  };
  const retry = (why: string) => new RequestFailure({ outcome: 'again', why, afterMs: null });
  return work(async (path, schema, body) => {
    const withinMs = deadline - performance.now();
    if (withinMs <= 0) throw retry('the requests timed out');
    const request = { url: joinUrl(url, path), headers, body: body && JSON.stringify(body) };
    const { delivery, text } = await sendRequest({ request, withinMs, signal });
    if (delivery.outcome !== 'delivered') throw new RequestFailure(delivery);
    const parsed = schema.safeParse(parseJsonOrUndefined(text));
    if (!parsed.success) throw retry("the response does not look like one from PagerDuty's REST API");
    return parsed.data;
  }).catch((error: unknown) => {
    deadline = 0;
    if (error instanceof RequestFailure) return error.delivery;
    throw error;
  });
}

/** Adds the findings to the incident of each alert. It never creates an incident, and is safe to repeat. */
export const addNotes = (
  { ticket, findings, url, next, kind, at }: Notification & { readonly findings: Findings },
  access: NotesAccess,
  now: number,
): Promise<Delivery> =>
  withApi(access, async (api) => {
    const candidates = await findIncidents(api, findings.alerts, kind === 'closed' ? at : undefined);
    const incidents = new Set(candidates.flatMap((ids) => (ids.length === 1 ? ids : [])));
    const heading = `Medic's findings in ${ticket} (${findings.id})`;
    const text = truncate(sanitizeForDisplay(findings.text), MAX_FINDINGS_CHARACTERS);
    const content = withCommandName([heading, text, url ?? next].join('\n'));
    for (const id of incidents)
      await oneByOne(async () => {
        const path = `/incidents/${id}/notes`;
        const { notes } = await api(path, Notes);
        if (!notes.some((note) => note.content.includes(heading))) await api(path, z.unknown(), { note: { content } });
      });
    if (kind !== 'closed' && candidates.some((ids) => ids.length === 0) && now - Date.parse(at) < INCIDENT_WAIT_MS)
      return { outcome: 'again', why: 'an alert has no PagerDuty incident yet', afterMs: RETRY_MS };
    if (incidents.size > 0) return { outcome: 'delivered', status: 201 };
    const why = candidates.flat().length > 0 ? 'several incidents list the alert' : 'no incident lists the alert';
    return { outcome: 'skipped', why };
  });

/**
 * Lists the incidents that have each alert. Alertmanager's `dedup_key` is a hash of the route and the group, which Medic
 * does not know, so the labels are compared instead.
 *
 * @param closedAt - Set if the alerts have ended, and their incidents are probably resolved.
 */
async function findIncidents(api: Api, alerts: readonly AlertReference[], closedAt?: string): Promise<string[][]> {
  const [since] = alerts.flatMap((alert) => ('labels' in alert ? alert.since : [])).sort();
  const filter = closedAt
    ? `since=${since}&until=${closedAt}`
    : 'date_range=all&statuses[]=triggered&statuses[]=acknowledged';
  const incidents = since ? (await api(`/incidents?${NEWEST}&${filter}`, Incidents)).incidents : [];
  const search = async (read: typeof readFirstEvents) => {
    const known = await fewAtOnce.map(incidents, async ({ id }) => ({ id, labelSets: await read(api, id) }));
    return alerts.map((alert) =>
      'incident' in alert
        ? [alert.incident]
        : known.flatMap(({ id, labelSets }) => (labelSets.some((one) => isSameAlert(one, alert.labels)) ? id : [])),
    );
  };
  const first = await search(readFirstEvents);
  if (first.every((ids) => ids.length > 0)) return first;
  const later = await search(readLaterEvents);
  return first.map((ids, at) => (ids.length > 0 ? ids : (later[at] ?? [])));
}

type Labels = Readonly<Record<string, string | undefined>>;

async function readFirstEvents(api: Api, incident: string): Promise<Labels[]> {
  const { alerts } = await api(`/incidents/${incident}/alerts?limit=100`, Alerts);
  return alerts.flatMap((alert) => parseFiring(alert?.body.details.firing));
}

/** PagerDuty keeps the details of a group's first event, so an alert that joined later can be only in the log. */
async function readLaterEvents(api: Api, incident: string): Promise<Labels[]> {
  try {
    const log = await api(`/incidents/${incident}/log_entries?limit=100&include[]=channels`, Log);
    return log.log_entries.flatMap((entry) => parseFiring(entry?.channel.details.firing));
  } catch (error) {
    // The alerts that were found without the log still get their note.
    if (error instanceof RequestFailure && error.delivery.outcome === 'refused') return [];
    throw error;
  }
}

/** A ticket's labels were masked and then shortened on arrival. */
function isSameAlert(theirs: Labels, ours: Labels): boolean {
  if (shortenLabel(theirs.alertname) !== shortenLabel(ours.alertname)) return false;
  const labels = Object.entries(maskSecrets(theirs, { known: [] })).map(([name, value]) => [name, shortenLabel(value)]);
  return isDeepStrictEqual(Object.fromEntries(labels), { ...ours });
}

/** Reads the detail `firing`, which is a text list from older Alertmanagers and Grafana, and JSON from newer ones. */
function parseFiring(firing: unknown): readonly Labels[] {
  const alerts = Firing.safeParse(typeof firing === 'string' ? parseJsonOrUndefined(firing) : firing).data;
  if (alerts || typeof firing !== 'string') return alerts?.map(({ labels }) => labels) ?? [];
  return [...firing.matchAll(/^Labels:\n(?: - .*\n)+/gm)].map(([block]) =>
    Object.fromEntries([...block.matchAll(/^ - (.+?) = (.*)$/gm)].map(([, name, value]) => [name, value])),
  );
}

/** Only reads, so it cannot tell whether the key may write. */
export async function checkNotesAccess(access: Omit<NotesAccess, 'signal'>) {
  const result = await withApi({ ...access, signal: new AbortController().signal }, async (api) => {
    await api('/incidents?limit=1', Incidents);
    const { users } = await api(`/users?query=${encodeURIComponent(access.from)}`, Users);
    return users.some(({ email }) => email.toLowerCase() === access.from.toLowerCase())
      ? { outcome: 'delivered', status: 200 }
      : { outcome: 'refused', why: `PagerDuty has no user ${access.from}` };
  });
  if (result.outcome === 'delivered')
    return { state: 'ok', seen: 'the key reads incidents, and `from` is a user; writing was not tried' } as const;
  if (result.outcome === 'again') return { state: 'unreachable', seen: result.why } as const;
  const advice = "`token` must be a REST API key that may write, and `from` a user's email address";
  return { state: 'fix', seen: `${result.why}: ${advice}` } as const;
}
