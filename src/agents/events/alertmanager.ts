import { createHash } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import * as z from 'zod';
import { toCanonicalJson } from '../../domain/canonical.js';
import { type Alert, MAX_ALERT_DETAILS } from '../../domain/dispatch/alert.js';
import type { Event } from '../../domain/dispatch/event.js';
import { isOwnAlert, OWN_ALERT_REASON } from '../../domain/dispatch/own-notification.js';
import { instant } from '../../domain/ids.js';
import { type KnownSecrets, maskSecrets } from '../../domain/text/clean.js';
import { parseJsonOrUndefined } from '../../domain/text/json.js';
import { toOneLine, truncateText } from '../../domain/text/plain-text.js';
import { shortenLabel } from '../../domain/text/series-name.js';
import { readAlertOrigin } from './alert-origin.js';
import type { ParsedEvent } from './parsed-event.js';

/** Go encodes an empty map as `null` if it was never allocated. */
const Labels = z
  .record(z.string(), z.string())
  .nullish()
  .transform((labels) => labels ?? {});

export const SentAlert = z.object({
  status: z.enum(['firing', 'resolved']),
  labels: Labels,
  annotations: Labels,
  startsAt: z.iso.datetime({ offset: true }),
  generatorURL: z.string().catch(''),
});

export type SentAlert = z.infer<typeof SentAlert>;

/** Alertmanager and Grafana send the same fields, labelled as version 4 and version 1 respectively. */
const Webhook = z.object({
  version: z.enum(['4', '1']),
  alerts: z.array(SentAlert).min(1),
  truncatedAlerts: z.number().catch(0),
});

export type ParseAlertsResult =
  /** `truncated` is the number of further alerts that the sender left out. */
  | { readonly ok: true; readonly alerts: readonly Alert[]; readonly truncated: number }
  /** An invalid webhook. `why` is an error message for the sender. */
  | { readonly ok: false; readonly why: string };

const MAX_TEXT = 200;
/** Length of an alert's key in base64url characters, which gives 72 bits of the hash. */
const KEY_CHARACTERS = 12;

/**
 * Parses a webhook body. Redacts secrets, truncates texts and strips control characters, because the texts are passed
 * to the model or the rules and appear in tickets, reports and notifications.
 */
export function parseAlertmanagerWebhook(body: string, secrets: KnownSecrets): ParseAlertsResult {
  const read = readWebhook(body);
  if ('why' in read) return { ok: false, why: read.why };
  const mask = createMask(secrets);
  return {
    ok: true,
    alerts: read.alerts.map((alert, index) => toAlert(alert, mask, index)),
    truncated: read.truncatedAlerts,
  };
}

const ALERTS_PER_BATCH = 200;

/** Yields between batches. Masking 20,000 alerts at once would make the worker miss its heartbeats. */
export async function readAlerts(sent: readonly SentAlert[], secrets: KnownSecrets): Promise<readonly Alert[]> {
  const mask = createMask(secrets);
  const alerts: Alert[] = [];
  for (const alert of sent)
    if (alerts.push(toAlert(alert, mask, alerts.length)) % ALERTS_PER_BATCH === 0) await setImmediate();
  return alerts;
}

export async function parseWebhookInBatches(body: string, secrets: KnownSecrets): Promise<ParseAlertsResult> {
  const read = readWebhook(body);
  if ('why' in read) return { ok: false, why: read.why };
  return { ok: true, alerts: await readAlerts(read.alerts, secrets), truncated: read.truncatedAlerts };
}

function readWebhook(body: string): z.infer<typeof Webhook> | { readonly why: string } {
  const json = parseJsonOrUndefined(body);
  if (json === undefined) return { why: 'the body is not valid JSON' };
  const result = Webhook.safeParse(json);
  if (result.success) return result.data;
  const [issue] = result.error.issues;
  return { why: `the body is not an Alertmanager webhook: ${issue?.path.join('.') || 'top level'}: ${issue?.message}` };
}

type Mask = (name: string, text: string) => string;

/** Caches results, because masking is the slowest step and the alerts of a group share most labels. */
function createMask(secrets: KnownSecrets): Mask {
  const masked = new Map<string, string>();
  return (name, text) => {
    const key = JSON.stringify([name, text]);
    const result = masked.get(key) ?? maskSecrets({ [name]: text }, secrets)[name] ?? '';
    masked.set(key, result);
    return result;
  };
}

/** Masking is slow, and few alerts of a storm keep their details anyway. */
const MAX_DETAILED_ALERTS = 200;

function toAlert(alert: SentAlert, mask: Mask, index: number): Alert {
  const { status, labels, annotations, startsAt } = alert;
  // Redact before truncating, because a truncated secret would not be recognised.
  const clean = Object.fromEntries(
    Object.entries(labels).map(([name, value]) => [name, shortenLabel(mask(name, value))]),
  );
  const annotationText = mask('summary', annotations.summary ?? annotations.message ?? annotations.description ?? '');
  const title = `alert ${clean.alertname || 'without a name'}`;
  const alertText = annotationText.trim() === '' ? title : `${title}: ${annotationText}`;
  const key = getAlertKey(Object.keys(labels).length > 0 ? labels : { annotationText });
  const details = status === 'firing' && index < MAX_DETAILED_ALERTS && formatDetails(annotations, clean, mask);
  const since = instant(Date.parse(startsAt));
  const origin = readAlertOrigin(alert, mask);
  return {
    key,
    status,
    labels: clean,
    text: toOneLine(alertText, MAX_TEXT),
    ...(details && { details }),
    ...(origin && { origin }),
    since,
  };
}

function formatDetails(annotations: Alert['labels'], labels: Alert['labels'], mask: Mask): string {
  const pairs = Object.entries(labels).map(([name, value]) => `${name}=${value}`);
  const lines = [
    ...Object.entries(annotations).map(([name, text]) => `${name}: ${mask(name, text)}`),
    `labels: ${pairs.join(', ')}`,
  ];
  return truncateText(lines.map((line) => toOneLine(line, MAX_ALERT_DETAILS)).join('\n'), MAX_ALERT_DETAILS);
}

/** Uses the original labels, because masked or truncated ones could give two alerts the same key. */
export const getAlertKey = (labels: Readonly<Record<string, string>>): string =>
  createHash('sha256').update(toCanonicalJson(labels)).digest('base64url').slice(0, KEY_CHARACTERS);

export const alertToEvent = ({ labels, text }: Alert): Event => ({
  from: 'alertmanager',
  kind: labels.alertname ?? '',
  fields: labels,
  title: text,
});

/** A resolved alert, or one that Medic itself raised, needs no action. */
export function interpretAlert(alert: Alert): ParsedEvent {
  if (alert.status === 'resolved') return { quiet: `the alert ${alert.labels.alertname} is resolved` };
  if (isOwnAlert(alert.text)) return { quiet: OWN_ALERT_REASON };
  return { event: alertToEvent(alert), about: `alertmanager ${alert.key}` };
}
