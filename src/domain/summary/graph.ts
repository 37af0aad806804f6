import { findOnset, type Onset } from '../diagnosis/alert-onset.js';
import { type Instant, instant, msBetween, type Target } from '../ids.js';
import type { Series, ValueHistory } from '../monitor/value-history.js';
import { isAlert, sortBySeverity } from '../monitor/violation.js';
import { truncateText } from '../text/plain-text.js';
import { getIncidentStart, listAllViolations, type Ticket } from '../ticket/ticket.js';
import { listLaterValues, listShownAlerts } from './alerts.js';
import { summariseChanges } from './changes.js';
import { summariseDiagnosis } from './diagnosis.js';

/** The values of a ticket's alerts, and its part of its service's history of values. */
export interface TicketGraph {
  readonly charts: readonly Chart[];
  readonly marks: readonly Mark[];
}

export interface Chart {
  readonly title: string;
  readonly unit: string;
  /** In epoch ms. */
  readonly times: readonly number[];
  /** `null` means that the value was not observed. */
  readonly series: readonly { readonly name: string; readonly values: readonly (number | null)[] }[];
  /** When an alert's value began to move, or first existed. */
  readonly onset?: { readonly kind: Onset['kind']; readonly at: Instant };
}

export interface Mark {
  readonly kind: 'change' | 'fault' | 'repair';
  readonly at: Instant;
  /** Set on a `fault` whose time is that of an alert. The fault itself may have begun earlier. */
  readonly isAlert?: true;
  /** Set on a `change` from the change log: its kind, or its service if that is not the ticket's. */
  readonly label?: string;
}

const MAX_TICKET_CHARTS = 2;
const MAX_LINES = 6;
/** Within these bounds, the graph starts half of the incident's duration before it. */
const LEAD_MS = { min: 20_000, max: 30 * 60_000 };

/** Returns `null` if none of the values that concern the ticket changed during the incident. */
export function buildTicketGraph(ticket: Ticket, history: ValueHistory, now: number): TicketGraph | null {
  const marks = listMarks(ticket);
  const began = Math.min(...marks.map(({ at }) => Date.parse(at)));
  const ended = Date.parse(ticket.trail.events.findLast(({ type }) => type === 'closed')?.at ?? instant(now));
  const from = began - Math.min(LEAD_MS.max, Math.max(LEAD_MS.min, (ended - began) / 2));
  const violations = sortBySeverity(listAllViolations(ticket));
  const own = violations.flatMap(({ invariant }) =>
    history.series.filter(({ checks }) => checks !== 'any' && checks.includes(invariant)),
  );
  const series = [...new Set([...own, ...history.series.filter(({ checks }) => checks === 'any')])];
  const targets = violations.map(({ target }) => target);
  const charts = [
    ...buildAlertCharts(ticket),
    ...buildCharts({ times: history.times, series }, { from, to: ended, targets }),
  ].filter(hasChanged);
  return charts.length > 0 ? { charts: charts.slice(0, MAX_TICKET_CHARTS), marks } : null;
}

/** Continues each alert's graph with the values that verification has measured since. */
const buildAlertCharts = (ticket: Ticket): Chart[] =>
  listShownAlerts(ticket).flatMap(({ name, evidence }) => {
    if (!evidence?.alert?.graph) return [];
    const { fingerprint, graph } = evidence.alert;
    const { fromMs, stepMs, threshold } = graph;
    const points = graph.values.map((value, index) => ({ at: fromMs + index * stepMs, value }));
    for (const { at, value } of listLaterValues(ticket, fingerprint, graph)) {
      const lastAt = points.at(-1)?.at ?? 0;
      if (at <= lastAt) continue;
      if (at - lastAt > 2 * stepMs) points.push({ at: lastAt + stepMs, value: null });
      points.push({ at, value });
    }
    const shown = points
      .map((point, index) => ({ ...point, index }))
      .slice(points.findIndex(({ value }) => value !== null));
    const fixed = new Set(threshold?.values).size === 1 ? threshold?.values[0] : null;
    const limits = shown.map(({ index }) => threshold?.values[index] ?? fixed ?? null);
    const isRatio = graph.unit === 'ratio';
    const scale = (value: number | null) => (isRatio && value !== null ? value * 100 : value);
    const onset = findOnset(graph);
    return {
      title: name,
      unit: isRatio ? '%' : (graph.unit ?? ''),
      times: shown.map(({ at }) => at),
      series: [
        { name: graph.series, values: shown.map(({ value }) => scale(value)) },
        ...(threshold ? [{ name: `threshold (${threshold.operator})`, values: limits.map(scale) }] : []),
      ],
      ...(onset && { onset: { kind: onset.kind, at: instant(onset.at) } }),
    };
  });

