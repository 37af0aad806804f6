import { type AccountView, buildBudgetView } from '../src/domain/budget/budget-view.js';
import type { BudgetState } from '../src/domain/budget/ceilings.js';
import type { Ledger } from '../src/domain/budget/ledger-state.js';
import { formatUsd, formatUsdAmount } from '../src/domain/budget/money.js';
import type { Instant } from '../src/domain/ids.js';

const STATE_LABELS: Readonly<Record<BudgetState, string>> = {
  open: 'within budget',
  warned: 'within budget, but near the limit',
  reached: '**limit reached: paid calls are refused**',
};

/** Maximum number of tickets and of in-flight calls to show. */
const MAX_ITEMS_SHOWN = 5;

/** Renders the budget as Markdown for the Temporal UI. */
export function describeBudget(ledger: Ledger, now: Instant): string {
  if (!ledger.ceilings) return 'No paid calls have been requested yet.';
  const { month, total, agents, tickets } = buildBudgetView(ledger, ledger.ceilings, now);
  return [
    `**${month}** (UTC): ${STATE_LABELS[total.state]}`,
    `${total.calls} calls, ${total.refused} refused, ${total.unknown} with unknown cost (counted at their maximum cost)`,
    [
      '| USD | spent | reserved | limit | |',
      '|---|---|---|---|---|',
      formatAccountRow('all', total),
      ...agents.map((agent) => formatAccountRow(agent.agent, agent)),
      ...tickets.slice(0, MAX_ITEMS_SHOWN).map((ticket) => formatAccountRow(ticket.ticket, ticket)),
    ].join('\n'),
    ...(ledger.open.length > 0
      ? [`Calls in flight: ${ledger.open.slice(-MAX_ITEMS_SHOWN).map(formatInFlightCall).join(', ')}`]
      : []),
  ].join('\n\n');
}

const formatAccountRow = (name: string, { spentMicros, reservedMicros, ceilingMicros, state }: AccountView): string =>
  `| ${name} | ${formatUsdAmount(spentMicros)} | ${formatUsdAmount(reservedMicros)} | ${ceilingMicros === null ? '-' : formatUsdAmount(ceilingMicros)} | ${STATE_LABELS[state]} |`;

const formatInFlightCall = ({ ticket, micros }: Ledger['open'][number]): string =>
  `${ticket} (at most ${formatUsd(micros)})`;
