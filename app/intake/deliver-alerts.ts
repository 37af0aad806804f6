import { type Alert, type AlertReport, groupAlertsBySubject, rateAlert } from '../../src/domain/dispatch/alert.js';
import { describeUnknownSeverities } from '../../src/domain/dispatch/alert-severity.js';
import type { AlertEstate } from '../../src/domain/dispatch/resolve-alert.js';
import type { AlertExpiry } from './alert-expiry.js';
import type { IntakeMessage } from './intake-message.js';

export interface AlertReceivers {
  readonly estate: AlertEstate;
  /** If omitted, alerts do not expire, and each keeps firing until its sender resolves it. */
  readonly recordAlerts?: AlertExpiry['record'];
  readonly closeRouterTickets?: (alerts: readonly Alert[]) => Promise<readonly object[]>;
  /** Forwards a report to the dispatcher (the workflow that opens tickets). Rejects if it is unreachable. */
  readonly report: (report: AlertReport) => Promise<void>;
  /** Each remaining alert goes to the agent whose triggers match it. If omitted, all are service alerts. */
  readonly filterServiceAlerts?: (alerts: readonly Alert[]) => Promise<readonly Alert[]>;
  /** Passes any other message to the agent whose triggers match it. Rejects if the agent cannot be started. */
  readonly deliver?: (letter: IntakeMessage) => Promise<object>;
  readonly log: (message: string, fields: Record<string, unknown>) => void;
}

/** Records and delivers the alerts of a webhook or a poll. */
export async function receiveAlerts(alerts: readonly Alert[], receivers: AlertReceivers): Promise<object> {
  // If recording the alerts fails, log the error and continue, so that alerts still open tickets when the disk is full.
  const record = (some: readonly Alert[]) =>
    receivers.recordAlerts?.(some).catch((error: unknown) => {
      receivers.log('failed to record alerts, so they might not expire automatically', { error: String(error) });
      return undefined;
    });
  // An alert can expire only while it is recorded as firing. So record firing alerts before delivery, and remove
  // resolved ones only after delivery. If this fails partway, no alert is left firing forever in a ticket.
  const firing = alerts.filter(({ status }) => status === 'firing');
  const records = await record(firing.map((alert) => rateAlert(alert, receivers.estate)));
  const warning = describeUnknownSeverities(firing, receivers.estate.severities);
  if (warning) receivers.log(warning, {});
  const summary = await deliverAlerts(
    alerts.map((alert) => ({ ...alert, tracked: records?.get(alert.key)?.tracked })),
    receivers,
  );
  const resolved = alerts.filter(({ status }) => status === 'resolved');
  if (resolved.length > 0) await record(resolved);
  return summary;
}

/** Returns a summary for the sender. Rejects if any dispatcher or agent is unreachable. */
export async function deliverAlerts(alerts: readonly Alert[], receivers: AlertReceivers): Promise<object> {
  const ofServices = new Set((await receivers.filterServiceAlerts?.(alerts)) ?? alerts);
  const { reports, ignored } = groupAlertsBySubject([...ofServices], receivers.estate);
  for (const { alert, why } of ignored) receivers.log('alert ignored, no ticket opened', { alert, why });
  for (const report of reports) await receivers.report(report);
  const agents = [...((await receivers.closeRouterTickets?.(alerts)) ?? [])];
  for (const alert of alerts.filter((one) => !ofServices.has(one)))
    agents.push({ alert: alert.labels.alertname, ...(await receivers.deliver?.(alertToMessage(alert))) });
  return { ...countAlerts(reports), ignored, ...(agents.length > 0 && { agents }) };
}

const alertToMessage = ({ tracked: _, ...alert }: Alert): IntakeMessage => ({
  from: 'alertmanager',
  name: 'alert.json',
  text: JSON.stringify(alert),
});

/** Counts the firing and resolved alerts in the reports. Alerts with the same fingerprint count as one. */
function countAlerts(reports: readonly AlertReport[]): { readonly active: number; readonly cleared: number } {
  const active = new Set(reports.flatMap(({ firing }) => firing.map(({ violation }) => violation.fingerprint)));
  const over = new Set(reports.flatMap((report) => report.over.map(({ fingerprint }) => fingerprint)));
  return { active: active.size, cleared: [...over].filter((print) => !active.has(print)).length };
}