interface ChartScope {
  readonly from: number;
  readonly to: number;
  /** Their lines come first, and are never left out. */
  readonly targets?: readonly (Target | null)[];
}

/** Builds one chart for each title that has a value in the period. Those whose value has changed come first. */
export function buildCharts({ times, series }: ValueHistory, { from, to, targets = [] }: ChartScope): Chart[] {
  const indexes = times.flatMap((at, index) => (at >= from && at <= to ? index : []));
  const toLine = ({ title, target, values }: Series) => ({
    name: target ?? title,
    values: indexes.map((index) => (Number.isFinite(values[index]) ? (values[index] ?? null) : null)),
  });
  return [...new Map(series.map(({ title, unit }) => [title, unit]))]
    .map(([title, unit]) => ({
      title,
      unit,
      times: indexes.map((index) => times[index] ?? 0),
      series: series
        .filter((one) => one.title === title)
        .sort((a, b) => Number(targets.includes(b.target)) - Number(targets.includes(a.target)))
        .map(toLine)
        .filter(({ values }) => values.some((value) => value !== null))
        .slice(0, MAX_LINES),
    }))
    .filter((chart) => chart.series.length > 0)
    .sort((a, b) => Number(hasChanged(b)) - Number(hasChanged(a)));
}

const hasChanged = ({ series }: Chart): boolean =>
  series.some(({ values }) => new Set(values.filter((value) => value !== null)).size > 1);

/** A plan is marked once, at its first step. */
function listMarks(ticket: Ticket): Mark[] {
  const changedAt = summariseDiagnosis(ticket).facts.find((fact) => fact.changedAt)?.changedAt;
  const actions = ticket.trail.events.filter((event) => event.type === 'acted' && event.outcome !== 'refused');
  // While a later episode lasts, the graph is about that one.
  const current = ticket.episodes?.restartedAt.length ? ticket.violations.map(({ since }) => since).sort() : [];
  const start = current[0] ?? getIncidentStart(ticket);
  const beganWithAlert = listAllViolations(ticket).some((one) => one.since === start && isAlert(one));
  return [
    ...(changedAt ? [{ kind: 'change', at: changedAt } as const] : []),
    ...listLoggedMarks(ticket, start, changedAt),
    { kind: 'fault', at: start, ...(beganWithAlert && { isAlert: true }) },
    ...actions.flatMap((event): Mark[] =>
      event.type === 'acted' && event.step === 1 && event.at >= (current[0] ?? '')
        ? [{ kind: 'repair', at: event.at }]
        : [],
    ),
  ];
}

const SAME_CHANGE_MS = 3_000;
const MAX_LABEL_LENGTH = 16;

/** An older change would stretch the graph until the fault could not be seen. The cause's own change is marked once. */
const listLoggedMarks = (ticket: Ticket, start: Instant, changedAt?: Instant): Mark[] =>
  (summariseChanges(ticket)?.list ?? [])
    .filter(({ at, isMain }) => isMain && msBetween(at, start) <= LEAD_MS.max)
    .filter(({ at }) => !changedAt || Math.abs(msBetween(at, changedAt)) > SAME_CHANGE_MS)
    .map(({ at, kind, service }) => {
      const label = service === null || service === ticket.subject ? kind : service;
      return { kind: 'change', at, label: truncateText(label, MAX_LABEL_LENGTH) };
    });
