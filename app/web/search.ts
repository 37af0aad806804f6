import * as z from 'zod';
import { SUBJECT_NAME } from '../../src/config/name.js';
import { isClosed, type Phase } from '../../src/domain/ticket/phases.js';
import type { SearchResults, TicketSummary } from './api/schemas.js';
import type { WebDeps } from './deps.js';
import { describeUnreadable, needsPerson, PAGE_SIZE, sanitiseListed, toOpenTickets } from './list-views.js';

const STATUS_FILTERS = {
  waiting: needsPerson,
  open: ({ phase }) => !isClosed(phase as Phase),
  resolved: ({ phase }) => phase === 'resolved',
  closed: ({ phase }) => isClosed(phase as Phase),
} satisfies Record<string, (ticket: TicketSummary) => boolean>;

export const MAX_SEARCH_LENGTH = 200;

/** A form sends a filter that is not set as an empty value. */
const orEmpty = <S extends z.ZodType>(schema: S) => schema.or(z.literal('')).optional();

export const SearchQuery = z.object({
  q: z.string().max(MAX_SEARCH_LENGTH).optional().describe('Words that must all occur, in any letter case.'),
  subject: orEmpty(z.string().regex(SUBJECT_NAME)),
  status: orEmpty(z.enum(['waiting', 'open', 'resolved', 'closed'])),
  severity: orEmpty(z.enum(['critical', 'high', 'medium', 'info'])),
  page: z.coerce.number().int().min(1).max(1_000_000).default(1),
});

export type SearchQuery = z.infer<typeof SearchQuery>;

/** Open tickets come first, the most urgent at the top. Closed tickets follow, newest first. */
export async function searchTickets(deps: WebDeps, query: SearchQuery): Promise<SearchResults> {
  const overview = await deps.overview.readLastKnown();
  const index = await deps.index.read(overview.tickets);
  const causes = new Map<string, string | undefined>(
    overview.tickets.map(({ ticket, belief }) => [ticket, belief?.cause]),
  );
  const open = toOpenTickets(deps, overview).tickets.map((listed) => ({ listed, keywords: causes.get(listed.ticket) }));
  const closed = index.tickets
    .filter(({ listed }) => !causes.has(listed.ticket))
    .sort(({ listed: a }, { listed: b }) => Number(a.openedAt < b.openedAt) - Number(a.openedAt > b.openedAt));
  const found = [...open, ...closed].filter(createMatcher(query));
  const { page } = query;
  return {
    total: found.length,
    page,
    pages: Math.ceil(found.length / PAGE_SIZE),
    tickets: found.slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE).map(({ listed }) => sanitiseListed(listed, deps)),
    unreadable: describeUnreadable(index.unreadable, deps),
    unsearched: index.unread,
  };
}

function createMatcher({ q = '', subject, status, severity }: SearchQuery) {
  const words = q.toLowerCase().split(/\s+/).filter(Boolean);
  return ({ listed, keywords = '' }: { readonly listed: TicketSummary; readonly keywords?: string }): boolean => {
    if (subject && !listed.ticket.startsWith(`${subject}/`)) return false;
    if ((status && !STATUS_FILTERS[status](listed)) || (severity && listed.severity !== severity)) return false;
    return words.every((word) =>
      `${listed.ticket} ${listed.status} ${listed.headline} ${listed.summary} ${keywords}`.toLowerCase().includes(word),
    );
  };
}
