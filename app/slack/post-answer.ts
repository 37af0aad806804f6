import type { KnownBlock } from '@slack/web-api';
import { describeQuestion, formatAnswer, type QuestionView } from '../../src/domain/render/questions.js';
import { sanitizeForDisplay } from '../../src/domain/text/clean.js';
import { toOneLine } from '../../src/domain/text/plain-text.js';
import { isClosed } from '../../src/domain/ticket/phases.js';
import type { QuestionKey } from '../../src/domain/ticket/question.js';
import type { Ticket } from '../../src/domain/ticket/ticket.js';
import type { Questions } from '../../src/evidence/questions.js';
import { truncate } from '../../src/notify/slack.js';
import { openWebClient } from './api.js';
import { buildSummary, type SlackMessage, toCode, toParagraph, toRichText } from './blocks.js';
import { postOnce } from './post-once.js';
import { createSlackRecords } from './records.js';
import type { ThreadDeps } from './threads.js';

/** Posts an answer in the thread in which its question was asked. Repeating this never posts it twice. */
export async function postAnswer(key: QuestionKey, deps: ThreadDeps & { readonly questions: Questions }) {
  const ticket = await deps.tickets.ticket(key.ticket);
  const question = (await deps.questions.list(ticket)).find(({ number }) => number === key.number);
  if (!question?.thread) return;
  const { channel, ts } = question.thread;
  const event = `answer ${key.ticket} ${key.openedAt} ${key.number}`;
  const message = buildAnswerMessage(ticket, sanitizeForDisplay(describeQuestion(ticket, question)));
  const posted = await postOnce(
    { key: event, event, channel, thread: { ts, isBroadcast: false }, message },
    { ...deps, web: await openWebClient(await deps.getApp(), deps.env) },
  );
  await createSlackRecords(deps.objects).saveMessage({ channel, ts: posted.ts }, ticket.id);
}

/** Even at 3 bytes per character, a message within these limits fits in Slack. */
const MAX = { question: 100, answer: 2_100, citations: 6 };

function buildAnswerMessage({ phase, taken }: Ticket, view: QuestionView): SlackMessage {
  const answer = truncate(formatAnswer(view), MAX.answer);
  const citations = view.evidence.slice(0, MAX.citations).map(({ id, line }) => `${id} ${line}`);
  const text = toRichText([
    toParagraph(toOneLine(`${view.by} asked: ${view.question}`, MAX.question)),
    toParagraph(answer),
    ...(citations.length > 0 ? [toCode(citations.join('\n'))] : []),
    ...view.notes.map(toParagraph),
  ]);
  return { text: buildSummary(answer), blocks: isClosed(phase) || taken ? [text] : [text, buildHintButton(view)] };
}

const toLabel = (text: string) => ({ type: 'plain_text', text, emoji: false }) as const;

const buildHintButton = ({ number }: QuestionView): KnownBlock => ({
  type: 'actions',
  elements: [
    {
      type: 'button',
      action_id: 'hint',
      text: toLabel('Send as a hint'),
      value: String(number),
      confirm: {
        title: toLabel('Send as a hint?'),
        text: toLabel('Medic withdraws any pending plan, and investigates again with this question and its answer.'),
        confirm: toLabel('Send'),
        deny: toLabel('Cancel'),
      },
    },
  ],
});
