import { html } from 'hono/html';
import { formatAnswer, formatQuestionCost, type QuestionView } from '../../../src/domain/render/questions.js';
import { MAX_QUESTION_LENGTH, MAX_QUESTIONS } from '../../../src/domain/ticket/question.js';
import type { TicketDetail } from '../api/schemas.js';
import { getTicketPath } from '../links.js';
import type { Html } from './layout.js';
import { renderCard, renderProse } from './parts.js';

export function renderQuestions(detail: TicketDetail): Html {
  const { ticket, questions, isAgentRun } = detail;
  if (isAgentRun) return html``;
  const form = html`<form id="ask" data-api="${getTicketPath(ticket)}/questions" data-key="ask"><label class="field">Ask about this ticket. A question changes nothing.<textarea class="form-control" name="text" rows="1" maxlength="${MAX_QUESTION_LENGTH}" required></textarea></label>
<button class="btn btn-plain">Ask</button></form>`;
  const full = html`<p class="dim mb-0">A ticket can have ${MAX_QUESTIONS} questions.</p>`;
  return html`<div id="questions">${renderCard(
    'Questions',
    html`<div id="answers" aria-live="polite">${questions.map((one) => renderQuestion(detail, one))}</div>${questions.length < MAX_QUESTIONS ? form : full}`,
  )}</div>`;
}

function renderQuestion({ ticket, isClosed, card }: TicketDetail, view: QuestionView): Html {
  const { number, by, question, status, evidence, notes, usd } = view;
  const path = getTicketPath(ticket);
  const isPending = status === 'pending';
  const paragraphs = formatAnswer(view).split(/\n+/);
  const hint = html`<form data-api="${path}/questions/hint"><input type="hidden" name="number" value="${number}" data-number>
<button class="btn btn-plain btn-sm">Send as a hint${card && ` and withdraw plan #${card.number}`}</button></form>`;
  return html`<div id="question-${number}" class="text-break mb-3" ${isPending && 'data-pending'}><p class="fw-semibold mb-1">${by}: ${question}</p>
${paragraphs.map((text) => html`<p class="mb-1 ${isPending && 'dim'}">${renderProse(text)}</p>`)}
<p class="small mb-1">${evidence.map(({ id, line }) => html`<a class="me-1" href="${path}/evidence/${id}" title="${line}">Evidence&nbsp;${id}</a> `)}<span class="dim">${notes.join(' ')} ${usd > 0 && formatQuestionCost(view)}</span></p>
${!isClosed && !isPending && hint}</div>`;
}
