import { html } from 'hono/html';
import type { Section, TimelineEntry } from '../api/schemas.js';
import { getTicketPath } from '../links.js';
import type { Html } from './layout.js';

/** The evidence IDs that become links where they appear in a line. */
export interface EvidenceLinks {
  readonly ticket: string;
  readonly ids: ReadonlySet<string>;
}

function renderLine(line: string, links?: EvidenceLinks): Html {
  const parts = line
    .split(/((?<![\w./-])e\d+(?![\w/-]))/)
    .map((part) =>
      links?.ids.has(part) ? html`<a href="${getTicketPath(links.ticket)}/evidence/${part}">${part}</a>` : part,
    );
  return html`<div class="line">${parts}</div>`;
}

/** Renders a step: its command and diff in a fixed-width font, with added and removed lines marked. */
function renderStepLine(line: string): Html {
  const tone = { '+': 'added', '-': 'removed' }[/^\s*([+-])/.exec(line)?.[1] ?? ''];
  return html`<div class="line ${tone}">${line}</div>`;
}

export const renderSections = (sections: readonly Section[], links?: EvidenceLinks): Html =>
  html`${
    sections.length > 0 &&
    html`<dl>${sections.map(({ name, lines }) =>
      /^step \d/i.test(name)
        ? html`<dt>${name}</dt><dd class="step">${lines.map(renderStepLine)}</dd>`
        : html`<dt>${name}</dt><dd>${lines.map((line) => renderLine(line, links))}</dd>`,
    )}</dl>`
  }`;

/** Renders events. Those without essential lines are left out, unless `hasDetails` is set. */
export function renderTimeline(
  events: readonly TimelineEntry[],
  { links, hasDetails }: { readonly links: EvidenceLinks; readonly hasDetails: boolean },
): Html {
  const shown = events.filter(({ lines, details }) => lines.length + (hasDetails ? details.length : 0) > 0);
  return html`<ol class="timeline">${shown.map(
    ({ at, tag, lines, details }) => html`<li>
<time datetime="${at}">${at.slice(11, 19)}</time><span class="tag">${tag}</span>
<div>${lines.map((line) => renderLine(line, links))}${hasDetails && html`<div class="muted">${details.map((line) => renderLine(line, links))}</div>`}</div>
</li>`,
  )}</ol>`;
}
