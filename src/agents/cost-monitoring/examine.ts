import type { Finding } from '../../domain/agents/agent-report.js';
import { formatCountWithNoun } from '../../domain/render/format-values.js';
import { type Analysis, inconclusive } from '../conclude.js';
import type { InputFile } from '../input-file.js';
import { max, mean, sum } from '../series/series.js';
import {
  type CostIncrease,
  findEarlyIncrease,
  findGradualIncrease,
  findMonthlyIncrease,
  getUsualMonthlyCost,
  listDailyIncreases,
  MIN_BASELINE_DAYS,
  measureSpike,
  recursMonthly,
} from './change.js';
import { type DailyCosts, formatDay, formatMoney, formatMonth, getMonthStart, known } from './days.js';
import type { MergedCosts } from './merge-bills.js';
import { readCosts } from './read-costs.js';

interface Forecast {
  /** The last day that has costs. */
  readonly last: number;
  readonly spent: number;
  /** The expected cost of each remaining day of the month. */
  readonly perDay: number;
  readonly total: number;
}

const RATE_DAYS = 7;

/** Assumes that each remaining day costs the mean of the last seven. A monthly charge counts only once. */
function forecastMonth({ daily, monthly }: MergedCosts, last: number): Forecast {
  const [start, end] = [getMonthStart(last), getMonthStart(last, 1)];
  const parts = daily.map((costs) => forecastService(costs, start, end));
  const fixed = sum(monthly.map(({ costs }) => costs.get(start) ?? 0));
  const spent = fixed + sum(parts.map((part) => part.spent));
  return {
    last,
    spent,
    perDay: sum(parts.map((part) => part.perDay)),
    total: spent + sum(parts.map((part) => part.expected)),
  };
}

function forecastService({ from, days }: DailyCosts, start: number, end: number) {
  const getMonthlyCharge = (at: number) => (recursMonthly(days, at) ? measureSpike(days, at) : 0);
  const recent = [...days.keys()].filter((at) => !Number.isNaN(days[at])).slice(-RATE_DAYS);
  const perDay = mean(recent.map((at) => (days[at] ?? 0) - getMonthlyCharge(at)));
  const spent = sum(known(days.slice(Math.max(0, start - from))));
  const daysLeft = end - from - 1 - (recent.at(-1) ?? Infinity);
  // Forecast no further costs for a service whose cost data ends before this month.
  if (daysLeft >= end - start || recent.length === 0) return { spent, perDay: 0, expected: 0 };
  const previousLength = start - getMonthStart(start, -1);
  const stillToCome = [...days.keys()].filter((at) => at + previousLength >= days.length && from + at < start);
  return { spent, perDay, expected: perDay * daysLeft + sum(stillToCome.map(getMonthlyCharge)) };
}

export function examineCosts(inputFiles: readonly InputFile[]): Analysis {
  const { budget, ...costs } = readCosts(inputFiles);
  const { daily, monthly } = costs;
  if (daily.length + monthly.length === 0) return inconclusive('no costs could be read', costs);
  const all = sumServices(daily);
  const months = listMonths(costs, all);
  const forecast = forecastMonth(costs, daily.length > 0 ? all.from + all.days.length - 1 : max(months));
  const isOver = budget !== undefined && forecast.total > budget;
  const shortage = describeShortHistory(daily, months);
  if (shortage !== null && !(isOver && forecast.spent > budget)) return inconclusive(shortage, costs);
  const increases = findIncreases(costs, all, months);
  const verdict = isOver ? 'over budget' : increases.length > 0 ? 'risen' : 'as usual';
  const lateStart =
    all.from > getMonthStart(forecast.last) && daily.length > 0
      ? [`the costs begin on ${formatDay(all.from)}, so the forecast leaves out the start of the month`]
      : [];
  return {
    verdict,
    status: verdict === 'as usual' ? 'clear' : 'attention',
    reason: [describeForecast(forecast, budget), ...increases.slice(0, 1).map(describeIncrease)].join('; '),
    checked: daily.length + monthly.length,
    findings: [...(isOver ? [overBudgetFinding(forecast, budget)] : []), ...increases.map(buildFinding)],
    plan: [
      ...increases.map(recommendNextStep),
      ...(isOver
        ? [
            `decide by ${getDateReaching(forecast, budget)}: reduce spending, or raise the budget to ${formatMoney(forecast.total)}`,
          ]
        : []),
    ],
    gaps: [
      ...costs.gaps,
      ...(budget === undefined ? [] : lateStart),
      ...findPartialMonth(costs, months),
      ...findShortBills(daily),
    ],
    notes: [...costs.notes, ...(budget === undefined ? lateStart : [])],
  };
}

/** Adds up the daily costs of all services. A day's total is unknown if any service's cost for that day is unknown. */
const sumServices = (daily: readonly DailyCosts[]): DailyCosts => ({
  name: 'the whole bill',
  from: daily[0]?.from ?? 0,
  days: (daily[0]?.days ?? []).map((_, at) => sum(daily.map(({ days }) => days[at] ?? 0))),
});

