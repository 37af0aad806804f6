import { html } from 'hono/html';
import { instant } from '../../../src/domain/ids.js';
import { formatUtcTime } from '../../../src/domain/render/format-time.js';
import { listChangeNotes, type ShownChange } from '../../../src/domain/summary/changes.js';
import type { TicketDetail } from '../api/schemas.js';
import type { Html, Viewer } from './layout.js';
import { renderCard, renderFold } from './parts.js';

/** Once there is a cause, the changes are for a reader who doubts it, so they are folded. */
export function renderChanges({ structuredSummary: { changes, cause } }: TicketDetail, { now }: Viewer): Html {
  if (!changes) return html``;
  const renderChange = ({ at, lead, text, url }: ShownChange) =>
    html`<li><span class="dim">${formatUtcTime(at, instant(now))}, ${lead}:</span> ${text} ${renderLink(url)}</li>`;
  const body = html`<ul class="plain text-break">${changes.list.map(renderChange)}${listChangeNotes(changes).map((note) => html`<li class="dim">${note}</li>`)}</ul>`;
  return cause && cause.certainty !== 'suspected' && changes.list.length > 0
    ? html`<div class="card card-body py-2">${renderFold('changes', `Changes (${changes.list.length})`, body)}</div>`
    : renderCard('Changes', body);
}

/** The link is named after its host, so that reported text cannot disguise it. */
const renderLink = (url: string | null): Html =>
  url && URL.canParse(url) ? html`<a href="${url}" rel="noreferrer nofollow">${new URL(url).host}</a>` : html``;
