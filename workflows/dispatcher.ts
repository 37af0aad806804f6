import {
  allHandlersFinished,
  condition,
  continueAsNew,
  defineQuery,
  setCurrentDetails,
  setHandler,
  workflowInfo,
} from '@temporalio/workflow';
import {
  correlate,
  type Dispatch,
  listMerges,
  type OpenTicket,
  withoutViolations,
  withViolations,
} from '../src/domain/dispatch/correlation.js';
import {
  closeTicket,
  createDispatcherState,
  type DispatcherState,
  getMaintenanceState,
  isOutdated,
  listCurrentSymptoms,
  listLeftSymptoms,
  listOpenTickets,
  pruneDispatcherState,
  reopenTicket,
  type Separation,
  summarizeReport,
  uncountTicket,
} from '../src/domain/dispatch/dispatcher.js';
import { findEarlierTicket } from '../src/domain/dispatch/earlier-ticket.js';
import { deferDisturbances } from '../src/domain/dispatch/lease.js';
import { followSilences } from '../src/domain/dispatch/maintenance.js';
import { listRefreshes } from '../src/domain/dispatch/refresh.js';
import type { DispatcherReport } from '../src/domain/dispatch/silence.js';
import { openEpisodes } from '../src/domain/episodes/episodes.js';
import { type Instant, instant, type TicketId, ticketId, ticketWorkflowId } from '../src/domain/ids.js';
import { type Report, refreshViolations, type Violation, withoutDetails } from '../src/domain/monitor/violation.js';
import { escapeMarkdown } from '../src/domain/text/markdown.js';
import type { NewTicketInput } from '../src/domain/ticket/ticket.js';
import type { Recurrence } from './activity-contract.js';
import { bookkeepingActivities } from './activity-options.js';
import {
  type DispatcherHolds,
  type DispatcherInput,
  MEMO_KEYS,
  MESSAGES,
  QUERIES,
  type TicketClosed,
  type TicketInput,
  type TicketReopened,
  type ViolationUpdate,
} from './contract.js';
import type { DispatcherContext } from './dispatcher-context.js';
import { registerDispatcherHandlers, type WaitingMessage } from './dispatcher-messages.js';
import { closeExpiredWindows, filterSuppressedViolations, waitUntilWokenOrWindowEnds } from './maintenance.js';
import { createMemoWriter } from './memo.js';
import { DISPATCHER_LISTS, dropLeftovers } from './messages/leftovers.js';
import { followOwner } from './on-owner.js';
import { getCorrelationRules, hasPatch } from './patches.js';
import { restartClosed, startTicket } from './reopen-ticket.js';
import { signalWorkflow } from './signal-workflow.js';

const dispatcherQuery = defineQuery<DispatcherState>(QUERIES.desk);

const now = (): Instant => instant(Date.now());

/**
 * Number of events after which the dispatcher starts a new history. Temporal would allow about 4,000, but a worker that
 * takes over a service must replay the whole history before it can open a ticket.
 */
const MAX_HISTORY_EVENTS = 500;

function isHistoryLong(): boolean {
  const { historyLength, continueAsNewSuggested } = workflowInfo();
  return continueAsNewSuggested || historyLength >= MAX_HISTORY_EVENTS;
}

/**
 * The workflow that opens tickets for one service. It deduplicates health check failures, routes them to tickets, and
 * keeps the service's freeze, maintenance windows and rate limits. Monitor reports are handled in order. Each contains the full state, so
 * a repeated or late report from the same monitor is ignored.
 */
export async function desk(input: DispatcherInput): Promise<void> {
  let state = input.carried?.state ?? createDispatcherState(input.firstNumber);
  const waiting: WaitingMessage[] = [];
  const list = createMemoWriter(MEMO_KEYS.desk);
  const show = () => {
    setCurrentDetails(describeDispatcher(state));
    const holds: DispatcherHolds = { back: state.frozen !== null || getMaintenanceState(state).open.length > 0 };
    if (hasPatch('told-to-lists')) list(holds);
  };
  const update = (change: (dispatcher: DispatcherState) => DispatcherState) => {
    state = change(state);
    show();
  };

  const dispatcherContext: DispatcherContext = { subject: input.subject, get: () => state, update, now };
  registerDispatcherHandlers(dispatcherContext, waiting);
  setHandler(dispatcherQuery, () => state, {
    description: "Returns this service's open tickets, freeze status and recent actions.",
  });

  show();
  const isNewRunDue = hasPatch('dispatcher-history-is-short')
    ? () => isHistoryLong() && allHandlersFinished()
    : () => workflowInfo().continueAsNewSuggested;
  while (!isNewRunDue() || waiting.length > 0) {
    await waitUntilWokenOrWindowEnds(dispatcherContext, () => waiting.length > 0 || isNewRunDue());
    state = dropLeftovers(state, DISPATCHER_LISTS);
    const left = closeExpiredWindows(dispatcherContext);
    if (left) await applyDispatch({ input, context: dispatcherContext }, { dispatch: left, at: now() });
    for (const message of waiting.splice(0)) {
      if ('report' in message) await handleReport({ input, context: dispatcherContext }, message.report);
      else if ('reset' in message) await handleReset({ input, context: dispatcherContext }, message.reset);
      else if ('separation' in message)
        await handleSeparation({ input, context: dispatcherContext }, message.separation);
      else await handleClosure({ input, context: dispatcherContext }, message.closure);
    }
  }
  await condition(allHandlersFinished);
  await continueAsNew<typeof desk>({ ...input, carried: { v: 1, state } });
}

