import type { AgentReport, Finding } from '../../domain/agents/agent-report.js';
import { formatCountWithNoun } from '../../domain/render/format-values.js';
import { parseJsonOrUndefined } from '../../domain/text/json.js';
import type { InputFile } from '../input-file.js';
import { parsePrometheusSeries } from '../series/prometheus.js';
import { mean, type Series } from '../series/series.js';
import { parseSeriesTable } from '../series/table.js';
import { readMonthlyBudget, readOwnSpending } from './budget.js';
import { type CostIncrease, findCostIncrease } from './change.js';
import { aggregateByDay, type DailyCosts, formatDay, sumDailyCosts } from './days.js';

/** Analyses daily costs and reports what has risen, the forecast for the month, and whether that fits the budget. */
export function examineCosts(inputFiles: readonly InputFile[]): AgentReport {
  const { series, month: budget, gaps } = readAll(inputFiles);
  const costs = series.filter(({ points }) => points.length > 0).map(aggregateByDay);
  if (costs.length === 0 || !costs.some(({ days }) => days.length >= MIN_DAYS))
    return insufficientDataReport(costs, gaps);
  const all = sumDailyCosts(costs);
  const increases = costs
    .flatMap((one) => ({ one, change: findCostIncrease(one) }))
    .flatMap(({ one, change }) => (change && isSignificant(change, all) ? [{ costs: one, change }] : []))
    .sort((a, b) => getExtraCost(b.change) - getExtraCost(a.change));
  const forecast = forecastMonth(all);
  const isOver = budget !== null && forecast.total > budget;
  const verdict = isOver ? 'over budget' : increases.length > 0 ? 'risen' : 'as usual';
  const summaryParts = [
    describeForecast(forecast, budget),
    ...increases.slice(0, 1).map(({ costs: of, change }) => `${of.name} ${describeIncrease(change)}`),
  ];
  return {
    verdict,
    gaps,
    needs: verdict === 'as usual' ? 'nobody' : 'person',
    summary: `${verdict}: ${summaryParts.join('; ')}`,
    findings: [...(isOver ? [overBudgetFinding(forecast, budget)] : []), ...increases.map(buildFinding)],
    plan: [
      ...increases.map(recommendNextStep),
      ...(isOver
        ? [
            `decide by ${forecast.getDateReaching(budget)}: reduce spending, or raise the budget to ${formatMoney(forecast.total)}`,
          ]
        : []),
    ],
  };
}

/** Minimum number of days needed to establish a baseline. */
const MIN_DAYS = 8;

interface ParsedInputs {
  readonly series: readonly Series[];
  readonly month: number | null;
  readonly gaps: readonly string[];
}

function readAll(inputFiles: readonly InputFile[]): ParsedInputs {
  const read = inputFiles.map(parseInput);
  return {
    series: read.flatMap(({ series }) => series),
    month: read.find(({ month }) => month !== null)?.month ?? null,
    gaps: read.flatMap(({ gaps }) => gaps),
  };
}

function parseInput({ name, text }: InputFile): ParsedInputs {
  const json = parseJsonOrUndefined(text);
  const own = readOwnSpending(json);
  if (own) return { series: [own.series], month: own.month, gaps: [] };
  const month = readMonthlyBudget(text);
  if (month !== null) return { series: [], month, gaps: [] };
  const table = json === undefined ? parseSeriesTable(text) : null;
  const series = parsePrometheusSeries(json) ?? (table && 'series' in table ? table.series : null);
  if (series) return { series, month: null, gaps: [] };
  const why =
    table && 'gap' in table
      ? table.gap
      : 'no daily costs found: expected a table with a date column, or a Prometheus range query result';
  return { series: [], month: null, gaps: [`${name}: ${why}`] };
}

function insufficientDataReport(costs: readonly DailyCosts[], gaps: readonly string[]): AgentReport {
  const longest = Math.max(0, ...costs.map(({ days }) => days.length));
  const why =
    costs.length === 0
      ? 'no costs could be read'
      : `${formatCountWithNoun(longest, 'day')} of data is too little for a baseline`;
  return { verdict: 'cannot tell', needs: 'person', summary: `cannot tell: ${why}`, findings: [], plan: [], gaps };
}

/** Checks whether a rise is significant, meaning that it exceeds 1% of the average total daily cost. */
const isSignificant = (change: CostIncrease, all: DailyCosts): boolean =>
  getExtraCost(change) > 0.01 * mean(all.days.slice(-28));

const getExtraCost = ({ usual, now }: CostIncrease): number => now - usual;

interface Forecast {
  /** The month, such as `2026-12`. */
  readonly month: string;
  readonly spent: number;
  /** Projected total for the month, if each remaining day costs the average of the last seven days. */
  readonly total: number;
  /** Returns the date on which spending reaches `budget`. */
  readonly getDateReaching: (budget: number) => string;
}

function forecastMonth(all: DailyCosts): Forecast {
  const last = all.days.length - 1;
  const month = formatDay(all, last).slice(0, 7);
  const spent = all.days.reduce((sum, value, at) => (formatDay(all, at).startsWith(month) ? sum + value : sum), 0);
  const daily = mean(all.days.slice(-7));
  const [year = 0, number = 0] = month.split('-').map(Number);
  const left = new Date(Date.UTC(year, number, 0)).getUTCDate() - Number(formatDay(all, last).slice(8));
  const getDateReaching = (budget: number) => formatDay(all, last + Math.max(0, Math.ceil((budget - spent) / daily)));
  return { month, spent, total: spent + daily * left, getDateReaching };
}

const formatMoney = (amount: number): string => amount.toFixed(2);

const describeForecast = ({ month, total }: Forecast, budget: number | null): string =>
  `the forecast for ${month} is ${formatMoney(total)}${budget === null ? '' : ` against a budget of ${formatMoney(budget)}`}`;

const describeIncrease = ({ usual, now }: CostIncrease): string =>
  usual > 0
    ? `cost ${(now / usual).toFixed(1)} times as much as usual`
    : `cost ${formatMoney(now)} a day, up from zero`;

const overBudgetFinding = ({ month, spent, getDateReaching }: Forecast, budget: number): Finding => ({
  kind: 'budget',
  about: `${month}: ${formatMoney(spent)} of ${formatMoney(budget)} spent`,
  because: [
    spent > budget
      ? 'the budget is already exceeded'
      : `the budget runs out on ${getDateReaching(budget)} if spending continues at the rate of the last 7 days`,
  ],
});

interface DetectedIncrease {
  readonly costs: DailyCosts;
  readonly change: CostIncrease;
}

const isOngoing = ({ costs, change }: DetectedIncrease): boolean => change.to >= costs.days.length - 2;

const buildFinding = (increase: DetectedIncrease): Finding => {
  const { costs, change } = increase;
  const [from, to] = [formatDay(costs, change.from), formatDay(costs, change.to)];
  const when = isOngoing(increase) ? `since ${from}` : from === to ? `on ${from}` : `from ${from} to ${to}`;
  return {
    kind: 'risen',
    about: costs.name,
    because: [
      `${formatMoney(change.now)} a day ${when}, usually ${formatMoney(change.usual)}`,
      `${formatMoney(getExtraCost(change) * 30)} more per month if this continues`,
    ],
  };
};

function recommendNextStep(increase: DetectedIncrease): string {
  const { costs, change } = increase;
  const day = formatDay(costs, change.from);
  return isOngoing(increase)
    ? `find out what ${costs.name} has been running since ${day}`
    : `find out what ${costs.name} ran on ${day}; the spike has ended`;
}
