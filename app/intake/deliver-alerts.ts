import {
  type Alert,
  type AlertMatchers,
  type AlertReport,
  groupAlertsBySubject,
} from '../../src/domain/dispatch/alert.js';
import type { IntakeMessage } from './intake-message.js';

export interface AlertReceivers {
  readonly subjects: AlertMatchers;
  /** Opens tickets for the alerts that match no monitored service. Rejects if a ticket cannot be opened. */
  readonly deliverUnmatched: (alerts: readonly Alert[]) => Promise<readonly object[]>;
  /** Forwards a report to the dispatcher (the workflow that opens tickets). Rejects if it is unreachable. */
  readonly report: (report: AlertReport) => Promise<void>;
  /** Each remaining alert goes to the agent whose triggers match it. If omitted, all are service alerts. */
  readonly filterServiceAlerts?: (alerts: readonly Alert[]) => Promise<readonly Alert[]>;
  /** Passes any other message to the agent whose triggers match it. Rejects if the agent cannot be started. */
  readonly deliver?: (letter: IntakeMessage) => Promise<object>;
  readonly log: (message: string, fields: Record<string, unknown>) => void;
}

/** Returns a summary for the sender. Rejects if any dispatcher or agent is unreachable. */
export async function deliverAlerts(alerts: readonly Alert[], receivers: AlertReceivers): Promise<object> {
  const ofServices = new Set((await receivers.filterServiceAlerts?.(alerts)) ?? alerts);
  const { reports, unmatched, ignored } = groupAlertsBySubject([...ofServices], receivers.subjects);
  for (const { alert, why } of ignored) receivers.log('alert ignored, no ticket opened', { alert, why });
  for (const report of reports) await receivers.report(report);
  const agents = [...(await receivers.deliverUnmatched(unmatched))];
  for (const alert of alerts.filter((one) => !ofServices.has(one)))
    agents.push({ alert: alert.labels.alertname, ...(await receivers.deliver?.(alertToMessage(alert))) });
  return { ...countAlerts(reports), ignored, ...(agents.length > 0 && { agents }) };
}

const alertToMessage = (alert: Alert): IntakeMessage => ({
  from: 'alertmanager',
  name: 'alert.json',
  text: JSON.stringify(alert),
});

/** Counts the firing and resolved alerts in the reports. Alerts with the same name and node count as one. */
function countAlerts(reports: readonly AlertReport[]): { readonly active: number; readonly cleared: number } {
  const active = new Set(reports.flatMap(({ firing }) => firing.map(({ violation }) => violation.fingerprint)));
  const over = new Set(reports.flatMap((report) => report.over.map(({ fingerprint }) => fingerprint)));
  return { active: active.size, cleared: [...over].filter((print) => !active.has(print)).length };
}
