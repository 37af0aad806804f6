import {
  type ChangeLogState,
  describeUnreadableLog,
  isChangesQuery,
} from '../../src/domain/change-log/ticket-changes.js';
import { DIFF_API } from '../../src/domain/drift/comparison.js';
import { getLatest, type Instant } from '../../src/domain/ids.js';
import { withoutDetails } from '../../src/domain/monitor/violation.js';
import { listCurrentEvidence } from '../../src/domain/ticket/retry.js';
import { getSymptomStart, listAllViolations, type Ticket } from '../../src/domain/ticket/ticket.js';
import { addMs } from '../../src/domain/ticket/waits.js';
import { catchActivityFailure, changeActivities } from '../activity-options.js';
import type { TicketRun } from './run.js';

/** A pipeline often reports its deploy when it ends, after the fault has begun. */
const LATE_READS_MS = [20_000, 120_000];
const MAX_VIOLATIONS = 20;
const MAX_COMPARISONS = 4;

/** Returns when the log is next due outside a turn: with each fresh look, and twice after an investigation has begun. */
export function getNextChangesRead({ changes, agentRun, episodes, openedAt }: Ticket): Instant | null {
  if (!changes || agentRun) return null;
  const began = getLatest(openedAt, episodes?.restartedAt.at(-1));
  const times = [episodes?.comparison?.at ?? [], ...LATE_READS_MS.map((ms) => addMs(began, ms))].flat();
  return times.sort().find((at) => at > (changes.readAt ?? openedAt)) ?? null;
}

/** Reads the ticket's changes afresh. For a model, they also become evidence, unless it has the same list already. */
export async function readChanges(run: TicketRun, reader?: 'model'): Promise<ChangeLogState | undefined> {
  const { ticket } = run;
  if (!ticket.changes || ticket.agentRun) return undefined;
  const [readAt, symptomAt] = [run.now(), getSymptomStart(ticket)];
  run.updateState({ changes: { ...ticket.changes, readAt } });
  const comparisons = listCurrentEvidence(ticket).flatMap(({ call, sha256 }) =>
    call?.kind === 'http' && call.api === DIFF_API && !call.path.includes('?') ? sha256 : [],
  );
  const answer = await catchActivityFailure(
    changeActivities.listChanges.executeWithOptions({ summary: 'list the recent changes' }, [
      {
        ticket: ticket.id,
        symptomAt,
        violations: listAllViolations(ticket).slice(0, MAX_VIOLATIONS).map(withoutDetails),
        forModel: reader && { comparisons: comparisons.slice(0, MAX_COMPARISONS) },
      },
    ]),
  );
  const { changes, evidence } = answer.ok
    ? answer.value
    : { changes: { list: [], omitted: 0, gap: describeUnreadableLog(answer.why) }, evidence: undefined };
  const isLost = changes.list.length === 0 && changes.gap !== undefined;
  // What was read before is still true. A read that began later has the last word.
  const before = run.ticket.changes ?? ticket.changes;
  const kept = isLost && before.symptomAt === symptomAt ? { ...before, gap: changes.gap } : changes;
  if (before.readAt === readAt) run.updateState({ changes: { ...kept, readAt, symptomAt } });
  if (!evidence) return isLost ? 'unreadable' : changes.list.length === 0 && !changes.isCut ? 'empty' : 'searchable';
  const isKnown = listCurrentEvidence(run.ticket).some(
    (one) => isChangesQuery(one.call) && one.sha256 === evidence.sha256,
  );
  if (!isKnown) run.storeEvidence('recent changes', [evidence]);
  return 'listed';
}
