import { html } from 'hono/html';
import type { ManualStep } from '../../../src/domain/approval/proposal.js';
import type { Handover, HandoverOption } from '../../../src/domain/summary/handover.js';
import { withCommandName } from '../../../src/util/command-name.js';
import type { Html } from './layout.js';
import { renderDiff, renderFold, renderProse, renderSentence } from './parts.js';

/** Shows the preferred option, and folds the others. What to avoid precedes the steps, so that a phone shows it. */
export function renderHandover({ why, options, avoid, more }: Handover): Html {
  const [preferred, ...others] = options;
  return html`<div id="handover">${preferred && renderTitle(preferred.title)}
${avoid && html`<p id="avoid" class="note avoid"><b>Avoid:</b> ${renderSentence(avoid)}</p>`}
${preferred && renderOption(preferred)}
${more.map((line) => html`<p>${renderSentence(line)}</p>`)}
${why && html`<p class="mb-2"><b>Why this needs you:</b> ${renderSentence(withCommandName(why))}</p>`}
${others.map((option, at) => renderFold(`option-${at + 2}`, `Or: ${option.title}`, renderOption(option)))}</div>`;
}

const MAX_LEAD_LENGTH = 160;

/** Advice in plain text can be many sentences long, so only a short first one is bold. */
function renderTitle(title: string): Html {
  const [first = ''] = title.split(/(?<=[.!?])\s+(?=[A-Z])|\n/);
  const lead = first.length <= MAX_LEAD_LENGTH && first.split('`').length % 2 === 1 ? first : '';
  const rest = title.slice(lead.length).trim();
  return html`${lead && html`<p class="lead">${renderSentence(lead)}</p>`}${rest && html`<p class="prose">${renderSentence(rest)}</p>`}`;
}

const renderOption = ({ caution, steps, needsRoot }: HandoverOption): Html =>
  html`${caution && html`<p class="${needsRoot ? 'note' : 'dim mb-1'}">${renderProse(caution)}</p>`}
${steps.length > 0 && html`<ol class="steps">${steps.map((step) => renderStep(step, needsRoot))}</ol>`}`;

const renderStep = ({ text, host, commands, diff }: ManualStep, needsRoot: boolean): Html =>
  html`<li>${renderSentence(text)}${host && html` <span class="dim">${needsRoot && 'as root '}on <b>${host}</b></span>`}${commands.map(renderCommand)}${renderDiff(diff)}</li>`;

const renderCommand = (command: string): Html =>
  html`<div class="code command"><div>${command}</div><button type="button" class="btn btn-plain btn-sm" aria-live="polite" data-copy>Copy</button></div>`;
