import { html } from 'hono/html';
import { formatCountWithNoun } from '../../../src/domain/render/format-values.js';
import { explainScore, formatCells, getScoreHeadline, SCORE_COLUMNS } from '../../score/describe.js';
import type { Tally } from '../../score/score.js';
import type { ScoreView } from '../score-view.js';
import { type Html, renderPage, type Viewer } from './layout.js';
import { renderCard, renderProse } from './parts.js';
import { renderTicketList, renderUnreadable } from './tickets.js';

export function renderScorePage(view: ScoreView, viewer: Viewer): Html {
  const { subject, score, unreadable, unread } = view;
  return renderPage(
    { title: 'Score', viewer, section: 'Score', isLive: unread > 0 },
    html`${subject && html`<p class="mb-1"><a href="/score">All services</a> / ${subject}</p>`}
<h1 class="mb-3">${getScoreHeadline(score.total)}</h1>
${renderUnreadable(unreadable)}
${unread > 0 && html`<p class="alert alert-secondary py-2">These figures do not include ${formatCountWithNoun(unread, 'older ticket')} yet.</p>`}
${score.services.length > 0 && renderScore(view, viewer)}`,
  );
}

function renderScore(view: ScoreView, viewer: Viewer): Html {
  const { total, services, weeks, unrated } = view.score;
  const serviceRows = services.map((row) =>
    renderRow(html`<a href="${getScorePath(row.subject)}">${row.subject}</a>`, row),
  );
  const terms = Object.entries(explainScore(total)).map(
    ([term, text]) => html`<dt>${term}</dt><dd>${renderProse(text)}</dd>`,
  );
  return html`<div class="stack">
${renderTable('By week', 'Week of', [renderRow('All time', total), ...weeks.map((row) => renderRow(row.week, row))])}
${!view.subject && renderTable('By service', 'Service', serviceRows)}
<div id="unrated" class="columns">
${unrated.length > 0 && renderCard(`${unrated.length} unrated`, renderUnrated(view, viewer))}
${renderCard('What the figures mean', html`<dl class="mb-0">${terms}</dl>`)}
</div></div>`;
}

const getScorePath = (subject: string): string => `/score?${new URLSearchParams({ subject })}`;

const renderUnrated = ({ subject, unrated, nextPage }: ScoreView, viewer: Viewer): Html =>
  html`${renderTicketList(unrated, viewer)}${nextPage && html`<a href="${getScorePath(subject)}&page=${nextPage}#unrated">Older tickets</a>`}`;

const renderTable = (title: string, first: string, rows: readonly Html[]): Html =>
  renderCard(
    title,
    html`<div class="table-responsive" role="region" aria-label="${title}" tabindex="0"><table class="table table-sm text-end text-nowrap mb-0">
<thead><tr><th class="text-start position-sticky start-0">${first}</th>${Object.keys(SCORE_COLUMNS).map((head) => html`<th>${head}</th>`)}</tr></thead>
<tbody>${rows}</tbody></table></div>`,
  );

const renderRow = (name: string | Html, tally: Tally): Html =>
  html`<tr><th scope="row" class="text-start position-sticky start-0">${name}</th>${formatCells(tally).map((cell) => html`<td>${cell}</td>`)}</tr>`;
