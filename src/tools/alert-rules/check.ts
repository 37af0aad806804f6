import { toCanonicalJson } from '../../domain/canonical.js';
import type { AlertCheck, AlertQuestion } from '../../domain/diagnosis/alert-reading.js';
import { type AskPrometheus, atMoment, type Labels, listAlertRules, querySeries, type Rule } from './client.js';
import { type AlertExpression, findExpression, getPlace } from './match.js';
import { listTerms } from './terms.js';

/** Prometheus's default. A rule that is evaluated elsewhere needs this long to notice a recovery. */
const EVALUATION_SECONDS = 60;
const MAX_TERMS = 8;

/** Checks whether alerts are over, by their own expressions. Leaves out those that have none, and never throws. */
export async function checkAlerts(
  ask: AskPrometheus,
  questions: readonly AlertQuestion[],
  nowMs: number,
): Promise<AlertCheck[]> {
  const rules = await listAlertRules(ask).catch(() => []);
  const checks = questions.flatMap((question) => {
    const found = findExpression(rules, question.alert);
    if (!found) return [];
    return checkAlert(ask, { ...question, ...found, rules }, nowMs / 1000)
      .catch(() => ({ state: 'unknown' }) as const)
      .then((check) => ({ fingerprint: question.fingerprint, ...check }));
  });
  return Promise.all(checks);
}

async function checkAlert(
  ask: AskPrometheus,
  { alert, since, query, from, isOwn, rules }: AlertQuestion & AlertExpression & { readonly rules: readonly Rule[] },
  now: number,
): Promise<Omit<AlertCheck, 'fingerprint'>> {
  const start = Math.min(now, Date.parse(since) / 1000);
  const [past, current, down] = await Promise.all([
    querySeries(ask, query, { start, end: now, step: Math.max(1, Math.ceil((now - start) / 30)) }),
    querySeries(ask, query, { start: from === 'rule' ? now : now - EVALUATION_SECONDS, end: now, step: 5 }),
    querySeries(ask, 'up == 0', atMoment(now)),
  ]);
  const firedAt = past.find(isOwn)?.points[0]?.[0];
  const terms = listTerms(query);
  // If the expression was never true here, the alert comes from another Prometheus with similar series.
  if (firedAt === undefined || terms.length > MAX_TERMS) return { state: 'unknown' };

  // Alerts of one name and place can share a violation, such as those of a Deployment's pods.
  const here = getPlace(alert.labels);
  const isNear = (one: { readonly labels: Labels }) => isOwn(one) || !here || (getPlace(one.labels) ?? here) === here;
  const follow = async (part: string) => {
    const [before = [], after = []] = await Promise.all(
      [firedAt, now].map((at) => querySeries(ask, part, atMoment(at))),
    );
    const values = new Map(after.map(({ labels, points }) => [toCanonicalJson(labels), points[0]?.[1]]));
    return before.filter(before.some(isOwn) ? isOwn : isNear).map(({ labels }) => values.get(toCanonicalJson(labels)));
  };
  const parts = [
    ...terms.map(({ value }) => value),
    ...terms.flatMap(({ limit }) => (limit && Number.isNaN(Number(limit)) ? limit : [])),
  ];
  const followed = await Promise.all(parts.map(follow));
  const values = followed.slice(0, terms.length).map(([value = Number.NaN]) => (Number.isFinite(value) ? value : null));

  // Until the rule itself has noticed, Alertmanager would report the alert again and reopen the ticket.
  const active = rules.flatMap(({ name, alerts }) => (name === alert.labels.alertname && alerts) || []);
  if ([...current, ...active].some((one) => isNear(one) || one.labels.instance === alert.labels.instance))
    return { state: 'firing', values };
  if (down.some(({ labels }) => labels.instance === alert.labels.instance && isOwn({ labels })))
    return { state: 'target-down', values };
  // `absent()` has no result exactly if its series exists.
  const isMeasured = followed.every(
    (one, at) => /^absent(_over_time)?\(/.test(parts[at] ?? '') || one.every(Number.isFinite),
  );
  return { state: isMeasured && followed.flat().length > 0 ? 'over' : 'unknown', values };
}
