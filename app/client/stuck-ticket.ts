import type { Client } from '@temporalio/client';
import { type TicketId, ticketWorkflowId } from '../../src/domain/ids.js';
import { negateVerdict, type Verdict } from '../../src/domain/monitor/reading.js';
import { listRemainingSteps, type StepObservation, type StuckTicket } from '../../src/domain/ticket/stuck.js';
import type { ActionInput, ActionOutcome, StepReconciliation } from '../../workflows/activity-contract.js';
import type { TicketInput } from '../../workflows/contract.js';
import { decodePayload, type HistoryEvent, readActivityOutcome, wasRedirected } from '../replay/whatif/recorded-run.js';
import { fetchHistory } from './history.js';

/**
 * Describes a stuck ticket from its history alone, because its workflow cannot answer queries.
 *
 * @param reason - Why it is stuck. Defaults to the error of its last workflow task.
 */
export async function readStuckTicket(client: Client, ticket: TicketId, reason?: string): Promise<StuckTicket> {
  const events = (await fetchHistory(client, ticketWorkflowId(ticket))).events ?? [];
  return { ticket, reason: reason ?? findTaskFailure(events), applied: listRemainingSteps(listObservations(events)) };
}

function findTaskFailure(events: readonly HistoryEvent[]): string {
  const last = events.findLast(
    (event) => event.workflowTaskFailedEventAttributes ?? event.workflowTaskCompletedEventAttributes,
  );
  const message = last?.workflowTaskFailedEventAttributes?.failure?.message;
  return message?.split('\n')[0] ?? 'its workflow tasks keep timing out, as on an overloaded worker';
}

/** Lists what the history says about each step: those of earlier runs, and every `act` and `settle` activity. */
function listObservations(events: readonly HistoryEvent[]): StepObservation[] {
  const input = decodePayload<TicketInput>(events[0]?.workflowExecutionStartedEventAttributes?.input?.payloads?.[0]);
  const carried = (input?.carried?.ticket.applied ?? []).map(
    (step, index): StepObservation => ({
      proposal: step.ran?.proposal ?? '',
      number: step.ran?.step ?? index,
      step,
      inEffect: 'yes',
    }),
  );
  const results = new Map(events.flatMap((event) => readActivityOutcome(event) ?? []).map((end) => [end.of, end]));
  const observed = events.flatMap(({ eventId, activityTaskScheduledEventAttributes: scheduled }): StepObservation[] => {
    const name = scheduled?.activityType?.name;
    if (name !== 'act' && name !== 'settle') return [];
    const ref = decodePayload<Pick<ActionInput, 'proposal' | 'step' | 'try' | 'plan'>>(scheduled?.input?.payloads?.[0]);
    const end = results.get(Number(eventId));
    if (wasRedirected(end)) return [];
    const result =
      end?.kind === 'completed' ? decodePayload<ActionOutcome | StepReconciliation>(end.result) : undefined;
    const done = didTakeEffect(result);
    // A check that found out nothing leaves the step as it was.
    if (!ref || (name === 'settle' && done === 'unknown')) return [];
    const about = { proposal: ref.proposal, number: ref.step };
    if (typeof ref.try === 'string') return [{ ...about, inEffect: negateVerdict({ verdict: done }).verdict }];
    return [{ ...about, step: ref.plan, inEffect: done }];
  });
  return [...carried, ...observed];
}

function didTakeEffect(result: ActionOutcome | StepReconciliation | undefined): Verdict {
  if (!result) return 'unknown';
  if ('done' in result) return result.entry === 'none' && result.done === 'unknown' ? 'no' : result.done;
  // A command that failed may have done part of its work.
  return ({ ok: 'yes', refused: 'no', failed: 'unknown' } as const)[result.outcome];
}
