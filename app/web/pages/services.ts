import { html } from 'hono/html';
import type { NodeStatus } from '../../../src/domain/monitor/health.js';
import { formatNames } from '../../../src/domain/monitor/self-monitor.js';
import { formatCountWithNoun } from '../../../src/domain/render/format-values.js';
import type { Subject } from '../api/schemas.js';
import { getSubjectPath } from '../links.js';
import { MAX_SEARCH_LENGTH } from '../search.js';
import { type Html, renderPage, type Viewer } from './layout.js';
import { renderBadge, renderSentence, selectNodes } from './parts.js';

/**
 * A service whose only failures are risks, such as a certificate that will expire, is `at risk`. One whose checks pass
 * while a ticket blames it has the state `open ticket`.
 */
export type ListedService = Omit<Subject, 'state'> & { readonly state: Subject['state'] | 'at risk' | 'open ticket' };

export interface ServiceRow extends ListedService {
  readonly nodes: readonly NodeStatus[];
}

const STATE_ORDER = ['failing', 'open ticket', 'unknown', 'at risk', 'healthy'];
const MAX_SQUARES = 16;

export const byHealth = (a: ListedService, b: ListedService): number =>
  STATE_ORDER.indexOf(a.state) - STATE_ORDER.indexOf(b.state) || b.blamedBy.length - a.blamedBy.length;

export const renderServiceBadges = ({ state, frozen, maintenance }: ListedService): Html =>
  html`${renderBadge(state)} ${frozen && renderBadge('frozen')} ${maintenance.length > 0 && renderBadge('maintenance')}`;

export const renderServiceList = (services: readonly ServiceRow[]): Html =>
  html`<ul class="rows services">${services.map(
    (service) => html`<li id="service-${service.name}"><a href="${getSubjectPath(service.name)}">${service.name}</a>
${renderSquares(service)}<span class="badges">${renderServiceBadges(service)}</span>
${service.state !== 'healthy' && html`<span class="dim why">${renderSentence(describeProblem(service))}</span>`}</li>`,
  )}</ul>`;

function renderSquares({ nodes, blamedBy }: ServiceRow): Html {
  const up = nodes.filter(({ tone }) => tone === 'ok').length;
  // A row of green squares would contradict the ticket.
  if (nodes.length === 0 || (up === nodes.length && blamedBy.length > 0)) return html`<span></span>`;
  return html`<span class="squares" role="img" aria-label="${up} of ${nodes.length} nodes are healthy">${selectNodes(
    nodes,
    MAX_SQUARES,
  ).map(({ name, tone, label }) => html`<i class="${tone}" title="${name}: ${label}"></i>`)}</span>`;
}

function describeProblem({ failing: [first, ...others], unknownChecks, state, blamedBy }: ListedService): string {
  if (state === 'open ticket') return `its checks pass, but see ${formatNames(blamedBy)}`;
  if (first !== undefined) return others.length > 0 ? `${first}, and ${others.length} more` : first;
  return unknownChecks.length > 0
    ? `${formatCountWithNoun(unknownChecks.length, 'check')} without a result`
    : 'not polled recently by this worker';
}

export function describeFleet(services: readonly ListedService[]): string {
  const counts = STATE_ORDER.map((state) => [services.filter((service) => service.state === state).length, state]);
  return counts
    .flatMap(([count, state]) =>
      count === 0 ? [] : `${count} ${state === 'open ticket' ? 'with an open ticket' : state}`,
    )
    .join(', ');
}

export const renderServicesPage = (services: readonly ServiceRow[], filter: string, viewer: Viewer): Html =>
  renderPage(
    { title: 'Services', viewer, section: 'Services', isLive: true },
    html`<h1>${formatCountWithNoun(services.length, 'service')} <span class="dim fw-normal">${describeFleet(services)}</span></h1>
<form id="filters" class="filters" action="/subjects" data-key="filters" aria-label="Filters">
<input class="form-control" type="search" name="q" value="${filter}" maxlength="${MAX_SEARCH_LENGTH}" placeholder="Part of a name" aria-label="Part of a name">
<button class="btn btn-primary">Search</button>
</form>
<div class="card"><div class="card-body py-2">${services.length > 0 ? renderServiceList(services) : html`<p class="my-2">No service matches.</p>`}</div></div>`,
  );
