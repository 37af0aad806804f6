import { html } from 'hono/html';
import { parse, stringify } from 'lossless-json';
import { type Comparison, parseComparisonBody } from '../../../src/domain/drift/comparison.js';
import { type HostReport, parseHostReports } from '../../../src/domain/drift/host-changes.js';
import { listProcessLines } from '../../../src/domain/drift/processes.js';
import { formatUtcTime } from '../../../src/domain/render/format-time.js';
import { capitalise, formatCountWithNoun } from '../../../src/domain/render/format-values.js';
import { sanitizeForDisplay } from '../../../src/domain/text/clean.js';
import { escapeControls } from '../../../src/domain/text/plain-text.js';
import {
  describeBasis,
  describeDifference,
  describeGaps,
  listChangedLines,
} from '../../../src/drift/compare/render.js';
import { describeLogs, sortErrors } from '../../../src/drift/compare/render-errors.js';
import { summarizeHost } from '../../../src/drift/compare/render-hosts.js';
import { rankDifferences } from '../../../src/drift/rank/rank.js';
import { API_PREFIX } from '../api/route.js';
import type { FullEvidence, TicketDetail } from '../api/schemas.js';
import { getTicketPath } from '../links.js';
import { type Html, renderPage, type Viewer } from './layout.js';
import { renderCard, renderDiff, renderFold, renderList } from './parts.js';
import { renderBackLink } from './turn.js';

const MAX_INDENTED_LENGTH = 200_000;
const MAX_LINES = 2_000;
/** The number of lines that follow the cited one, if the output is too long to show whole. */
const LINES_AFTER_CITED = 200;

export function renderEvidencePage(detail: TicketDetail, evidence: FullEvidence, viewer: Viewer): Html {
  const { ticket, structuredSummary, events } = detail;
  const { id, kind, line, at, bytes, sha256, text } = evidence;
  const quotes = structuredSummary.facts.flatMap((fact) => (fact.evidence.includes(id) && fact.quote) || []);
  const isCited = (shown: string) => quotes.some((quote) => shown.includes(quote));
  const comparison = kind === 'diff' ? parseComparison(text) : null;
  const hosts = kind === 'diff' && sanitizeForDisplay(parseHostReports(text));
  const state =
    kind === 'state' && events.find(({ type, lines }) => type === 'picture' && lines[0]?.startsWith(`${id} `));
  const output = () => renderOutput(indentJson(text), isCited, kind === 'log');
  const body = comparison
    ? renderComparison(comparison, isCited)
    : state
      ? renderCard(
          'Cluster state',
          html`${renderList([state.lines[0]?.slice(id.length + 1) ?? '', ...state.details])}${renderFold('raw', 'All values', output())}`,
        )
      : hosts
        ? html`<div class="stack">${hosts.map(renderHost)}</div>`
        : output();
  return renderPage(
    { title: `${ticket} ${id}`, viewer, section: 'Tickets' },
    html`${renderBackLink(ticket)}
<h1>${comparison ? `How ${comparison.label ?? comparison.node}${evidence.service && !comparison.label ? ` of ${evidence.service}` : ''} differs from its healthy state` : `${capitalise(kind)} ${id}`}</h1>
${!comparison && !state && html`<p class="line mb-1">${line}</p>`}
<p class="dim">${id} · ${formatUtcTime(at)} · ${formatCountWithNoun(bytes, 'byte')} · SHA-256 ${sha256.slice(0, 12)} · <a href="${API_PREFIX}${getTicketPath(ticket)}/evidence/${id}">Raw</a></p>
${body}`,
  );
}

/** JSON escapes hide control characters and secrets from the first pass, so the parsed text is sanitised again. */
const parseComparison = (text: string): Comparison | null => sanitizeForDisplay(parseComparisonBody(text));

