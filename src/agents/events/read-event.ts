import { createHash } from 'node:crypto';
import * as z from 'zod';
import { isOwnAlert, OWN_ALERT_REASON } from '../../domain/dispatch/own-notification.js';
import { jsonOf } from '../../domain/text/json.js';
import { formatOf } from '../formats.js';
import type { Material } from '../material.js';
import { eventOf, readWebhook } from './alertmanager.js';
import { readGithub } from './github.js';
import { readPagerduty } from './pagerduty.js';
import type { Seen } from './seen.js';

/** What a file tells: a saved webhook counts as that, one of Alertmanager alert by alert; anything else as a file of its format. */
export function readEvents(file: Material): readonly Seen[] {
  const json = jsonOf(file.text);
  return readAlerts(file.text, json) ?? [readPagerduty(json)?.seen ?? readGithub(json, null) ?? fileSeen(file)];
}

const Alerts = z.object({ receiver: z.string(), alerts: z.array(z.unknown()) });

function readAlerts(text: string, json: unknown): readonly Seen[] | null {
  if (!Alerts.safeParse(json).success) return null;
  const read = readWebhook(text, { known: [] });
  if (!read.ok) return [{ quiet: read.why }];
  // That one is over is news to whoever cares for the service.
  return read.alerts.map((alert) =>
    isOwnAlert(alert.text) ? { quiet: OWN_ALERT_REASON } : { event: eventOf(alert), about: alert.key },
  );
}

const OwnWebhook = z.object({ apiVersion: z.literal('medic/v1'), kind: z.literal('notification') });

/** What somebody handed in. The same text again is about the same. */
export function fileSeen(file: Material): Seen {
  if (OwnWebhook.safeParse(jsonOf(file.text)).success) return { quiet: OWN_ALERT_REASON };
  const kind = formatOf(file) ?? 'unknown';
  const about = createHash('sha256').update(file.text).digest('hex');
  return { event: { from: 'file', kind, fields: { name: file.name }, title: file.name }, about: `file ${about}` };
}
