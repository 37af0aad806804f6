import { getHeadline } from '../../src/domain/summary/diagnosis.js';
import type { Ticket } from '../../src/domain/ticket/ticket.js';
import type { FailedActivity } from '../activity-options.js';
import { escalate } from './escalate.js';
import { dropProposal } from './pending.js';
import { getRecoveryCheckOrigin } from './recovery.js';
import type { TicketRun } from './run.js';

/** A store that takes the archive but no evidence would otherwise make the ticket fail and page for ever. */
const MAX_RESUMPTIONS = 5;

/** Hands over a ticket because Medic's own work failed. Whoever is paged needs the service's trouble first. */
export function escalateFailure(run: TicketRun, what: string, { why, isStoreLost }: FailedActivity): Promise<void> {
  const reason = `${getHeadline(run.ticket).replace(/\.$/, '')}; ${what}: ${why}`;
  const awaitsStore = isStoreLost ? chooseResumption(run) : undefined;
  return escalate(run, awaitsStore ? `${reason} This ticket resumes when the storage is back` : reason, {
    awaitsStore,
  });
}

/** Only reads are repeated. A plan or a rollback that has begun stays with the person. */
function chooseResumption(run: TicketRun): Ticket['awaitsStore'] {
  const { phase, pending, trail } = run.ticket;
  const earlier = trail.events.filter(
    (event) => event.type === 'moved' && (event.why === 'resumed' || event.why === 'resumedVerifying'),
  );
  if (earlier.length >= MAX_RESUMPTIONS || pending?.ran || phase === 'remediating' || phase === 'undoing')
    return undefined;
  return phase === 'verifying' && !getRecoveryCheckOrigin(run) ? 'resumedVerifying' : 'resumed';
}

export function resumeFailedWork(run: TicketRun): void {
  const { awaitsStore, pending } = run.ticket;
  if (!awaitsStore) return;
  if (pending) dropProposal(run, { end: 'expired', note: 'the shared storage was lost while the plan was checked' });
  run.updateState({ brief: null });
  run.transition(awaitsStore, 'the shared storage is responding again');
}
