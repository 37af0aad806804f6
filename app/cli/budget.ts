import type { Forecast } from '../../src/domain/budget/budget-forecast.js';
import type { AccountView, BudgetView } from '../../src/domain/budget/budget-view.js';
import type { BudgetState } from '../../src/domain/budget/ceilings.js';
import { formatUsd, formatUsdAmount } from '../../src/domain/budget/money.js';
import { findClaudeConfig } from '../instance/claude-config.js';
import type { CliOptions } from './cli-options.js';
import { toConnectionError } from './connection-errors.js';
import { EXIT } from './exit-codes.js';
import { openInstanceBudget, readJournalBudget } from './instance-budget.js';
import { printJson, type Screen } from './screen.js';
import { withLiveSession } from './session.js';
import { printTable } from './table.js';

/** If the budget workflow is not responding, reads the spending journal instead and prints a notice. */
export async function showBudget({ home, json }: CliOptions, screen: Screen): Promise<number> {
  const { view, why } = await readBudget(home);
  if (json) printJson(screen, 'budget', view);
  else printBudget(view, screen);
  if (why !== null) screen.err(`these figures come only from the spending log on disk: ${why}`);
  return EXIT.ok;
}

async function readBudget(home: string): Promise<{ readonly view: BudgetView; readonly why: string | null }> {
  const owner = { home, claude: await findClaudeConfig({ home }) };
  try {
    const view = await withLiveSession(home, ({ client }) => openInstanceBudget(owner, client).view());
    return { view, why: null };
  } catch (error) {
    const silence = await toConnectionError(error);
    const view = silence && (await readJournalBudget(owner));
    if (!view) throw error;
    return { view, why: silence.message };
  }
}

/** Prints the summary to stderr, and a table of spending by month, agent, ticket and day to stdout. */
export function printBudget(view: BudgetView, screen: Screen): void {
  for (const line of describeBudget(view)) screen.err(line);
  printTable(screen, {
    heads: ['SCOPE', 'NAME', 'SPENT', 'RESERVED', 'LEFT', 'CEILING', 'STATE'],
    rows: [
      accountRow('month', view.month, view.total),
      ...view.agents.map((agent) => accountRow('agent', agent.agent, agent)),
      ...view.tickets.map((ticket) => accountRow('ticket', ticket.ticket, ticket)),
      ...view.days.map(({ day, spentMicros }) => ['day', day, formatUsdAmount(spentMicros), ...['-', '-', '-', '-']]),
    ],
  });
}

const STATE_LABELS: Readonly<Record<BudgetState, string>> = {
  open: 'open',
  warned: 'warned',
  reached: 'limit reached: paid calls refused',
};

const accountRow = (
  label: string,
  name: string,
  { spentMicros, reservedMicros, leftMicros, ceilingMicros, state }: AccountView,
): string[] => [
  label,
  name,
  formatUsdAmount(spentMicros),
  formatUsdAmount(reservedMicros),
  leftMicros === null ? '-' : formatUsdAmount(leftMicros),
  ceilingMicros === null ? '-' : formatUsdAmount(ceilingMicros),
  STATE_LABELS[state],
];

function describeBudget({ month, total, forecast, counts, months }: BudgetView): string[] {
  if (counts.granted === 0 && total.refused === 0)
    return [
      `no paid model calls have been requested yet; ${formatUsd(total.leftMicros ?? 0)} is available for ${month}`,
    ];
  const before = months
    .filter((each) => each.month !== month)
    .map((each) => `${each.month} ${formatUsdAmount(each.spentMicros)}`);
  return [
    `${month} (UTC): ${total.calls} paid calls, ${total.refused} refused`,
    describeForecast(forecast, month),
    ...(total.unknown > 0 ? [`calls with a lost response, counted at worst-case cost: ${total.unknown}`] : []),
    ...(total.overruns > 0
      ? [`calls that cost more than their worst-case estimate: ${total.overruns} (the estimate is too low)`]
      : []),
    ...(before.length > 0 ? [`earlier months: ${before.join(', ')}`] : []),
  ];
}

const describeForecast = ({ micros, perDayMicros, overDays, daysLeft }: Forecast, month: string): string =>
  `forecast for ${month}: ${formatUsd(micros)} = spent and reserved so far, plus ${formatUsd(perDayMicros)} a day ` +
  `(average of the last ${overDays.toFixed(1)} days) for the remaining ${daysLeft.toFixed(1)} days`;
