import { html } from 'hono/html';
import { parse, stringify } from 'lossless-json';
import { formatUtcTime } from '../../../src/domain/render/format-time.js';
import { escapeControls } from '../../../src/domain/text/plain-text.js';
import { MAX_NOTE_LENGTH } from '../../../src/domain/ticket/interventions.js';
import type { FullEvidence, Turn } from '../api/schemas.js';
import { getTicketPath } from '../links.js';
import { type Html, renderPage, type Viewer } from './layout.js';
import { type EvidenceLinks, renderFullTimeline } from './sections.js';

const renderBackLink = (ticket: string): Html =>
  html`<p class="meta"><a class="id" href="${getTicketPath(ticket)}">← ${ticket}</a></p>`;

const MAX_INDENTED_LENGTH = 200_000;

/** Indents JSON that is on one line, keeping large numbers exact. Other text is returned unchanged. */
function indentJson(text: string): string {
  if (text.length > MAX_INDENTED_LENGTH || !/^[[{][^\n]*\n?$/.test(text)) return text;
  try {
    return escapeControls(stringify(parse(text), null, 2) ?? text);
  } catch {
    return text;
  }
}

export const renderEvidencePage = (ticket: string, evidence: FullEvidence, viewer: Viewer): Html =>
  renderPage(
    { title: `${ticket} ${evidence.id}`, viewer },
    html`${renderBackLink(ticket)}
<h1>Evidence ${evidence.id}</h1>
<p class="line">${evidence.line}</p>
<p class="meta"><span>${formatUtcTime(evidence.at, evidence.at)} on ${evidence.at.slice(0, 10)}</span><span>${evidence.bytes} bytes</span><span>SHA-256 ${evidence.sha256.slice(0, 12)}</span></p>
${evidence.text === '' ? html`<p class="empty">There was no output.</p>` : html`<pre>${indentJson(evidence.text)}</pre>`}`,
  );

export function renderTurnPage({ ticket, turn, turns, events }: Turn, links: EvidenceLinks, viewer: Viewer): Html {
  const path = getTicketPath(ticket);
  const link = (to: number, label: string) => turns.includes(to) && html`<a href="${path}/turns/${to}">${label}</a>`;
  return renderPage(
    { title: `${ticket} turn ${turn}`, viewer },
    html`${renderBackLink(ticket)}
<h1>Turn ${turn} <span class="muted">of ${turns.at(-1)}</span></h1>
${turns.length > 1 && html`<nav class="pager" aria-label="Turns">${link(turn - 1, '← Previous turn')}${link(turn + 1, 'Next turn →')}</nav>`}
${renderFullTimeline(events, links)}
<h2>Restart from this turn</h2>
<form class="limited" data-api="${path}/restart" data-then="${path}">
<input type="hidden" name="turn" value="${turn}" data-number>
<label>Hint. Medic keeps the earlier turns and repeats this one with the current cluster state. Earlier approvals no longer apply.<textarea name="hint" rows="2" maxlength="${MAX_NOTE_LENGTH}" required></textarea></label>
<button>Restart from turn ${turn}</button>
</form>`,
  );
}
