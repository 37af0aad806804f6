import { parseTicketId, type TicketId, ticketId } from '../../../src/domain/ids.js';
import type { Archive } from '../../../src/evidence/archive.js';
import { skipUnreadable } from '../../../src/evidence/unreadable-record.js';
import { listExecutedActions, loadArchivedRecording, type Recording } from './recording.js';
import type { KnownRuns } from './reevaluate.js';

export interface KnownRunsOptions {
  /** The local archive, or `null` if the ticket may come from another Medic instance. */
  readonly archive: Archive | null;
  /** Additional recordings, which do not have to be in the archive. */
  readonly own: readonly Recording[];
}

/**
 * Collects the actions run by all tickets that are recorded locally. The returned function takes a ticket ID. It
 * returns those actions, and the IDs of the same service's earlier tickets that have no recording.
 */
export async function loadKnownRuns({ archive, own }: KnownRunsOptions): Promise<(of: TicketId) => KnownRuns> {
  const known = new Map<TicketId, Recording>(own.map((recording) => [recording.input.filing.id, recording]));
  for (const id of (await archive?.ids()) ?? []) {
    // A ticket whose record is unreadable counts as missing.
    const archived = known.has(id) ? null : await archive?.load(id).catch(skipUnreadable(id, () => {}));
    const recording = archive && archived && (await loadArchivedRecording(archived, archive));
    if (recording) known.set(id, recording);
  }
  const acts = [...known.values()].flatMap(listExecutedActions);
  return (ticketId) => ({ acts, missing: listOlderTicketIds(ticketId).filter((id) => !known.has(id)) });
}

/** Lists the IDs of the same service's earlier tickets. A service's tickets are numbered without gaps. */
function listOlderTicketIds(id: TicketId): TicketId[] {
  const { subject, number } = parseTicketId(id) ?? { subject: '', number: 1 };
  return Array.from({ length: number - 1 }, (_, i) => ticketId(subject, i + 1));
}
