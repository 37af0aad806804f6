import { createHash } from 'node:crypto';
import { type Alert, getAlertName, getAlertSeverity, listAlertAddresses } from '../../src/domain/dispatch/alert.js';
import { isMoreSevere, type Severity } from '../../src/domain/monitor/violation.js';
import { groupBy } from '../../src/util/group-by.js';

/** A group of alerts that match no monitored service and share one ticket. */
export interface AlertTopic {
  /** Key that identifies this group, under which the ID of its ticket is stored. */
  readonly about: string;
  readonly name: string;
  readonly title: string;
  readonly severity: Severity;
  readonly isResolved: boolean;
  readonly alerts: readonly Alert[];
}

/** If more alerts than this have the same name in one request, they share a ticket. */
const MAX_TICKETS_PER_NAME = 10;
/** If one request would open more tickets than this, all of its firing alerts share a single ticket instead. */
const MAX_TICKETS_PER_REQUEST = 20;

export const UNMATCHED_REASON =
  'the alert matches no service in medic.yaml, so Medic cannot investigate it; add the service under `subjects`, or set the alert label `medic_subject`';

/** Each topic gets one ticket. Each alert is its own topic, except that a storm of firing alerts is one. */
export function groupAlertsByTopic(alerts: readonly Alert[]): AlertTopic[] {
  const firing = groupBy(
    alerts.filter(({ status }) => status === 'firing'),
    getAlertName,
  );
  const topics = [...firing].flatMap(([name, sameName]) =>
    sameName.length > MAX_TICKETS_PER_NAME ? [toStormTopic(name, sameName)] : sameName.map(toTopic),
  );
  return [
    ...alerts.filter(({ status }) => status === 'resolved').map(toTopic),
    ...(topics.length > MAX_TICKETS_PER_REQUEST ? [toStormTopic('*', [...firing.values()].flat())] : topics),
  ];
}

function toTopic(alert: Alert): AlertTopic {
  const [address] = listAlertAddresses(alert);
  return {
    about: `unmatched ${alert.key}`,
    name: getAlertName(alert),
    title: address === undefined || alert.text.includes(address) ? alert.text : `${alert.text} (${address})`,
    severity: getAlertSeverity(alert),
    isResolved: alert.status === 'resolved',
    alerts: [alert],
  };
}

/** A later storm joins the same ticket only if it has the same alert names and severity. */
function toStormTopic(name: string, alerts: readonly Alert[]): AlertTopic {
  const severity = alerts.map(getAlertSeverity).reduce((worst, next) => (isMoreSevere(next, worst) ? next : worst));
  const names = [...new Set(alerts.map(getAlertName))].sort().join();
  return {
    about: `unmatched storm ${severity} ${createHash('sha256').update(names).digest('base64url')}`,
    name,
    title: `${alerts.length} alerts are firing, including ${alerts[0]?.text}`,
    severity,
    isResolved: false,
    alerts,
  };
}
