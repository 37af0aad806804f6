import { getMaintenanceState } from '../../src/domain/dispatch/dispatcher.js';
import type { GateView } from '../../src/domain/fleet/gate.js';
import { describeStop } from '../../src/domain/fleet/stops.js';
import { groupByIncident } from '../../src/domain/summary/incident.js';
import { formatAge } from '../../src/domain/text/age.js';
import { describeStatus } from '../../src/domain/ticket/status.js';
import type { OnUnreadable } from '../../src/evidence/unreadable-record.js';
import type { TicketRow } from '../../workflows/contract.js';
import { allSettled } from '../client/all-settled.js';
import { type NamedDispatcher, readDispatchersWithHolds } from '../client/dispatcher-states.js';
import { getGateControls } from '../client/gate-client.js';
import { countPollers } from '../client/pollers.js';
import { readStatusOrRow, type TicketRepository } from '../client/ticket-repository.js';
import { fetchWorkerLists } from '../worker/worker-client.js';
import type { CliOptions } from './cli-options.js';
import { EXIT } from './exit-codes.js';
import { formatCliCommand } from './format-command.js';
import { printJson, type Screen } from './screen.js';
import { archiveOnlyNotice, createArchiveRepository, withSession } from './session.js';
import { printTable, type Table } from './table.js';
import { withUnreadableRecords } from './unreadable-records.js';

export interface TicketsOptions extends CliOptions {
  readonly all?: boolean;
}

type Listing = TicketsOptions & { readonly onUnreadable: OnUnreadable };

export const listTickets = (options: TicketsOptions, screen: Screen): Promise<number> =>
  withUnreadableRecords(screen, (onUnreadable) => listFromWorkerOrTemporal({ ...options, onUnreadable }, screen));

async function listFromWorkerOrTemporal(options: Listing, screen: Screen): Promise<number> {
  const { home, all, json, onUnreadable } = options;
  const lists = all || json ? null : await fetchWorkerLists(home, ['running', 'desks', 'gate']);
  if (!lists) return listFromTemporal(options, screen);
  const repository = createArchiveRepository(home);
  await printTickets(await repository.listOpen(lists.running, onUnreadable), { ...options, repository }, screen);
  for (const line of [...listStops(lists.gate), ...listDispatcherNotices(lists.desks, home)]) screen.err(line);
  return EXIT.ok;
}

const listFromTemporal = (options: Listing, screen: Screen): Promise<number> =>
  withSession({ home: options.home, screen }, async ({ repository, client, taskQueue, why, isSilent }) => {
    const [shown, pollers, desks, gate] = await allSettled([
      loadTickets(repository, options),
      client && taskQueue ? countPollers(client, taskQueue, 'workflows') : Promise.resolve(null),
      client ? readDispatchersWithHolds(client).catch(() => []) : Promise.resolve([]),
      client && taskQueue
        ? getGateControls({ client, taskQueue })
            .read()
            .catch(() => null)
        : Promise.resolve(null),
    ]);
    await printTickets(shown, { ...options, repository, isSilent }, screen);
    if (why !== null && !isSilent) screen.err(archiveOnlyNotice({ why }));
    if (pollers === 0)
      screen.err(`no worker is running, so tickets cannot progress; run ${formatCliCommand('doctor', options.home)}`);
    for (const line of [...listStops(gate), ...listDispatcherNotices(desks, options.home)]) screen.err(line);
    return EXIT.ok;
  });

async function printTickets(
  shown: readonly TicketRow[],
  {
    home,
    json,
    repository,
    isSilent,
  }: TicketsOptions & { readonly repository: TicketRepository; readonly isSilent?: boolean },
  screen: Screen,
): Promise<void> {
  if (json) printJson(screen, 'tickets', shown);
  else if (shown.length > 0) printTable(screen, (screen.isTty ? ticketTable : pipedTicketTable)(shown, Date.now()));
  // An instance that does not answer may have open tickets.
  if (shown.length === 0 && !isSilent) screen.err(describeEmptyList(await repository.count(), home));
}

/** Returns the tickets to list. JSON output gets the full status of each. */
async function loadTickets(
  repository: TicketRepository,
  { all, json, onUnreadable }: Listing,
): Promise<readonly TicketRow[]> {
  if (all) return repository.list(onUnreadable);
  const open = await repository.listOpen(undefined, onUnreadable);
  if (!json) return open;
  const statuses = await Promise.all(open.map((row) => readStatusOrRow(repository, row.ticket, row)));
  return statuses.filter((status) => status !== null);
}

const describeEmptyList = (hidden: number, home: string): string =>
  hidden > 0
    ? `no open tickets; ${hidden} closed (list them with ${formatCliCommand('tickets --all', home)})`
    : 'no tickets yet';

/** Builds the `medic tickets` table for a terminal. `now` is in epoch ms. */
export const ticketTable = (tickets: readonly TicketRow[], now: number): Table => ({
  heads: ['TICKET', 'STATUS', 'SEVERITY', 'AGE', 'SUMMARY'],
  rows: groupByIncident(tickets)
    .flat()
    .map((t) => [
      t.ticket,
      t.isAnswered ? 'answered' : describeStatus(t),
      t.severity ?? '-',
      formatAge(now - Date.parse(t.openedAt)),
      t.headline ?? t.current ?? t.symptom,
    ]),
});

/** Scripts read the columns by position, so the columns must not change. */
export const pipedTicketTable = (tickets: readonly TicketRow[], now: number): Table => ({
  heads: ['TICKET', 'PHASE', 'SYMPTOM', 'CAUSE (CONFIDENCE)', 'AGE', 'WAITING FOR'],
  rows: tickets.map((t) => [
    t.ticket,
    t.isAnswered ? 'answered' : t.isLeftStopped ? describeStatus(t) : t.phase,
    t.current ?? t.symptom,
    t.belief ? `${t.belief.cause} (${t.belief.confidence.toFixed(2)})` : '-',
    formatAge(now - Date.parse(t.openedAt)),
    describeWaitingFor(t, now),
  ]),
});

/** Returns text such as `you, 29 m left` for a pending approval, and otherwise the ticket's own words. */
function describeWaitingFor(
  { phase, pending, waitsFor: words }: Pick<TicketRow, 'phase' | 'pending' | 'waitsFor'>,
  now: number,
): string {
  return phase === 'awaiting-approval' && pending?.expiresAt
    ? `you, ${formatAge(Date.parse(pending.expiresAt) - now)} left`
    : words;
}

const listStops = (gate: GateView | null): string[] => gate?.stops.map(describeStop) ?? [];

/** Lists freezes and open maintenance windows, which explain why there are fewer tickets or actions. */
export function listDispatcherNotices(dispatchers: readonly NamedDispatcher[], home: string): string[] {
  return dispatchers.flatMap(({ subject, desk: dispatcher }) => [
    ...(dispatcher.frozen ? [`${subject} is frozen by ${dispatcher.frozen.by}: ${dispatcher.frozen.reason}`] : []),
    ...getMaintenanceState(dispatcher).open.map(
      (window) =>
        `${subject} maintenance ${window.id} on ${window.target ?? 'all nodes'} until ${window.until}; failures recorded without a ticket: ${window.recorded.length} (${formatCliCommand('service maintenance list', home)})`,
    ),
  ]);
}
