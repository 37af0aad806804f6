import { createHash } from 'node:crypto';
import * as z from 'zod';
import { isOwnAlert, OWN_ALERT_REASON } from '../../domain/dispatch/own-notification.js';
import { parseJsonOrUndefined } from '../../domain/text/json.js';
import { detectFormat } from '../formats.js';
import type { InputFile } from '../input-file.js';
import { alertToEvent, parseAlertmanagerWebhook } from './alertmanager.js';
import { parseGithubWebhook } from './github.js';
import { parsePagerdutyWebhook } from './pagerduty.js';
import type { ParsedEvent } from './parsed-event.js';

/**
 * Extracts the events from a file. A file that contains a webhook payload is handled like that webhook, with one event
 * per alert for Alertmanager. Any other file yields one event whose kind is the file's format.
 */
export function readEvents(file: InputFile): readonly ParsedEvent[] {
  const json = parseJsonOrUndefined(file.text);
  return (
    readAlerts(file.text, json) ?? [
      parsePagerdutyWebhook(json)?.seen ?? parseGithubWebhook(json, null) ?? interpretFile(file),
    ]
  );
}

const Alerts = z.object({ receiver: z.string(), alerts: z.array(z.unknown()) });

function readAlerts(text: string, json: unknown): readonly ParsedEvent[] | null {
  if (!Alerts.safeParse(json).success) return null;
  const read = parseAlertmanagerWebhook(text, { known: [] });
  if (!read.ok) return [{ quiet: read.why }];
  // Include resolved alerts, because the agent that handles a service's alerts needs to know when they stop firing.
  return read.alerts.map((alert) =>
    isOwnAlert(alert.text) ? { quiet: OWN_ALERT_REASON } : { event: alertToEvent(alert), about: alert.key },
  );
}

const MedicWebhook = z.object({ apiVersion: z.literal('medic/v1'), kind: z.literal('notification') });

/** Creates the event for a submitted file. Files with identical content share a deduplication key. */
export function interpretFile(file: InputFile): ParsedEvent {
  if (MedicWebhook.safeParse(parseJsonOrUndefined(file.text)).success) return { quiet: OWN_ALERT_REASON };
  const kind = detectFormat(file) ?? 'unknown';
  const about = createHash('sha256').update(file.text).digest('hex');
  return { event: { from: 'file', kind, fields: { name: file.name }, title: file.name }, about: `file ${about}` };
}
