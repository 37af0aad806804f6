import { html } from 'hono/html';
import { capitalise } from '../../../src/domain/render/format-values.js';
import { MAX_CORRECTION_LENGTH, VERDICT_LABELS, VERDICTS } from '../../../src/domain/ticket/rating.js';
import type { TicketDetail } from '../api/schemas.js';
import { getTicketPath } from '../links.js';
import type { Html } from './layout.js';
import { renderCard } from './parts.js';

export function renderRating({ ticket, rating, diagnosisId }: TicketDetail): Html {
  if (!rating && !diagnosisId) return html``;
  const current = rating?.diagnosisId === diagnosisId ? rating : null;
  const buttons = VERDICTS.map((verdict) => {
    const isChosen = verdict === current?.verdict;
    return html`<button class="btn ${isChosen ? 'btn-primary' : 'btn-plain'}" name="verdict" value="${verdict}" aria-pressed="${String(isChosen)}">${capitalise(VERDICT_LABELS[verdict])}</button>`;
  });
  // In a single-line field, Enter would submit the first button, and so rate a corrected diagnosis as right.
  const form = html`<form data-api="${getTicketPath(ticket)}/rating" data-key="${diagnosisId} ${rating?.at}"><input type="hidden" name="diagnosisId" value="${diagnosisId}">
<label class="field">Correction (optional)<textarea class="form-control" name="correction" rows="1" maxlength="${MAX_CORRECTION_LENGTH}">${current?.correction}</textarea></label>
<div class="d-flex flex-wrap gap-2">${buttons}</div></form>`;
  return html`<div id="rating">${renderCard(
    'Was the diagnosis right?',
    html`${rating?.lines.map((line) => html`<p class="text-break mb-2">${line}</p>`)}${diagnosisId && form}`,
  )}</div>`;
}
