import { formatCountWithNoun } from '../../src/domain/render/format-values.js';
import { type RatedDiagnosis, VERDICT_LABELS } from '../../src/domain/ticket/rating.js';
import { groupBy } from '../../src/util/group-by.js';
import type { BacktestRow } from '../replay/whatif/backtest.js';
import type { RatedComparison } from '../replay/whatif/rated-backtest.js';
import type { Screen } from './screen.js';

/** Prints to stderr, because scripts read the rows of decisions on stdout. */
export function printRatedTickets(screen: Screen, rows: readonly BacktestRow[]): void {
  const tickets = rows.flatMap(({ ticket, rated }) => (rated ? [{ ticket, ...rated }] : []));
  if (tickets.length === 0) return;
  for (const one of tickets.filter(({ outcome }) => outcome !== 'kept')) {
    screen.err(`${one.ticket}: ${describeOutcome(one)}${one.reason ? `: ${one.reason}` : ''}`);
    if (!one.now) continue;
    screen.err(`  Recorded    ${formatDiagnosis(one.diagnosis)}, rated ${VERDICT_LABELS[one.verdict]}`);
    screen.err(`  Now         ${formatDiagnosis(one.now)}`);
    if (one.correction) screen.err(`  Correction  ${one.correction}`);
  }
  const counts = [...groupBy(tickets, describeOutcome)].map(([outcome, { length }]) => `${length} ${outcome}`);
  screen.err(`${formatCountWithNoun(tickets.length, 'rated ticket')}: ${counts.join(', ')}`);
  screen.err(
    'This compares the kind of cause and its node, on the recorded evidence. A changed diagnosis may still be wrong.',
  );
}

const describeOutcome = ({ outcome, verdict }: RatedComparison): string =>
  outcome === 'unknown' ? 'undetermined' : `${outcome} a ${VERDICT_LABELS[verdict]} diagnosis`;

const formatDiagnosis = ({ cause, claim }: RatedDiagnosis): string => (cause ? `${claim} (${cause})` : claim);
