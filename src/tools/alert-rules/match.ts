import { listHostLabels, parseHost, readInstance, readWorkload } from '../../domain/dispatch/alert-labels.js';
import type { AlertFacts } from '../../domain/monitor/violation.js';
import { shortenLabel } from '../../domain/text/series-name.js';
import type { Labels, Rule } from './client.js';

export interface AlertExpression {
  readonly query: string;
  readonly from: 'rule' | 'generatorURL';
  /** Checks whether a series is the one that the alert is about. */
  isOwn(series: { readonly labels: Labels }): boolean;
}

/** Several rules can have one name, typically one for each severity. Returns `null` rather than guess between them. */
export function findExpression(rules: readonly Rule[], alert: AlertFacts): AlertExpression | null {
  const { labels, expression, source } = alert;
  const named = source === 'grafana' ? [] : rules.filter(({ name }) => name === labels.alertname);
  const [rule] =
    [
      named.filter(({ query }) => query === expression),
      named.filter(({ alerts }) => alerts?.some((one) => agrees(one.labels, labels))),
      named.filter((one) => agrees(getFixedLabels(one), labels)),
    ].find((fitting) => new Set(fitting.map(({ query }) => query)).size === 1) ?? [];
  const query = rule?.query ?? expression;
  if (query === undefined) return null;
  // A rule's own labels replace those of the series.
  const replaced = ['alertname', ...(rule ? Object.keys(getFixedLabels(rule)) : ['severity'])];
  const own = Object.fromEntries(Object.entries(labels).filter(([name]) => !replaced.includes(name)));
  return {
    query,
    from: rule ? 'rule' : 'generatorURL',
    isOwn(series) {
      const names = Object.keys(series.labels).filter((name) => !replaced.includes(name));
      return agrees(series.labels, own) && (names.length === 0 || names.some((name) => Object.hasOwn(own, name)));
    },
  };
}

export const getFixedLabels = ({ labels }: Rule): Labels =>
  Object.fromEntries(Object.entries(labels).filter(([, value]) => !value.includes('{{')));

/** Relabelling may have added labels to the alert, dropped some, or removed the port from `instance`. */
const agrees = (series: Labels, alert: Labels): boolean =>
  Object.entries(series).every(
    ([name, value]) =>
      !Object.hasOwn(alert, name) ||
      alert[name] === shortenLabel(value) ||
      (name === 'instance' && alert[name] === parseHost(value)),
  );

/** Returns the namespace or host that labels name. `instance` comes first, because nearly every series of a host has it. */
export function getPlace(labels: Labels): string | undefined {
  const workload = readWorkload(labels);
  const host = [...readInstance(labels), ...listHostLabels(labels)].map(parseHost).find(Boolean);
  return workload?.name || !host ? workload?.namespace : host;
}