/** The dispatcher's state can change while a report is handled, if a ticket requests the lease. */
interface ReportContext {
  readonly input: DispatcherInput;
  readonly context: DispatcherContext;
}

async function handleReport(handling: ReportContext, message: DispatcherReport): Promise<void> {
  const { context } = handling;
  const { silences } = message;
  if (silences)
    return context.update((state) => ({
      ...state,
      maintenance: followSilences(getMaintenanceState(state), silences, now()),
    }));
  if (isDuplicateReport(context, message)) return;
  followOwner(context.subject, message.ownerQueue);
  const report = deferDisturbances(context.get(), filterSuppressedViolations(context, message), now());
  await refreshTickets(handling, report);
  const dispatch = correlate(context.get().tickets, report, getCorrelationRules());
  await applyDispatch(handling, { dispatch, at: message.at });
  // This report may have given one ticket a violation that is the root cause of other tickets' violations. Merge those
  // tickets into the ticket with the root cause.
  const merges = listMerges(context.get().tickets, report);
  for (const { ticket, into: mergeInto } of merges.length > 0 && hasPatch('consequences-are-merged') ? merges : []) {
    context.update((dispatcher) => updateTicket(dispatcher, ticket, (open) => ({ ...open, mergeInto })));
    await reportViolations(handling, ticket, { at: message.at, added: [], cleared: [], mergeInto });
  }
  context.update((dispatcher) => pruneDispatcherState(dispatcher, now()));
}

/** Sends each open ticket the current values and causes of its violations. */
async function refreshTickets(handling: ReportContext, report: Report): Promise<void> {
  const { get, update } = handling.context;
  const refreshes = listRefreshes(get().tickets, report);
  if (refreshes.length === 0 || !hasPatch('symptoms-are-refreshed')) return;
  for (const { ticket, violations } of refreshes) {
    update((dispatcher) =>
      updateTicket(dispatcher, ticket, (open) => ({ ...open, active: refreshViolations(open.active, violations) })),
    );
    await reportViolations(handling, ticket, { at: report.at, added: [], cleared: [], refreshed: violations });
  }
}

/**
 * Records that a ticket has closed, and assigns anew the violations that came too late for it. If it closed as a
 * duplicate, its violations move to the original ticket. If the original has closed too, they are reassigned when the
 * monitor's next report arrives.
 */
async function handleClosure(handling: ReportContext, closure: TicketClosed): Promise<void> {
  const { get, update, subject } = handling.context;
  const { ticket, at, duplicateOf, finding } = closure;
  const violations = get().tickets.find(({ id }) => id === ticket)?.active ?? [];
  const { left, late } = listLeftSymptoms(get(), closure);
  if (left.length > 0) update((state) => updateTicket(state, ticket, (open) => withoutViolations(open, left)));
  update((dispatcher) => closeTicket(dispatcher, closure));
  if (closure.wasEffect) update((dispatcher) => uncountTicket(dispatcher, ticket));
  const other = listOpenTickets(get()).find(({ id }) => id === duplicateOf);
  if (other && violations.length > 0) {
    update((dispatcher) => updateTicket(dispatcher, other.id, (open) => withViolations(open, violations)));
    const merged = finding ? { ticket, finding } : undefined;
    await reportViolations(handling, other.id, { at, added: violations, cleared: [], merged });
  } else if (late.length > 0) {
    const report = { subject, watch: ticket, seq: 0, at, active: late, suspect: [], judged: [] };
    await applyDispatch(handling, { dispatch: correlate(get().tickets, report), at });
  }
}

/**
 * Moves symptoms to a ticket of their own. Those that arrive one after another share that ticket. It is always a later
 * one than their last, so that they cannot go back and forth.
 */
