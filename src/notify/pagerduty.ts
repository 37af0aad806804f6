import { PAGE_MARKER } from '../domain/dispatch/own-notification.js';
import type { Severity } from '../domain/monitor/violation.js';
import type { Notification } from '../domain/ticket/notification.js';

const SUMMARY_CHARACTERS = 1_024;
/** PagerDuty refuses events above 512 KB; a brief is far below, unless a log line is not. */
const TEXT_CHARACTERS = 20_000;

const SEVERITIES: Readonly<Record<Severity, 'critical' | 'error' | 'warning' | 'info'>> = {
  critical: 'critical',
  high: 'error',
  medium: 'warning',
  info: 'info',
};

/** Needs a person anew. An alert that somebody acknowledged pages nobody for what joins it, so it is resolved first. */
export const pagesAgain = ({ kind, over }: Notification): boolean =>
  !over && ['needs-you', 'escalated', 'budget', 'trouble'].includes(kind);

/** Opens an alert where there is none. */
export const opensAlert = ({ kind, over }: Notification): boolean => !over && kind !== 'closed' && kind !== 'taken';

/**
 * The body for PagerDuty's Events API v2. One ticket is one alert: its id is the `dedup_key`, so what follows joins it, and the
 * end of the ticket resolves it. Somebody who takes the ticket acknowledges it. The budget, and each trouble of Medic itself, is
 * one as well.
 */
export function pagerDutyBody(notification: Notification, routingKey: string): string {
  const { kind, ticket, at, severity, title, text, next, event, about, over } = notification;
  const common = {
    routing_key: routingKey,
    dedup_key: `medic/${ticket ?? about ?? (kind === 'budget' ? kind : event)}`,
  };
  if (kind === 'closed' || over) return JSON.stringify({ ...common, event_action: 'resolve' });
  if (kind === 'taken') return JSON.stringify({ ...common, event_action: 'acknowledge' });
  return JSON.stringify({
    ...common,
    event_action: 'trigger',
    payload: {
      summary: `${PAGE_MARKER} ${title}`.slice(0, SUMMARY_CHARACTERS),
      source: 'medic',
      severity: SEVERITIES[severity],
      timestamp: at,
      component: ticket?.split('/')[0] ?? (kind === 'trouble' ? 'medic' : kind),
      class: kind,
      custom_details: { text: text.slice(0, TEXT_CHARACTERS), next, event },
    },
  });
}