function renderComparison(comparison: Comparison, isCited: (line: string) => boolean): Html {
  const { errors, notices = [], notChecked } = comparison;
  const differences = rankDifferences(comparison).map(
    ({ difference }) =>
      html`<li>${capitalise(describeDifference(difference))}${renderDiff(listChangedLines(difference))}</li>`,
  );
  const processes = comparison.processes ? listProcessLines(comparison.processes) : [];
  const none = describeGaps(comparison) ?? 'no differences in the items checked';
  const logged = sortErrors(errors.filter((one) => !one.isBeforeRecovery)).map(({ source, text, isEarlier }) => ({
    source: isEarlier ? `${source}, before this failure` : source,
    text,
  }));
  const scope = describeLogs(comparison).map((line) => html`<p class="dim mb-0">${capitalise(line)}.</p>`);
  const messages = [...logged, ...notices].map(
    ({ source, text }) =>
      html`<li><span class="dim">${source}</span><div class="code">${renderLine(text, isCited(text))}</div></li>`,
  );
  return html`<div class="stack">
${renderCard('Differences', html`${differences.length > 0 ? html`<ul class="plain">${differences}</ul>` : renderList([none])}<p class="dim mb-0">${capitalise(describeBasis(comparison))}.</p>`)}
${messages.length + scope.length > 0 && renderCard('Errors since it was last healthy', html`<ul class="plain">${messages}</ul>${scope}`)}
${comparison.hostChanges?.map(renderHost)}
${processes.length > 0 && renderCard('Processes', renderList(processes))}
${notChecked.length > 0 && renderCard('Not checked', renderList(notChecked.map(({ what, why }) => `${what}: ${why}`)))}
</div>`;
}

function renderHost(report: HostReport): Html {
  const title = `Files on ${report.host}`;
  if ('failure' in report) return renderCard(title, renderList([summarizeHost(report)]));
  const { changes, omitted, written, gaps } = report;
  const items = changes.map(
    ({ text, lines, at }) =>
      html`<li>${capitalise(text)} <span class="dim">${formatUtcTime(at)}</span>${renderDiff(lines)}</li>`,
  );
  const notes = [
    `${summarizeHost(report)}${omitted > 0 ? `, of which ${omitted} are not shown` : ''}.`,
    written.length > 0 &&
      `Last written before that, with no earlier copy: ${written.map(({ path }) => path).join(', ')}.`,
    gaps.length > 0 && `Not checked: ${gaps.join('; ')}.`,
  ].filter(Boolean);
  return renderCard(
    title,
    html`${items.length > 0 && html`<ul class="plain">${items}</ul>`}<p class="dim mb-0">${notes.join(' ')}</p>`,
  );
}

const renderLine = (text: string, isCited: boolean, isFirstShown = false): Html =>
  html`<div ${isFirstShown && 'data-start'}>${isCited ? html`<mark>${text}</mark>` : text}</div>`;

/** The page opens at the last cited line or, for a log without one, at the end. */
function renderOutput(text: string, isCited: (line: string) => boolean, isLog: boolean): Html {
  if (text === '') return html`<p>There was no output.</p>`;
  const lines = text.replace(/\n$/, '').split('\n');
  const cited = lines.findLastIndex(isCited);
  const start = cited >= 0 ? cited : isLog ? lines.length - 1 : 0;
  const from = Math.max(0, Math.min(lines.length, start + LINES_AFTER_CITED) - MAX_LINES);
  const shown = lines.slice(from, from + MAX_LINES);
  return html`${shown.length < lines.length && html`<p class="dim">Lines ${from + 1} to ${from + shown.length} of ${lines.length}.</p>`}
<div class="code output" tabindex="0" role="group" aria-label="Output">${shown.map((line, index) => renderLine(line, isCited(line), from + index === start))}</div>`;
}

/** Indents JSON that is on one line, keeping large numbers exact. Other text is returned unchanged. */
function indentJson(text: string): string {
  if (text.length > MAX_INDENTED_LENGTH || !/^[[{][^\n]*\n?$/.test(text)) return text;
  try {
    return escapeControls(stringify(parse(text), null, 2) ?? text);
  } catch {
    return text;
  }
}
