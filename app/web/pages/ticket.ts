import { html } from 'hono/html';
import { getTicketSubject, type TicketId } from '../../../src/domain/ids.js';
import { formatUtcTime } from '../../../src/domain/render/format-time.js';
import { formatCountWithNoun } from '../../../src/domain/render/format-values.js';
import { formatAge } from '../../../src/domain/text/age.js';
import { MAX_NOTE_LENGTH } from '../../../src/domain/ticket/interventions.js';
import type { Card, Plot, TicketDetail } from '../api/schemas.js';
import { getSubjectPath, getTicketPath } from '../links.js';
import { renderEnrolmentHelp, renderSignerField, renderTextAction } from './forms.js';
import { formatTimeSince, type Html, renderBadge, renderPage, type Viewer } from './layout.js';
import { type EvidenceLinks, renderBriefTimeline, renderSections } from './sections.js';

/** Minimum width of a bar, as a percentage of the plot, so that a single sample is visible. */
const MIN_WIDTH = 0.6;
const MAX_DESCRIBED_SPANS = 6;
/** Bars are short for passing checks and tall for failing checks, so that they can be told apart without colour. */
const BARS = { passing: { y: 22, height: 8 }, failing: { y: 4, height: 26 } } as const;

function renderPlot({ from, to, checks, actions }: Plot): Html {
  const length = Math.max(1, Date.parse(to) - Date.parse(from));
  const getX = (at: string) => Math.min(100 - MIN_WIDTH, (100 * (Date.parse(at) - Date.parse(from))) / length);
  const percent = (value: number) => `${value.toFixed(2)}%`;
  const renderSpan = (span: Plot['checks'][number]['spans'][number]) => {
    const width = Math.max(MIN_WIDTH, (100 * (Date.parse(span.to) - Date.parse(span.from))) / length);
    const { y, height } = BARS[span.state];
    return html`<rect class="${span.state}" x="${percent(getX(span.from))}" width="${percent(width)}" y="${y}" height="${height}"/>`;
  };
  const marks = actions
    .map((at) => percent(getX(at)))
    .map((x) => html`<line class="repair" x1="${x}" x2="${x}" y1="0" y2="34"/>`);
  return html`<div class="plot">
${checks.map(
  ({ name, spans }) => html`<div class="id">${name}</div>
<svg role="img" aria-label="${name}: ${describeSpans(spans, to)}" width="100%" height="34">
<line class="unknown" x1="0" x2="100%" y1="26" y2="26"/>${spans.map(renderSpan)}${marks}
</svg>`,
)}
<div class="axis"><span>${formatUtcTime(from, to)}</span><span>${formatUtcTime(to, to)}</span></div>
<ul class="legend"><li class="passing">passing</li><li class="failing">failing</li><li class="unknown">unknown</li>${actions.length > 0 && html`<li class="repair">repair step</li>`}</ul>
</div>`;
}

const describeSpans = (spans: Plot['checks'][number]['spans'], now: string): string =>
  [
    ...spans
      .slice(-MAX_DESCRIBED_SPANS)
      .map(({ state, from, to }) => `${state} from ${formatUtcTime(from, now)} to ${formatUtcTime(to, now)}`),
    'unknown at other times',
  ].join(', ');

export const getEvidenceLinks = ({ ticket, evidence }: TicketDetail): EvidenceLinks => ({
  ticket,
  ids: new Set(evidence.map(({ id }) => id)),
});

export function renderTicketPage(detail: TicketDetail, viewer: Viewer): Html {
  const { ticket, status, sections, card, plot, events, isClosed } = detail;
  const path = getTicketPath(ticket);
  const links = getEvidenceLinks(detail);
  const poll = `${path}/timeline?after=${events.at(-1)?.seq ?? 0}`;
  return renderPage(
    { title: `${ticket} ${status}`, viewer, poll },
    html`<div id="heading" data-live>${renderHeading(detail, viewer)}</div>
<div class="columns ticket">
<div id="summary" data-live>${renderSections(sections, links)}</div>
<div class="response">
<div id="card" data-live data-card="${card && `${card.proposal} ${card.basisHash}`}" data-key="${card && `${card.proposal} ${card.basisHash} ${card.approvedBy.length}`}">${card && renderCard(card, links, viewer)}</div>
<div id="plot" data-live>${plot && html`<h2>Checks before and after</h2>${renderPlot(plot)}`}</div>
<div id="actions" data-live data-key="${String(isClosed)}">${!isClosed && renderActions(path)}</div>
</div>
<div>
<div id="evidence" data-live>${renderEvidenceList(detail)}</div>
<div id="timeline" data-live><h2>Timeline <span class="muted">newest first, UTC</span></h2>${renderTurnLinks(detail)}${renderBriefTimeline(events, links)}</div>
</div>
</div>`,
  );
}

