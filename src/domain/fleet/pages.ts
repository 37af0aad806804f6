import { getTicketSubject, type Instant, msBetween, type TicketId } from '../ids.js';
import { addMs } from '../ticket/waits.js';
import { type GateChange, type GateState, INCIDENT_WINDOW_MS, type Page } from './state.js';

export type PageClaim = Pick<Page, 'ticket' | 'since' | 'signs'>;

/**
 * How long a page outlasts the latest of its tickets to close. Someone who works through them is not paged again, and
 * the tickets that they leave behind are not forgotten.
 */
const AFTERGLOW_MS = 2 * 60_000;

/** An alert's page says nothing of what Medic did, so a page with the first sign never covers one with the second. */
export const SIGNS = { leftToAlert: 'left to an alert', afterRepair: 'after a repair' };

/**
 * Decides whether a ticket pages. It does not if another service's ticket, which began at about the same time, has
 * paged for everything that this one has observed.
 *
 * @param incidentPage - A page that covers the ticket whatever it has observed.
 * @returns `coveredBy` is that other ticket, or `null` if this one has to page.
 */
export function claimPage(
  state: GateState,
  claim: PageClaim,
  incidentPage?: Page,
): { readonly state: GateState; readonly coveredBy: TicketId | null } {
  const { ticket, since, signs } = claim;
  // An alert has told no one that the same fault is elsewhere too.
  const canCover = (page: Page) => signs.includes(SIGNS.leftToAlert) || !page.signs.includes(SIGNS.leftToAlert);
  const alike = state.pages.filter((page) => canCover(page) && signs.every((sign) => page.signs.includes(sign)));
  const own = alike.find((page) => page.ticket === ticket && !page.until);
  // Old histories hold claims without `signs`, and those have no incident.
  const isNews = incidentPage?.signs.includes(SIGNS.leftToAlert) && signs.includes(SIGNS.afterRepair);
  const cover =
    own ??
    (isNews ? undefined : incidentPage) ??
    alike.find(
      (page) =>
        getTicketSubject(page.ticket) !== getTicketSubject(ticket) &&
        Math.abs(msBetween(page.since, since)) <= INCIDENT_WINDOW_MS &&
        (!page.until || page.covers.includes(ticket)),
    );
  const pages = state.pages
    .filter((page) => page === own || page.ticket !== ticket || page.covers.length > 0)
    .map((page) => {
      const others = page.covers.filter((other) => other !== ticket);
      return { ...page, covers: page === cover && !own ? [...others, ticket] : others };
    });
  return {
    state: { ...state, pages: cover ? pages : [...pages, { ticket, since, signs, covers: [] }] },
    coveredBy: cover && !own ? cover.ticket : null,
  };
}

export const leavePages = (state: GateState, ticket: TicketId, now: Instant): GateState => ({
  ...state,
  pages: state.pages.map((page) => {
    const isProgress = page.until ? page.covers.includes(ticket) : page.ticket === ticket;
    const covers = page.covers.filter((other) => other !== ticket);
    return { ...page, covers, ...(isProgress && { until: addMs(now, AFTERGLOW_MS) }) };
  }),
});

export function settlePages(state: GateState, now: Instant): GateChange {
  const over = state.pages.filter(({ until, covers }) => until && (until <= now || covers.length === 0));
  return {
    state: { ...state, pages: state.pages.filter((page) => !over.includes(page)) },
    news: over.flatMap(({ covers }) => covers.map((ticket) => ({ ticket, what: 'uncovered' as const }))),
  };
}
