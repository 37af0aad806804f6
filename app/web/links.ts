import { isImplicitSubject, type TicketId } from '../../src/domain/ids.js';

/** Returns the path of a ticket's page. Ticket IDs contain no characters that need escaping. */
export const getTicketPath = (ticket: TicketId | string): string => `/tickets/${ticket}`;

/** An implicit subject has no health to show, only tickets. */
export const getSubjectPath = (subject: string): string =>
  isImplicitSubject(subject) ? `/tickets?subject=${subject}` : `/subjects/${subject}`;

export const getPageUrl = (origin: string, ticket: TicketId | null): string =>
  `${origin}${ticket === null ? '/' : getTicketPath(ticket)}`;

/** Returns the address of a ticket's page, up to the ticket's ID. */
export const getTicketsUrl = (origin: string): string => `${origin}${getTicketPath('')}`;
