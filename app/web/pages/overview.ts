import { html } from 'hono/html';
import type { GateView } from '../../../src/domain/fleet/gate.js';
import { formatCountWithNoun } from '../../../src/domain/render/format-values.js';
import { groupByIncident } from '../../../src/domain/summary/incident.js';
import { formatAge } from '../../../src/domain/text/age.js';
import type { OpenTickets, TicketSummary } from '../api/schemas.js';
import { FIGURE_DAYS, type Figures } from '../figures.js';
import { getSubjectPath } from '../links.js';
import { needsPerson } from '../list-views.js';
import { renderChart } from './chart.js';
import { renderGate, renderSlots, renderStops } from './gate.js';
import { type Html, renderPage, type Viewer } from './layout.js';
import { renderCard, renderSentence, renderSign, renderStaleNotice } from './parts.js';
import { describeFleet, type ListedService, renderServiceList, type ServiceRow } from './services.js';
import { renderTicketList, renderUnreadable } from './tickets.js';

const CURRENT_FOR_MS = 10_000;

const NO_SERVICES = html`<p class="mb-0">No service is declared, so only alerts open tickets. <a href="/manual/docs/services.md">Add one</a>.</p>`;

export const OVERVIEW_LIMITS = { tickets: 8, effects: 4, services: 10, risks: 6, repairs: 5 };

export interface OverviewView {
  readonly open: OpenTickets;
  /** `undefined` if the fleet's gate did not respond. */
  readonly gate: GateView | undefined;
  readonly services: readonly ListedService[];
  /** The least healthy services, with their nodes. */
  readonly worst: readonly ServiceRow[];
  readonly risks: readonly { readonly service: string; readonly text: string }[];
  readonly maintenance?: readonly string[];
  readonly figures: Figures;
  readonly repairs: readonly TicketSummary[];
}

export function renderOverviewPage(
  { open, gate, services, worst, risks, maintenance = [], figures, repairs }: OverviewView,
  viewer: Viewer,
): Html {
  const { tickets, asOf, unreadable } = open;
  const title = describeSituation(tickets, services);
  const ageMs = viewer.now - Date.parse(asOf);
  const shown = groupByIncident(tickets)
    .slice(0, OVERVIEW_LIMITS.tickets)
    .flatMap((rows) => rows.slice(0, 1 + OVERVIEW_LIMITS.effects));
  const serviceList = html`${renderServiceList(worst)}${services.length > worst.length && html`<a href="/subjects">All ${services.length} services</a>`}`;
  return renderPage(
    { title, viewer, section: 'Overview', isLive: true },
    html`${ageMs > CURRENT_FOR_MS && renderStaleNotice(ageMs)}
<h1 class="mb-3">${title}</h1>
${renderUnreadable(unreadable)}
${renderStops(gate?.stops ?? [], viewer)}
<div class="stack">
${
  shown.length > 0 &&
  html`<section id="open" class="card ${tickets.some(needsPerson) && 'border-warning'}" aria-label="Open tickets"><div class="card-body py-2">${renderTicketList(shown, viewer)}
${tickets.length > shown.length && html`<a href="/tickets?status=open">All ${tickets.length} open tickets</a>`}</div></section>`
}
${gate && renderGate(gate)}
${renderFigures(figures, services, renderSlots(gate))}
<div id="columns" class="columns">
<div class="stack">${renderCard(`Services${services.length > 1 ? `: ${describeFleet(services)}` : ''}`, services.length > 0 ? serviceList : NO_SERVICES)}
${repairs.length > 0 && renderCard('Recent repairs', renderTicketList(repairs, viewer))}</div>
<div class="stack">${risks.length > 0 && renderCard('Before it breaks', renderRisks(risks))}
${maintenance.length > 0 && renderCard('Maintenance', html`${maintenance.map((line) => html`<p class="mb-1">${line}</p>`)}`)}
${figures.closed > 0 && renderChart(figures.perDay, { isDaily: true })}</div>
</div></div>`,
  );
}

function describeSituation(tickets: readonly TicketSummary[], services: readonly ListedService[]): string {
  const waiting = tickets.filter(needsPerson).length;
  if (waiting > 0) return `${formatCountWithNoun(waiting, 'ticket')} ${waiting === 1 ? 'needs' : 'need'} you`;
  if (tickets.length > 0) return `${formatCountWithNoun(tickets.length, 'open ticket')}, and none needs you`;
  return services.length > 0 && services.every(({ state }) => state === 'healthy')
    ? 'Everything that Medic watches is healthy'
    : 'No open tickets';
}

function renderFigures(
  { closed, repaired, medianRecoveryMs, usd, unread }: Figures,
  services: readonly ListedService[],
  slots: Html,
): Html {
  const figures = [
    ...(services.length > 0
      ? [
          [
            `${services.filter(({ state }) => state === 'healthy').length} of ${services.length}`,
            'services are healthy',
          ],
        ]
      : []),
    [closed === 0 ? '–' : `${repaired.length} of ${closed}`, `incidents repaired by Medic in ${FIGURE_DAYS} days`],
    [medianRecoveryMs === null ? '–' : formatAge(medianRecoveryMs), 'median time to recover'],
    [`$${usd.toFixed(2)}`, `model cost in ${FIGURE_DAYS} days`],
  ];
  return html`<ul id="figures" class="figures">${figures.map(([value, label]) => html`<li class="card card-body"><b>${value}</b><span class="dim">${label}</span></li>`)}${slots}</ul>
${unread > 0 && html`<p class="dim mb-0">These figures do not include ${formatCountWithNoun(unread, 'older ticket')} yet.</p>`}`;
}

function renderRisks(risks: OverviewView['risks']): Html {
  const more = risks.length - OVERVIEW_LIMITS.risks;
  return html`<ul class="signed">${risks
    .slice(0, OVERVIEW_LIMITS.risks)
    .map(
      ({ service, text }) =>
        html`<li>${renderSign('warning')}<span><a href="${getSubjectPath(service)}">${service}</a>: ${renderSentence(text)}</span></li>`,
    )}</ul>
${more > 0 && html`<p class="dim mb-0">And ${more} more.</p>`}`;
}
