import { EMPTY_KNOWLEDGE, isKnowledgeEmpty } from '../../src/domain/diagnosis/memory.js';
import { toStoredTicket } from '../../src/domain/stored-keys.js';
import { listWaitingEffects } from '../../src/domain/summary/incident.js';
import { catchActivityFailure, memoryActivities } from '../activity-options.js';
import type { TicketRun } from './run.js';

/** Looks up relevant earlier incidents and runbooks. The ticket continues even if they cannot be read. */
export async function recallPastIncidents(run: TicketRun): Promise<void> {
  const { id: ticket, openedAt, violations } = run.ticket;
  run.recalledFor = listNamingSymptoms(run);
  const recalled = await catchActivityFailure(
    memoryActivities.recall.executeWithOptions({ summary: 'search past incidents and runbooks' }, [
      { ticket, openedAt, violations },
    ]),
  );
  if (!recalled.ok) return run.recordEvent({ type: 'recalled', memory: EMPTY_KNOWLEDGE, failure: recalled.why });
  const { earlierTodos, ...memory } = recalled.value;
  run.updateState({ earlierTodos });
  const hasNotes = !isKnowledgeEmpty(memory);
  if (hasNotes || memory.runbooks || memory.isSearchable) run.updateState({ memory });
  if (hasNotes) run.recordEvent({ type: 'recalled', memory });
}

const listNamingSymptoms = ({ ticket }: TicketRun): string[] =>
  ticket.violations.flatMap(({ alert, runbook, fingerprint }) => (alert || runbook ? fingerprint : []));

/** Looks up the runbooks of symptoms and effects that joined later. */
export async function recallNewRunbooks(run: TicketRun): Promise<void> {
  const { id: ticket, violations, memory } = run.ticket;
  const effects = listWaitingEffects(run.ticket).map((one) => one.ticket);
  const sources = [...listNamingSymptoms(run), ...effects];
  if (!memory || sources.every((one) => run.recalledFor.includes(one))) return;
  run.recalledFor = sources;
  const recalled = await catchActivityFailure(
    memoryActivities.recall.executeWithOptions({ summary: 'look up the runbooks of new symptoms' }, [
      { ticket, violations, effects },
    ]),
  );
  const runbooks = recalled.ok && recalled.value.runbooks;
  if (runbooks) run.updateState({ memory: { ...memory, runbooks } });
}

/** Drafts the post-mortem and a playbook for a finished ticket. An operator edits them, and later tickets use them. */
export async function draftTicketPostMortem(run: TicketRun): Promise<void> {
  const drafted = await catchActivityFailure(
    memoryActivities.learn.executeWithOptions(
      { summary: run.describeRow('draft the post-mortem'), startToCloseTimeout: '90s' },
      [{ ticket: toStoredTicket(run.ticket) }],
    ),
  );
  if (!drafted.ok)
    return run.recordEvent({ type: 'drafted', file: null, note: `no post-mortem was drafted: ${drafted.why}` });
  const { playbook, recovery, todos, ...postMortem } = drafted.value;
  run.updateState({ recovery, ...(todos && { todos }) });
  if (recovery || todos?.some(({ done }) => done)) run.publishStatus(`closed: ${run.ticket.phase}`);
  if (postMortem.file !== null || postMortem.note !== '') run.recordEvent({ type: 'drafted', ...postMortem });
  if (playbook) run.recordEvent({ type: 'drafted', ...playbook });
}
