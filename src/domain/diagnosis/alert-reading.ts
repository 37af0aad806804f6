import { type AlertFacts, sortBySeverity, type Violation } from '../monitor/violation.js';
import { formatAge } from '../text/age.js';
import { parseJsonOrUndefined } from '../text/json.js';
import { formatSize } from '../text/size.js';
import { findOnset, listPoints } from './alert-onset.js';
import type { AlertGraph, AlertReading, AlertUnit, Evidence } from './evidence.js';
import { type Call, isSameQuery } from './query.js';

/** Medic answers this query itself, from several requests to the configured Prometheus. The question follows, as JSON. */
export const ALERT_QUERY = { kind: 'http', api: 'prometheus', method: 'GET', path: '/alert?of=' } as const;

export const isAlertQuery = (call: Call | null): boolean =>
  call?.kind === 'http' && call.api === ALERT_QUERY.api && call.path.startsWith(ALERT_QUERY.path);

export interface AlertQuestion extends Pick<Violation, 'fingerprint' | 'since'> {
  readonly alert: AlertFacts;
}

/** Lists each alert once, the most severe first. */
export const listAlertQuestions = (violations: readonly Violation[]): AlertQuestion[] =>
  sortBySeverity(violations).flatMap(({ fingerprint, since, alert }, index, all) =>
    alert && all.findIndex((one) => one.fingerprint === fingerprint) === index
      ? { fingerprint, since, alert: { labels: alert.labels, source: alert.source, expression: alert.expression } }
      : [],
  );

type Values = AlertGraph['values'];

/** What an alert's expression showed in one verification sample. */
export interface AlertCheck {
  readonly fingerprint: string;
  /** It is `over` only if the series that made it fire still exist. `target-down` means that their scrape fails. */
  readonly state: 'over' | 'firing' | 'target-down' | 'unknown';
  /** The value of each of its conditions. */
  readonly values?: Values;
}

export const parseAlertReading = (call: Call | null, body: string): AlertReading | undefined =>
  isAlertQuery(call) ? (parseJsonOrUndefined(body) as AlertReading | undefined) : undefined;

/** Finds the latest reading of an alert. The first query is Medic's own; a model could repeat it with another expression. */
export function findAlertReading(fingerprint: string, evidence: readonly Evidence[]): Evidence | undefined {
  const first = evidence.find((one) => one.alert?.fingerprint === fingerprint)?.call;
  return evidence.findLast((one) => first && one.alert && one.call && isSameQuery(one.call, first));
}

/** A series that has vanished does not match either, but shows no recovery. */
const hasStoppedMatching = ({ expression, graph }: Pick<AlertReading, 'expression' | 'graph'>): boolean =>
  expression?.isTrue === false && typeof graph?.values.at(-1) === 'number';

/** Returns an alert's latest reading if that shows it to be over, and it has not fired again since. */
export function findEndOfAlert(
  { fingerprint, since, firedAgainAt = since }: Violation,
  evidence: readonly Evidence[],
): Evidence | undefined {
  const latest = findAlertReading(fingerprint, evidence);
  return latest?.alert && latest.at >= firedAgainAt && hasStoppedMatching(latest.alert) ? latest : undefined;
}

/** The first line gives the value. */
export function describeAlertReading({ expression, graph, related }: AlertReading): string[] {
  const others = related.length > 0 ? [`Also firing: ${related.join(', ')}`] : [];
  if (!expression) return ['no graph, because Prometheus has no matching rule', ...others];
  return [
    graph
      ? `${describeGraph(graph)}${hasStoppedMatching({ expression, graph }) ? '; the expression no longer matches' : ''}`
      : "no graph, because Prometheus has no series with the alert's labels",
    `${expression.from === 'rule' ? 'Rule' : 'From generatorURL'}: ${expression.text}`,
    ...(graph?.term ? [`Graphed: ${graph.of}`] : []),
    ...others,
  ];
}

function describeGraph(graph: AlertGraph): string {
  const { values, threshold, fromMs, stepMs, unit } = graph;
  const format = (value?: number | null) => (typeof value === 'number' ? formatAlertValue(value, unit) : 'no data');
  const limit = threshold?.values.findLast((value) => value !== null);
  const fires = limit === undefined ? '' : `, fires at ${threshold?.operator} ${format(limit)}`;
  const last = format(values.at(-1));
  const onset = findOnset(graph);
  const start = onset ?? listPoints(graph)[0];
  const spanMs = start ? fromMs + (values.length - 1) * stepMs - start.at : 0;
  if (spanMs === 0) return `value ${last}${fires}`;
  const isNew = onset?.kind === 'appeared';
  const sparkline = drawSparkline(isNew ? values : values.slice(values.findIndex((value) => value !== null)));
  return `${sparkline} from ${format(isNew && values.at(-1) !== null ? null : start?.value)} to ${last} in ${formatAge(spanMs)}${fires}`;
}

export function formatAlertValue(value: number, unit?: AlertUnit): string {
  if (unit === 'ratio') return formatAlertValue(value * 100, '%');
  if (unit === 'bytes') return formatSize(value);
  if (unit === 's' && value >= 120) return formatAge(value * 1000);
  return `${Number(value.toPrecision(4))}${unit === 's' ? ' ' : ''}${unit ?? ''}`;
}

const BARS = '▁▂▃▄▅▆▇█';
const MAX_BARS = 20;

/** For a page that draws the real graph. */
export const omitSparkline = (line: string): string => line.replace(/: [▁-█·]+ /, ': ');

function drawSparkline(values: Values): string {
  const known = values.filter((value) => value !== null);
  const [low, high] = [Math.min(0, ...known), Math.max(...known)];
  const every = Math.ceil(values.length / MAX_BARS);
  return values
    .filter((_, index) => (values.length - 1 - index) % every === 0)
    .map((value) => (value === null ? '·' : BARS[Math.round(((value - low) / (high - low || 1)) * (BARS.length - 1))]))
    .join('');
}
