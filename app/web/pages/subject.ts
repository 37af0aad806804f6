import { html } from 'hono/html';
import { instant } from '../../../src/domain/ids.js';
import { formatUtcTime } from '../../../src/domain/render/format-time.js';
import { formatCountWithNoun } from '../../../src/domain/render/format-values.js';
import { MAX_NOTE_LENGTH } from '../../../src/domain/ticket/interventions.js';
import type { Subject, TicketSummary } from '../api/schemas.js';
import { getSubjectPath } from '../links.js';
import { renderEnrolmentHelp, renderSignerField, renderTextAction } from './forms.js';
import { formatTimeSince, type Html, renderPage, type Viewer } from './layout.js';
import { renderSubjectBadges, renderTicketTable } from './lists.js';
import { renderSections } from './sections.js';

const DURATIONS = { '30 minutes': 30, '1 hour': 60, '2 hours': 120, '8 hours': 480, '1 day': 1_440, '7 days': 10_080 };

export function renderSubjectPage(subject: Subject, tickets: readonly TicketSummary[], viewer: Viewer): Html {
  const { name, sampledAt, summary, failing, unknownChecks, passingChecks, frozen, maintenance } = subject;
  const path = getSubjectPath(name);
  const sections = [
    { name: 'Failing', lines: failing },
    { name: 'No result', lines: unknownChecks.length > 0 ? [unknownChecks.join(', ')] : [] },
    { name: 'Passing', lines: passingChecks > 0 ? [formatCountWithNoun(passingChecks, 'check')] : [] },
    { name: 'State', lines: summary },
  ];
  return renderPage(
    { title: name, viewer, poll: path },
    html`<div id="state" data-live>
<h1>${name}</h1>
<p class="meta">${renderSubjectBadges(subject)}
<span>${sampledAt ? `polled ${formatTimeSince(sampledAt, viewer.now)} ago` : 'not polled by this worker'}</span>
<a href="/archive?subject=${name}">Archived tickets</a></p>
${renderSections(sections.filter(({ lines }) => lines.length > 0))}
${tickets.length > 0 && html`<h2>Open tickets</h2>${renderTicketTable(tickets, viewer)}`}
</div>
<div class="columns">
<section id="freeze" data-live data-key="${frozen?.at}">
<h2>Freeze</h2>
${renderFreeze(subject, viewer)}
</section>
<section id="maintenance" data-live data-key="${maintenance.map(({ id }) => id).join(' ')}">
<h2>Maintenance</h2>
${maintenance.map((window) => renderWindow(path, window, viewer))}
${renderMaintenanceForm(path)}
</section>
</div>`,
  );
}

function renderFreeze({ name, frozen }: Subject, viewer: Viewer): Html {
  const path = getSubjectPath(name);
  if (!frozen)
    return renderTextAction({
      api: `${path}/freeze`,
      name: 'Freeze',
      label: 'Reason for the freeze (all actions are blocked, but Medic still opens tickets)',
      field: 'reason',
    });
  const fields = html`${viewer.hasPeople && html`<input type="hidden" name="frozenAt" value="${frozen.at}">`}`;
  return html`<div class="notice">
<p>Frozen by ${frozen.by} since ${formatUtcTime(frozen.at, instant(viewer.now))}: ${frozen.reason}</p>
${renderResumeForm({ api: `${path}/unfreeze`, name: 'Unfreeze', fields }, viewer)}
</div>`;
}

function renderWindow(path: string, window: Subject['maintenance'][number], viewer: Viewer): Html {
  const { id, target, until, by, reason } = window;
  const fields = html`<input type="hidden" name="id" value="${id}">`;
  return html`<div class="notice">
<p>${id} on ${target ?? 'all nodes'} until ${formatUtcTime(until, instant(viewer.now))}, by ${by}: ${reason}</p>
${renderResumeForm({ api: `${path}/maintenance/end`, name: `End ${id}`, fields }, viewer)}
</div>`;
}

/** Lifts a freeze or ends a maintenance window. It needs a signature if medic.yaml lists any people. */
function renderResumeForm({ api, name, fields }: { api: string; name: string; fields: Html }, viewer: Viewer): Html {
  if (!viewer.hasPeople) return html`<form data-api="${api}">${fields}<button>${name}</button></form>`;
  if (viewer.signers.length === 0) return renderEnrolmentHelp();
  return html`<form data-api="${api}">${fields}${renderSignerField(viewer)}<button data-signed>${name} with passkey</button></form>`;
}

const renderMaintenanceForm = (path: string): Html => html`
<details class="action"><summary>Start maintenance</summary>
<form data-api="${path}/maintenance">
<div class="row">
<label>Node (empty for all)<input name="target" maxlength="200" autocapitalize="none"></label>
<label>Duration<select name="minutes" data-number>${Object.entries(DURATIONS).map(
  ([label, minutes]) => html`<option value="${minutes}">${label}</option>`,
)}</select></label>
</div>
<label>Reason. During maintenance, no tickets open and no actions run.<textarea name="reason" rows="2" maxlength="${MAX_NOTE_LENGTH}" required></textarea></label>
<button>Start maintenance</button>
</form>
</details>`;
