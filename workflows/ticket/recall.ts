import { patched } from '@temporalio/workflow';
import { EMPTY_KNOWLEDGE, isKnowledgeEmpty, type PostMortemDraftResult } from '../../src/domain/diagnosis/memory.js';
import { catchActivityFailure, memoryActivities } from '../activity-options.js';
import type { TicketRun } from './run.js';

/** Looks up relevant earlier incidents and runbooks. An unreadable folder does not block the ticket. */
export async function recallPastIncidents(run: TicketRun): Promise<void> {
  if (!patched('remembers')) return;
  const { id: ticket, violations } = run.ticket;
  const memory = await catchActivityFailure(
    memoryActivities.recall.executeWithOptions({ summary: 'search past incidents and runbooks' }, [
      { ticket, violations },
    ]),
  );
  if (typeof memory === 'string')
    return run.recordEvent({ type: 'recalled', memory: EMPTY_KNOWLEDGE, failure: memory });
  if (isKnowledgeEmpty(memory)) return;
  run.updateState({ memory });
  run.recordEvent({ type: 'recalled', memory });
}

/** Drafts the post-mortem for a finished ticket. An operator edits it, and later tickets read it. */
export async function draftTicketPostMortem(run: TicketRun): Promise<void> {
  if (!patched('learns')) return;
  const drafted = await catchActivityFailure<PostMortemDraftResult>(
    memoryActivities.learn.executeWithOptions({ summary: 'draft the post-mortem' }, [{ ticket: run.ticket }]),
  );
  if (typeof drafted === 'string')
    run.recordEvent({ type: 'drafted', file: null, note: `no post-mortem was drafted: ${drafted}` });
  else if (drafted.file !== null || drafted.note !== '') run.recordEvent({ type: 'drafted', ...drafted });
}
