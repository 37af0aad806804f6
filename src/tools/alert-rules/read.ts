import type { AlertQuestion } from '../../domain/diagnosis/alert-reading.js';
import type { AlertGraph, AlertReading } from '../../domain/diagnosis/evidence.js';
import { toOneLine } from '../../domain/text/plain-text.js';
import {
  type AskPrometheus,
  type Labels,
  listAlertRules,
  type Period,
  querySeries,
  type Rule,
  type Series,
} from './client.js';
import { type AlertExpression, findExpression, getPlace } from './match.js';
import { listTerms, type Term } from './terms.js';
import { inferUnit } from './unit.js';

const POINTS = 60;
const MIN_LEAD_SECONDS = 900;
const MAX_GRAPHED_TERMS = 4;
const MAX_RELATED = 5;
const MAX_EXPRESSION = 600;
const MAX_NAME = 100;

/** Runs an alert's expression from before the alert began until now. Throws if Prometheus gives no answer. */
export async function readAlert(ask: AskPrometheus, question: AlertQuestion, nowMs: number): Promise<AlertReading> {
  const { fingerprint, since, alert } = question;
  // A query frontend may have no rules API.
  const rules = await listAlertRules(ask).catch((error) => (alert.expression ? [] : Promise.reject(error)));
  const found = findExpression(rules, alert);
  const related = listRelated(rules, alert.labels);
  if (!found) return { fingerprint, related };
  const period = choosePeriod(Date.parse(since) / 1000, Math.ceil(nowMs / 1000));
  const terms = listTerms(found.query).slice(0, MAX_GRAPHED_TERMS);
  const [results, ...drawn] = await Promise.all([
    querySeries(ask, found.query, period),
    ...terms.map((term, index) => drawTerm(ask, { ...term, index }, found, period).catch(() => null)),
  ]);
  const own = results.filter(found.isOwn);
  const graphs = drawn.filter((one) => one !== null);
  // Of several conditions, those that never changed usually only say where the rule applies.
  const graph =
    graphs.find(({ values }) => new Set(values.filter((value) => value !== null)).size > 1) ??
    graphs[0] ??
    (own[0] && draw(own[0], found.query, period));
  const isTrue = own.some(({ points }) => (points.at(-1)?.[0] ?? 0) > period.end - period.step);
  const expression = { text: toOneLine(found.query, MAX_EXPRESSION), from: found.from, isTrue };
  return { fingerprint, related, expression, ...(graph && { graph }) };
}

function choosePeriod(since: number, end: number): Period {
  const age = Math.max(0, end - Math.max(0, since));
  const step = Math.ceil((age + Math.max(MIN_LEAD_SECONDS, age / 2)) / (POINTS - 1));
  return { start: end - step * (POINTS - 1), end, step };
}

async function drawTerm(
  ask: AskPrometheus,
  { value, operator, limit, index }: Term & { readonly index: number },
  { isOwn }: AlertExpression,
  period: Period,
): Promise<AlertGraph | null> {
  const findOwn = async (query: string) => {
    const own = (await querySeries(ask, query, period)).filter(isOwn);
    return own.length === 1 ? own[0] : undefined;
  };
  const [series, limits] = await Promise.all([findOwn(value), limit ? findOwn(limit) : undefined]);
  if (!series) return null;
  const threshold = operator && limits && { operator, values: listValues(limits, period) };
  return { ...draw(series, value, period), term: index, ...(threshold && { threshold }) };
}

const draw = (series: Series, query: string, period: Period): AlertGraph => ({
  of: toOneLine(query, MAX_NAME),
  series: toOneLine(Object.values(series.labels).join(' ') || 'value', MAX_NAME),
  fromMs: period.start * 1000,
  stepMs: period.step * 1000,
  values: listValues(series, period),
  unit: inferUnit(query),
});

function listValues({ points }: Series, { start, step }: Period): (number | null)[] {
  // A caching frontend moves the points back to multiples of the step.
  const values = new Map(points.map(([at, value]) => [Math.ceil((at - start) / step), value]));
  return Array.from({ length: POINTS }, (_, index) => {
    const value = values.get(index) ?? Number.NaN;
    return Number.isFinite(value) ? Number(value.toPrecision(6)) : null;
  });
}

/** Lists the other alerts of the same host or namespace, and then the same alert elsewhere. */
function listRelated(rules: readonly Rule[], own: Labels): string[] {
  const firing = rules.flatMap(({ name, alerts }) =>
    (alerts ?? []).flatMap(({ state, labels }) => (state === 'firing' ? { name, place: getPlace(labels) } : [])),
  );
  const here = getPlace(own);
  const related = [
    ...firing.filter(({ name, place }) => place && place === here && name !== own.alertname),
    ...firing.filter(({ name, place }) => place && place !== here && name === own.alertname),
  ];
  const names = [...new Set(related.map(({ name, place }) => toOneLine(`${name} on ${place}`, MAX_NAME)))];
  return [
    ...names.slice(0, MAX_RELATED),
    ...(names.length > MAX_RELATED ? [`and ${names.length - MAX_RELATED} more`] : []),
  ];
}