async function handleSeparation(handling: ReportContext, { ticket, fingerprints }: Separation): Promise<void> {
  const { get, update } = handling.context;
  const from = listOpenTickets(get()).find(({ id }) => id === ticket);
  const violations = from?.active.filter(({ fingerprint }) => fingerprints.includes(fingerprint)) ?? [];
  if (!from || violations.length === 0) return;
  const rest = withoutViolations(from, violations);
  const adopted = from.adopted?.filter((one) => !fingerprints.includes(one));
  update((state) => updateTicket(state, ticket, () => ({ ...rest, adopted })));
  const target = violations.find((one) => one.target !== null)?.target ?? null;
  const later = listOpenTickets(get()).findLast(
    (open) => open.adopted && open.target === target && open.openedAt > from.openedAt,
  );
  const attach = later ? [{ ticket: later.id, violations }] : [];
  if (later) await applyDispatch(handling, { dispatch: { attach, open: [], clear: [] }, at: now() });
  else await openNewTicket(handling, target, violations, rest.active);
  update((state) => ({
    ...state,
    tickets: state.tickets.map((open) =>
      open.active.some(({ fingerprint }) => fingerprints.includes(fingerprint))
        ? { ...open, adopted: [...new Set([...(open.adopted ?? []), ...fingerprints])].slice(-MAX_ADOPTED) }
        : open,
    ),
  }));
}

const MAX_ADOPTED = 200;

/** Earlier versions never asked for the symptoms, so their histories need no patch. */
async function handleReset(handling: ReportContext, reset: TicketReopened): Promise<void> {
  const { get, update } = handling.context;
  const { ticket } = reset;
  if (listOpenTickets(get()).every(({ id }) => id !== ticket)) update((dispatcher) => reopenTicket(dispatcher, reset));
  const current = listCurrentSymptoms(get(), ticket);
  await reportViolations(handling, ticket, { at: now(), added: [], cleared: [], current });
}

async function applyDispatch(
  handling: ReportContext,
  { dispatch, at }: { readonly dispatch: Dispatch; readonly at: Instant },
): Promise<void> {
  const { update } = handling.context;
  for (const { ticket, violations } of dispatch.attach) {
    update((dispatcher) => updateTicket(dispatcher, ticket, (open) => withViolations(open, violations)));
    await reportViolations(handling, ticket, { at, added: violations, cleared: [] });
  }
  for (const { ticket, violations } of dispatch.clear) {
    update((dispatcher) => updateTicket(dispatcher, ticket, (open) => withoutViolations(open, violations)));
    await reportViolations(handling, ticket, { at, added: [], cleared: violations });
  }
  for (const { target, violations } of dispatch.open) await openNewTicket(handling, target, violations);
}

/** Also records a new monitor report. Reports from other sources are unordered and are always accepted. */
function isDuplicateReport({ get, update }: DispatcherContext, message: Report): boolean {
  if (message.cleared !== undefined) return false;
  if (isOutdated(get().lastReport, message)) return true;
  update((dispatcher) => ({ ...dispatcher, lastReport: summarizeReport(message) }));
  return false;
}

/**
 * Sends a violation update to an open ticket. If the signal cannot be delivered, the ticket is marked closed. That is
 * safe, because either the ticket has ended and its `closed` signal has not arrived yet, or an operator has terminated
 * its workflow on purpose.
 */
async function reportViolations(
  { context }: ReportContext,
  ticket: TicketId,
  violationUpdate: ViolationUpdate,
): Promise<void> {
  const { get, update } = context;
  if (!listOpenTickets(get()).some((open) => open.id === ticket)) return;
  if (await signalWorkflow(ticketWorkflowId(ticket), MESSAGES.sighting, violationUpdate)) return;
  const gone = { ticket, phase: 'gone', at: now(), fingerprints: [], target: null };
  update((dispatcher) => closeTicket(dispatcher, gone));
}

