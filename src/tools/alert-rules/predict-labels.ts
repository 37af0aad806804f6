import { type AskPrometheus, atMoment, type Labels, querySeries, type Rule } from './client.js';
import { getFixedLabels } from './match.js';
import { listTerms } from './terms.js';

const MAX_SERIES = 20;

/** Lists the labels of some alerts that a rule has raised, or could raise from the series that it watches now. */
export async function predictLabels(ask: AskPrometheus, rule: Rule, nowMs: number): Promise<Labels[]> {
  if (rule.alerts?.length) return rule.alerts.slice(0, MAX_SERIES).map(({ labels }) => labels);
  const series = await querySeries(
    ask,
    `topk(${MAX_SERIES}, ${listTerms(rule.query)[0]?.value}\n)`,
    atMoment(nowMs / 1000),
  );
  return series.map(({ labels }) => ({ ...labels, ...getFixedLabels(rule), alertname: rule.name }));
}
