import { html } from 'hono/html';
import { formatCountWithNoun } from '../../../src/domain/render/format-values.js';
import type { SearchResults, TicketSummary } from '../api/schemas.js';
import { getTicketPath } from '../links.js';
import { MAX_SEARCH_LENGTH, type SearchQuery } from '../search.js';
import { renderSelect } from './forms.js';
import { type Html, renderPage, type Viewer } from './layout.js';
import { formatTimeSince, renderBadge, renderSentence } from './parts.js';

export const renderTicketList = (tickets: readonly TicketSummary[], { now }: Viewer): Html =>
  html`<ul class="rows tickets">${tickets.map(
    ({
      ticket,
      status,
      severity,
      openedAt,
      headline,
      effectOf,
    }) => html`<li id="ticket-${ticket}"${tickets.some((lead) => lead.ticket === effectOf) && html` class="effect"`}>
<span class="badges">${renderBadge(status)} ${severity && renderBadge(severity)}</span>
<a href="${getTicketPath(ticket)}">${renderSentence(headline)}</a>
<span class="dim">${ticket} · ${formatTimeSince(openedAt, now)}</span></li>`,
  )}</ul>`;

export const renderUnreadable = (records: SearchResults['unreadable']): Html[] =>
  records.map(
    ({ ticket, code, message }) =>
      html`<p class="alert alert-warning py-2">${ticket} is not listed: ${code} ${message}</p>`,
  );

const STATUSES = { '': 'Any status', waiting: 'Needs a person', open: 'Open', resolved: 'Resolved', closed: 'Closed' };
const SEVERITIES = { '': 'Any severity', critical: 'Critical', high: 'High', medium: 'Medium', info: 'Info' };

export function renderTicketsPage(
  found: SearchResults,
  query: SearchQuery,
  services: readonly string[],
  viewer: Viewer,
): Html {
  const { total, page, pages, tickets, unreadable, unsearched } = found;
  const { q = '', subject = '', status = '', severity = '' } = query;
  const names = Object.fromEntries([...services, subject].filter(Boolean).map((name) => [name, name]));
  const link = (to: number, label: string) =>
    to >= 1 &&
    to <= pages &&
    html`<a href="/tickets?${new URLSearchParams({ q, subject, status, severity, page: `${to}` })}">${label}</a>`;
  const none = q || subject || status || severity ? 'No ticket matches.' : 'There are no tickets yet.';
  return renderPage(
    { title: 'Tickets', viewer, section: 'Tickets', isLive: page === 1 },
    html`<h1>${formatCountWithNoun(total, 'ticket')}</h1>
<form id="filters" class="filters" action="/tickets" data-key="filters" aria-label="Filters">
<input class="form-control" type="search" name="q" value="${q}" maxlength="${MAX_SEARCH_LENGTH}" placeholder="Node, cause, check or fix" aria-label="Words to search for">
${renderSelect('Service', 'subject', { '': 'Any service', ...names }, subject)}
${renderSelect('Status', 'status', STATUSES, status)}
${renderSelect('Severity', 'severity', SEVERITIES, severity)}
<button class="btn btn-primary">Search</button>
</form>
${renderUnreadable(unreadable)}
${unsearched > 0 && html`<p class="alert alert-secondary py-2">Still reading ${formatCountWithNoun(unsearched, 'older ticket')}.</p>`}
<div class="card"><div class="card-body py-2">${tickets.length > 0 ? renderTicketList(tickets, viewer) : html`<p class="my-2">${none}</p>`}</div></div>
${pages > 1 && html`<nav class="d-flex justify-content-center gap-3 mt-3" aria-label="Pages">${link(page - 1, '← Previous')}<span>Page ${page} of ${pages}</span>${link(page + 1, 'Next →')}</nav>`}`,
  );
}
