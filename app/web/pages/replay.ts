import { html } from 'hono/html';
import type { Setback } from '../../../src/domain/replay/setback.js';
import type { Ending, TurnComparison } from '../../../src/domain/replay/summary.js';
import type { TurnSummary } from '../../../src/domain/replay/turns.js';
import type { ReplayView } from '../api/replay-route.js';
import { getTicketPath } from '../links.js';
import { renderSelect } from './forms.js';
import { type Html, renderPage, type Viewer } from './layout.js';
import { renderBadge, renderCard, renderFold, renderList, renderProse } from './parts.js';
import { renderBackLink } from './turn.js';

export function renderReplayPage(view: ReplayView, viewer: Viewer): Html {
  const { ticket, headline, recorded, now, setback, missingTurns, turns, caveats } = view;
  const path = getTicketPath(ticket);
  return renderPage(
    { title: `Replay of ${ticket}`, viewer, section: 'Tickets' },
    html`${renderBackLink(ticket)}
<h1>${headline}</h1>
<p class="dim">Medic reran today's rules on the evidence that ${ticket} recorded. It called no model and touched no host.</p>
<div class="stack">
<div class="row g-3">${renderEnding('What happened', recorded)}${renderEnding('What would happen now', now)}</div>
${setback && renderSetback(path, setback)}
${turns.length > 0 && renderCard('Turn by turn', html`${missingTurns && html`<p class="dim">${missingTurns}</p>`}${renderTurnChoice(view)}${turns.map((turn) => renderTurn(path, turn, setback))}`)}
${caveats.length > 0 && renderFold('caveats', `What the recording lacks (${caveats.length})`, renderList(caveats))}
</div>`,
  );
}

const renderEnding = (title: string, { text }: Ending): Html =>
  html`<div class="col-md-6">${renderCard(title, html`<p class="mb-0">${renderProse(text)}</p>`, 'h-100')}</div>`;

const renderSetback = (path: string, { turn, text, errors }: Setback): Html =>
  renderCard(
    'Where it went wrong',
    html`<p><b>Turn ${turn}.</b> ${renderProse(text)}</p>
${errors.map((error) => html`<div class="dim">${error.source}</div><div class="code"><div>${error.text}</div></div>`)}
<a class="btn btn-primary" href="${path}/turns/${turn}#restart">Restart from turn ${turn}…</a>`,
    'border-warning',
  );

function renderTurnChoice({ ticket, turns, from }: ReplayView): Html {
  const choices = turns.filter(({ recorded }) => recorded).map(({ turn }) => [turn, `From turn ${turn}`]);
  return html`${
    choices.length > 1 &&
    html`<form class="d-inline-flex gap-2 mb-2" action="${getTicketPath(ticket)}/replay">${renderSelect('First turn to replay', 'turn', Object.fromEntries(choices), String(from))}<button class="btn btn-plain">Replay</button></form>`
  }`;
}

const ONE_SIDED = { kept: 'Not rerun.', same: 'The same.', unknown: 'Not known.' };

function renderTurn(path: string, { turn, change, recorded, now }: TurnComparison, setback: Setback | null): Html {
  const isDifferent = change === 'different';
  const page = `${path}/turns/${turn}`;
  return html`<section class="border-top py-2">
<div class="d-flex flex-wrap gap-2 align-items-baseline mb-1"><h3 class="h6 fw-semibold mb-0">${recorded ? html`<a href="${page}">Turn ${turn}</a>` : `Turn ${turn}`}</h3>${setback?.turn === turn && renderBadge('went wrong')}${isDifferent && renderBadge('different')}${recorded && html`<a class="ms-auto" href="${page}#restart">Restart from this turn</a>`}</div>
<div class="row gy-2">
<div class="col-md-6">${renderDecision('Recorded', recorded)}</div>
<div class="col-md-6">${isDifferent ? renderDecision('Now', now) : html`<div class="dim">Now</div>${ONE_SIDED[change]}`}</div>
</div>
</section>`;
}

function renderDecision(side: string, turn: TurnSummary | null): Html {
  if (!turn) return html`<div class="dim">${side}</div>There is no such turn.`;
  const { by, cause, brief, results } = turn;
  return html`<div class="dim">${side}${by && `, by ${by === 'rules' ? 'the rules' : by}`}</div>
${cause && html`<div><b>Cause:</b> ${renderProse(cause.claim)}</div>`}
<div><b>Decision:</b> ${renderProse(brief)}</div>
${results.length > 0 && html`<ul class="mb-0 ps-3">${results.map((result) => html`<li class="sentence">${renderProse(result)}</li>`)}</ul>`}`;
}