/** Lists the first day of each month that has a monthly charge, or whose first day has daily costs. */
function listMonths({ monthly }: MergedCosts, { from, days }: DailyCosts): number[] {
  const covered = [...days.keys()].map((at) => from + at).filter((day) => day === getMonthStart(day));
  return [...new Set([...covered, ...monthly.flatMap(({ costs }) => [...costs.keys()])])].sort((a, b) => a - b);
}

function describeShortHistory(daily: readonly DailyCosts[], months: readonly number[]): string | null {
  if (daily.length === 0)
    return months.length > 1
      ? null
      : 'a single monthly total is not enough for a baseline: export costs by day, or add earlier months';
  const longest = max(daily.map(({ days }) => known(days).length));
  return longest > MIN_BASELINE_DAYS
    ? null
    : `${formatCountWithNoun(longest, 'day')} of data is too little for a baseline`;
}

const findShortBills = (daily: readonly DailyCosts[]): string[] =>
  daily
    .filter(({ days }) => known(days).length <= MIN_BASELINE_DAYS)
    .map(({ name }) => `${name} has too few days for a baseline`);

/** The last month of a monthly report is assumed to be incomplete below this fraction of the usual cost. */
const MIN_COMPLETE_MONTH_SHARE = 0.85;

/** A monthly report does not say whether its last month is complete, and a partial one could hide a rise. */
function findPartialMonth({ daily, monthly }: MergedCosts, months: readonly number[]): string[] {
  const last = months.at(-1) ?? 0;
  const usual = sum(monthly.map(({ costs }) => getUsualMonthlyCost(costs, months)));
  const isPartial =
    daily.length === 0 && sum(monthly.map(({ costs }) => costs.get(last) ?? 0)) < MIN_COMPLETE_MONTH_SHARE * usual;
  return isPartial ? [`${formatMonth(last)} may be incomplete: export costs by day`] : [];
}

const DAYS_PER_MONTH = 30;

/**
 * Finds the rises that exceed 1% of the total cost, largest first. If no single service has such a rise, the total is
 * checked, because many small rises may be noticeable only when added together.
 */
function findIncreases({ daily, monthly }: MergedCosts, all: DailyCosts, months: readonly number[]): CostIncrease[] {
  const monthlyTotal =
    DAYS_PER_MONTH * mean(known(all.days).slice(-28)) +
    sum(monthly.map(({ costs }) => getUsualMonthlyCost(costs, months)));
  const pickSignificant = (found: readonly (CostIncrease | null)[]) =>
    found.flatMap((one) => (one && getExtraPerMonth(one) > 0.01 * monthlyTotal ? one : [])).slice(0, 1);
  const increases = [
    ...daily.map((costs) => [...listDailyIncreases(costs), findEarlyIncrease(costs), findGradualIncrease(costs)]),
    ...monthly.map((item) => [findMonthlyIncrease(item, months)]),
  ]
    .flatMap(pickSignificant)
    .sort((a, b) => getExtraPerMonth(b) - getExtraPerMonth(a));
  return increases.length > 0
    ? increases
    : pickSignificant(listDailyIncreases(all)).filter(({ from, to, isOngoing }) => isOngoing && to > from);
}

const getExtraPerMonth = ({ usual, now, per }: CostIncrease): number =>
  (now - usual) * (per === 'day' ? DAYS_PER_MONTH : 1);

const getDateReaching = ({ last, spent, perDay }: Forecast, budget: number): string =>
  formatDay(
    spent >= budget
      ? last
      : Math.min(last + Math.ceil((budget - spent) / Math.max(perDay, 0)), getMonthStart(last, 1) - 1),
  );

const describeForecast = ({ last, total }: Forecast, budget?: number): string =>
  `the forecast for ${formatMonth(last)} comes to ${formatMoney(total)}${budget === undefined ? '' : ` against a budget of ${formatMoney(budget)}`}`;

const describeIncrease = ({ name, usual, now, per }: CostIncrease): string =>
  usual > 0
    ? `${name} cost ${(now / usual).toFixed(1)} times as much as usual`
    : `${name} cost ${formatMoney(now)} a ${per}, up from zero`;

const overBudgetFinding = (forecast: Forecast, budget: number): Finding => ({
  kind: 'budget',
  about: `${formatMonth(forecast.last)}: ${formatMoney(forecast.spent)} of ${formatMoney(budget)} spent`,
  because: [
    forecast.spent > budget
      ? 'the budget is already exceeded'
      : `the budget runs out on ${getDateReaching(forecast, budget)} if spending continues at the rate of the last 7 days`,
  ],
});

function buildFinding(increase: CostIncrease): Finding {
  const [from, to] = [formatDay(increase.from), formatDay(increase.to)];
  const when = increase.isOngoing ? `since ${from}` : from === to ? `on ${from}` : `from ${from} to ${to}`;
  return {
    kind: 'risen',
    about: increase.name,
    because: [
      `${formatMoney(increase.now)} a ${increase.per} ${when}, usually ${formatMoney(increase.usual)}`,
      `${formatMoney(getExtraPerMonth(increase))} more per month if this continues`,
    ],
  };
}

const recommendNextStep = ({ name, from, isOngoing }: CostIncrease): string =>
  isOngoing
    ? `find out what ${name} has been running since ${formatDay(from)}`
    : `find out what ${name} ran on ${formatDay(from)}; the spike has ended`;