function renderHeading(detail: TicketDetail, { now }: Viewer): Html {
  const { ticket, status, severity, summary, openedAt, card, cost, workflowUrl, phase, waitsFor, isAgentRun } = detail;
  const subject = getTicketSubject(ticket as TicketId);
  const isVerified = phase === 'resolved' && detail.verification === 'healthy';
  return html`<p class="meta"><strong class="id">${ticket}</strong> ${renderBadge(status)}
<span class="severity ${severity}">${severity}</span>
<span>opened ${formatTimeSince(openedAt, now)} ago</span>
${card?.expiresAt && html`<span>expires in ${formatAge(Date.parse(card.expiresAt) - now)}</span>`}
${['remediating', 'undoing', 'investigating'].includes(phase) && html`<span>waiting for ${waitsFor}</span>`}</p>
<h1>${summary}</h1>
<p class="meta">${card && html`<a href="#plan">Go to plan #${card.number}</a>`}
<span>Cost ${cost.usd.toFixed(2)} USD · ${formatCountWithNoun(cost.turns, 'turn')} · ${formatCountWithNoun(cost.queries, 'query')} · ${formatCountWithNoun(cost.actions, 'action')}</span>
${!isAgentRun && html`<a href="${getSubjectPath(subject)}">Cluster ${subject}</a>`}
${workflowUrl && html`<a href="${workflowUrl}">Workflow in Temporal</a>`}</p>
${isVerified && html`<p class="notice good">${describeVerification(detail)}</p>`}`;
}

function describeVerification({ fixedBy, isCauseGone }: TicketDetail): string {
  const cause = isCauseGone ? 'and the cause is gone' : 'but Medic could not check whether the cause is gone';
  return `${fixedBy === null ? 'Repair' : `Fix by ${fixedBy}`} verified: the checks pass, ${cause}.`;
}

function renderCard(card: Card, links: EvidenceLinks, viewer: Viewer): Html {
  const { number, title, plan, rationale, changes, approvedBy, approvers } = card;
  return html`<section class="card" aria-labelledby="plan">
<h2 id="plan">Plan #${number}: ${title}</h2>
${renderSections([...(changes.length > 0 ? [{ name: 'changed', lines: changes }] : []), ...plan])}
<details><summary>Why Medic proposes this</summary>${renderSections(rationale, links)}</details>
${approvedBy.length > 0 && html`<p class="notice">Approved by ${approvedBy.join(' and ')}: ${approvedBy.length} of ${approvers?.people ?? 1}.</p>`}
${renderAnswerForm(card, links.ticket, viewer)}
</section>`;
}

function renderAnswerForm(card: Card, ticket: string, viewer: Viewer): Html {
  const { proposal, basisHash, approvers, isIrreversible } = card;
  const isUnsignedEnough = approvers?.unsigned ?? true;
  // Always require a signature from a person who logged in with a passkey, so that the audit log proves who approved.
  const isSigned = !isUnsignedEnough || viewer.caller.kind === 'passkey';
  const canApprove = !isSigned || viewer.signers.length > 0;
  return html`<form data-api="${getTicketPath(ticket)}/decision">
<input type="hidden" name="proposal" value="${proposal}"><input type="hidden" name="basisHash" value="${basisHash}">
<label>Note (optional; Medic reads the reason for a denial)<textarea name="note" rows="1" maxlength="${MAX_NOTE_LENGTH}"></textarea></label>
${isSigned && canApprove && renderSignerField(viewer)}
${isIrreversible && html`<label class="check"><input type="checkbox" required>I understand that this plan cannot be rolled back.</label>`}
${!canApprove && renderEnrolmentHelp()}
<div class="row">
${canApprove && html`<button class="primary" name="answer" value="approve" ${isSigned && 'data-signed'}>${isSigned ? 'Approve with passkey' : 'Approve'}</button>`}
<button name="answer" value="deny" formnovalidate>Deny</button>
</div>
</form>`;
}

const ACTIONS = [
  {
    api: 'hint',
    name: 'Hint',
    field: 'text',
    label: 'What should Medic know? Sending a hint withdraws any pending plan.',
  },
  {
    api: 'retry',
    name: 'Retry',
    field: 'text',
    label: 'What did you change? (optional) Medic discards its evidence and investigates again.',
    isOptional: true,
  },
  {
    api: 'take',
    name: 'Take over',
    field: 'reason',
    label:
      'Reason for taking over. Medic keeps monitoring but takes no action until you hand the ticket back with a hint.',
  },
  {
    api: 'close',
    name: 'Close',
    field: 'reason',
    label: 'Reason for closing. The ticket ends without a verified repair.',
  },
] as const;

const renderActions = (path: string): Html =>
  html`<h2>Intervene</h2>${ACTIONS.map((action) => renderTextAction({ ...action, api: `${path}/${action.api}` }))}`;

const renderEvidenceList = ({ ticket, evidence }: TicketDetail): Html =>
  html`${
    evidence.length > 0 &&
    html`<h2>Evidence</h2><ul class="evidence">${evidence.map(
      ({ id, line }) =>
        html`<li><a class="id" href="${getTicketPath(ticket)}/evidence/${id}">${id}</a><span>${line}</span></li>`,
    )}</ul>`
  }`;

const renderTurnLinks = ({ ticket, turns }: TicketDetail): Html =>
  html`<p class="meta">${turns.map((turn) => html`<a href="${getTicketPath(ticket)}/turns/${turn}">Turn ${turn}</a> `)}</p>`;