/** @param besides - Symptoms in the new ticket's scope that stay with another. */
async function openNewTicket(
  handling: ReportContext,
  target: string | null,
  violations: readonly Violation[],
  besides?: readonly Violation[],
) {
  const { input, context } = handling;
  const { get, update } = context;
  const dispatcher = get();
  const at = now();
  const id = ticketId(input.subject, dispatcher.nextNumber);
  const fault = { target, violations, at };
  const { earlier, recurrenceOf, flapping, flappingKey } = findEarlierTicket(dispatcher, fault, input.recurrenceMs);
  const newTicket: NewTicketInput = {
    id,
    subject: input.subject,
    at,
    violations,
    recurrenceOf,
    flapping,
    elsewhere: besides?.map(({ fingerprint }) => fingerprint),
  };
  const open: OpenTicket = { id, openedAt: at, target, active: violations };
  update((now_) => ({
    ...now_,
    nextNumber: now_.nextNumber + 1,
    tickets: [...now_.tickets, open],
    filed: [...now_.filed, { target: flappingKey, at, ticket: id }],
  }));
  const {
    times,
    recurrence: found,
    episodes,
    ...admission
  } = await bookkeepingActivities.admit.executeWithOptions({ summary: `load the limits and timings for ${id}` }, [
    {
      subject: input.subject,
      ticket: id,
      symptoms: violations.map(withoutDetails),
      earlier,
    },
  ]);
  // Symptoms that one ticket has given up must not go back to it, or to another that is open.
  const isReverterOpen = listOpenTickets(get()).some((one) => one.id === found?.returned?.ticket);
  const recurrence = besides && isReverterOpen ? undefined : found;
  // Only this version's activity returns `episodes`, so older histories keep their grouping without a patch.
  if (episodes && violations.some((one) => one.target === target && one.node === 'replaceable'))
    update((state) => updateTicket(state, id, (one) => ({ ...one, isReplaceable: true })));
  const isDifferent = episodes?.comparison?.likeness === 'different';
  const ticket: TicketInput = {
    filing: {
      ...newTicket,
      episodes,
      ...(isDifferent && { recurrenceOf: null }),
      ...(recurrence?.returned && { returned: recurrence.returned }),
    },
    admission,
    times,
  };
  if (recurrence && (await continueEarlierTicket(handling, recurrence, ticket))) return;
  // These episodes count the evidence of a ticket that could not be reopened after all.
  const own = episodes && found?.resolved ? openEpisodes(episodes.since, episodes.previousEnd) : episodes;
  await startTicket({ ...ticket, filing: { ...ticket.filing, episodes: own } });
}

/** Hands the violations to the ticket that has dealt with the same fault, and takes back the new ticket's number. */
async function continueEarlierTicket(
  handling: ReportContext,
  { returned, resolved }: Recurrence,
  input: TicketInput,
): Promise<boolean> {
  const { get, update } = handling.context;
  const { id, at, violations } = input.filing;
  const ticket = returned?.ticket ?? resolved?.id;
  if (!ticket) return false;
  const isOpen = listOpenTickets(get()).some((open) => open.id === ticket);
  if (
    !hasPatch('returned-changes-reopen') ||
    !(isOpen || (resolved && (await restartClosed(resolved, returned, input))))
  )
    return false;
  update((dispatcher) => ({
    ...uncountTicket(dispatcher, id),
    nextNumber: dispatcher.nextNumber - 1,
    tickets: dispatcher.tickets.flatMap((open) => (open.id !== id ? open : isOpen ? [] : { ...open, id: ticket })),
  }));
  if (isOpen)
    await applyDispatch(handling, { dispatch: { attach: [{ ticket, violations }], open: [], clear: [] }, at });
  return true;
}

const updateTicket = (
  dispatcher: DispatcherState,
  id: TicketId,
  change: (ticket: OpenTicket) => OpenTicket,
): DispatcherState => ({
  ...dispatcher,
  tickets: dispatcher.tickets.map((ticket) => (ticket.id === id ? change(ticket) : ticket)),
});

function describeDispatcher(dispatcher: DispatcherState): string {
  const { frozen, lastReport, refused } = dispatcher;
  const opened = dispatcher.pastFreezes?.at(-1);
  return [
    frozen ? `**Frozen** by ${escapeMarkdown(`${frozen.by}: ${frozen.reason}`)}` : 'Repairs are allowed.',
    ...(opened
      ? [
          escapeMarkdown(
            `Last unfrozen by ${opened.endedBy} at ${opened.endedAt}; was frozen by ${opened.by}: ${opened.reason}`,
          ),
        ]
      : []),
    ...(refused ? [escapeMarkdown(refused)] : []),
    ...getMaintenanceState(dispatcher).open.map(
      ({ id, target, until, by, reason, recorded }) =>
        `**Maintenance** ${escapeMarkdown(`${id} on ${target ?? 'all targets'} by ${by} until ${until}: ${reason}`)} (failures recorded: ${recorded.length})`,
    ),
    `Open tickets: ${
      listOpenTickets(dispatcher)
        .map((t) => t.id)
        .join(', ') || 'none'
    }`,
    `Last report from the monitor: ${lastReport?.at ?? 'none yet'}`,
  ].join('\n\n');
}
