import pTimeout from 'p-timeout';
import { parseTicketId, type TicketId } from '../../src/domain/ids.js';
import { summariseDiagnosis } from '../../src/domain/summary/diagnosis.js';
import { type Outcome, summariseOutcome } from '../../src/domain/summary/outcome.js';
import { listAllViolations } from '../../src/domain/ticket/ticket.js';
import type { Archive, ArchivedSummary } from '../../src/evidence/archive.js';
import { skipUnreadable, type UnreadableRecord } from '../../src/evidence/unreadable-record.js';
import { archivedStatus } from '../client/ticket-repository.js';
import { isIncident, type ScoredTicket, toScoredTicket } from '../score/scored-ticket.js';
import type { TicketSummary } from './api/schemas.js';
import { toTicketSummary } from './ticket-list-item.js';

/** The little that search, the overview and the score need from an archived ticket. Its text is not sanitised yet. */
export interface IndexedTicket {
  readonly listed: TicketSummary;
  /** Further words to search: the cause, the nodes, the checks and the fix. */
  readonly keywords: string;
  readonly outcome: Outcome | null;
  readonly isIncident: boolean;
  readonly scored: ScoredTicket | null;
  readonly usd: number;
}

export interface IndexSnapshot {
  readonly tickets: readonly IndexedTicket[];
  readonly unreadable: readonly UnreadableRecord[];
  /** The number of archived tickets that have not been read yet. */
  readonly unread: number;
}

/** Keeps the archive searchable in memory. It is built on first use, newest tickets first, and then kept current. */
export interface TicketIndex {
  /** @param open - Left out, because their archived record is about to be replaced. */
  read(open: readonly { readonly ticket: TicketId }[]): Promise<IndexSnapshot>;
  stop(): void;
}

/** After this, a request is answered from what has been read so far, and reading goes on in the background. */
const MAX_WAIT_MS = 1_500;

export function createTicketIndex(archive: Archive): TicketIndex {
  const entries = new Map<TicketId, IndexedTicket & { readonly version: string }>();
  const unreadable = new Map<TicketId, UnreadableRecord>();
  let queue: [id: TicketId, version: string][] = [];
  let updating: Promise<void> | undefined;

  async function update(open: ReadonlySet<TicketId>): Promise<void> {
    const versions = new Map([...(await archive.listVersions())].filter(([id]) => !open.has(id)));
    for (const known of [entries, unreadable]) for (const id of known.keys()) if (!versions.has(id)) known.delete(id);
    queue = sortOldestFirst([...versions].filter(([id, version]) => !isCurrent(entries.get(id), version)));
    for (let next = queue.pop(); next; next = queue.pop()) {
      const [id, version] = next;
      const record = await archive.loadSummary(id).catch(skipUnreadable(id, (found) => unreadable.set(id, found)));
      if (!record) continue;
      unreadable.delete(id);
      entries.set(id, { ...toIndexed(record), version });
    }
  }

  return {
    async read(open) {
      const isBuilding = updating !== undefined && queue.length > 0;
      updating ??= update(new Set(open.map(({ ticket }) => ticket))).finally(() => {
        updating = undefined;
      });
      if (!isBuilding) await pTimeout(updating, { milliseconds: MAX_WAIT_MS, message: false });
      const unread = queue.filter(([id]) => !entries.has(id)).length;
      return { tickets: [...entries.values()], unreadable: [...unreadable.values()], unread };
    },
    stop() {
      queue = [];
    },
  };
}

const isCurrent = (entry: (IndexedTicket & { readonly version: string }) | undefined, version: string): boolean =>
  entry?.version === version && entry.outcome !== null;

/** Without reading the records, the best guess at a ticket's age is how many later tickets its service has. */
function sortOldestFirst(tickets: readonly [TicketId, string][]): [TicketId, string][] {
  const parsed = tickets.map((entry) => ({ entry, subject: '', number: 0, ...parseTicketId(entry[0]) }));
  const newest = new Map<string, number>();
  for (const { subject, number } of parsed) newest.set(subject, Math.max(number, newest.get(subject) ?? 0));
  const getAge = ({ subject, number }: (typeof parsed)[number]) => (newest.get(subject) ?? 0) - number;
  return parsed.sort((a, b) => getAge(b) - getAge(a)).map(({ entry }) => entry);
}

function toIndexed(record: ArchivedSummary): IndexedTicket {
  const { ticket } = record;
  const { cause } = summariseDiagnosis(ticket);
  const outcome = summariseOutcome(ticket);
  const checks = listAllViolations(ticket).flatMap(({ invariant, target }) => [invariant, target]);
  return {
    listed: toTicketSummary(archivedStatus(record)),
    keywords: [...new Set([cause?.name, cause?.target, outcome?.text, ...checks])].join(' '),
    outcome,
    isIncident: isIncident(ticket),
    scored: toScoredTicket(record),
    usd: ticket.spent.usd,
  };
}
