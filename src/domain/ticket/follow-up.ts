import type { Evidence } from '../diagnosis/evidence.js';
import type { ReasonerResult } from '../diagnosis/next-step.js';
import { MAX_QUESTION_TURNS, QUESTION_BUDGET } from '../diagnosis/question-loop.js';
import type { ReasonerInput } from '../diagnosis/reasoner-input.js';
import type { Instant } from '../ids.js';
import { buildPlanSections } from '../render/card.js';
import { renderTimelineEvent } from '../render/narrative.js';
import { buildOverview, formatSectionsAsText } from '../render/overview.js';
import { toStoredPending } from '../stored-keys.js';
import { toOneLine } from '../text/plain-text.js';
import { getRemainingLimits } from './limits.js';
import { isClosed } from './phases.js';
import {
  type AskedQuestion,
  isStillCitable,
  type TicketAnswer,
  type TicketQuestion,
  toFailedAnswer,
} from './question.js';
import { listCurrentEvidence, listCurrentProposals } from './retry.js';
import { describeStatus } from './status.js';
import type { Ticket } from './ticket.js';
import type { TimelineEvent } from './timeline.js';

/* What the model is given for a question on a ticket, and what is made of its reply. */

/** The input of every turn, apart from the current cluster state. */
export type FollowUpInput = Omit<ReasonerInput, 'turn' | 'at' | 'picture' | 'expected' | 'transcript'>;

const MAX_REMEMBERED = 10;

/** The question is only ever a hint. The ticket alone decides whose policy and sight apply. */
export function buildFollowUpInput(
  ticket: Ticket,
  { by, text, at, number }: AskedQuestion,
  questions: readonly TicketQuestion[],
  now: Instant,
): FollowUpInput {
  const earlier = questions
    .flatMap(({ answer, ...one }) => (answer && answer.status !== 'failed' ? { ...one, answer } : []))
    .filter((one) => one.number !== number)
    .slice(-MAX_REMEMBERED);
  const cited = earlier.flatMap(({ answer }) => answer.cited).filter((one) => isStillCitable(one, ticket));
  const spentUsd = questions.reduce((sum, { answer }) => sum + (answer?.usd ?? 0), 0);
  const leftUsd = getRemainingLimits(ticket.limits, ticket.spent).usd - spentUsd;
  return {
    ticket: ticket.id,
    subject: ticket.subject,
    environment: ticket.environment,
    agent: ticket.agent,
    // Checks are read afresh. Only an open ticket knows when they began to fail, and which alerts still fire.
    violations: isClosed(ticket.phase) ? [] : ticket.violations,
    cleared: ticket.cleared,
    others: [],
    memory: ticket.memory,
    changeLog: 'searchable',
    hypotheses: ticket.hypotheses,
    evidence: [...new Map([...listCurrentEvidence(ticket), ...cited].map((one) => [one.id, one])).values()],
    proposals: listCurrentProposals(ticket),
    refusals: [],
    hints: [{ by, text, at }],
    followUp: {
      ticket: describeTicket(ticket, now),
      earlier: earlier.map((one) => ({ by: one.by, question: one.text, answer: one.answer.text })),
    },
    left: { ...QUESTION_BUDGET, turns: MAX_QUESTION_TURNS, usd: Math.min(QUESTION_BUDGET.usd, leftUsd) },
  };
}

const TOLD_EVENTS: readonly TimelineEvent['type'][] = [
  ...(['filed', 'sighted', 'cleared', 'episode', 'proposed', 'ruled', 'decided', 'amended'] as const),
  ...(['hint', 'retry', 'taken', 'fixed', 'acted', 'proof', 'undid', 'concluded', 'escalated', 'closed'] as const),
];
const MAX_EVENTS = 30;
const MAX_EVENT_LENGTH = 600;

function describeTicket(ticket: Ticket, now: Instant): string {
  const { id, openedAt, phase, pending, trail } = ticket;
  const plan = pending && phase === 'awaiting-approval' ? buildPlanSections(toStoredPending(pending)) : [];
  const events = trail.events.filter(({ type }) => TOLD_EVENTS.includes(type)).slice(-MAX_EVENTS);
  return [
    `${id}, opened ${openedAt}, status: ${describeStatus(ticket)}`,
    ...formatSectionsAsText([...buildOverview(ticket, { now }), ...plan]),
    ...events.map((event) => {
      const { tag, lines } = renderTimelineEvent(event);
      return toOneLine(`${event.at} ${tag}: ${lines.join('; ')}`, MAX_EVENT_LENGTH);
    }),
  ].join('\n');
}

export const NEEDS_MODEL =
  'only a model can answer a question, and this Medic uses its built-in rules. Give it an API key, and start it with `--reasoner claude`.';

/** Only evidence that the model was given counts as cited. */
export function toAnswer(result: ReasonerResult, evidence: readonly Evidence[]): Omit<TicketAnswer, 'reads' | 'usd'> {
  const { nextStep: step, model, notes = [] } = result;
  if (model === null) {
    const why = notes[0]?.replace('falling back to rules: ', '');
    return toFailedAnswer(result.isFallback && why ? why : NEEDS_MODEL);
  }
  if (step.kind === 'look' || step.kind === 'wait')
    return toFailedAnswer(`the model had no answer after ${MAX_QUESTION_TURNS} turns. Ask something narrower.`);
  if (step.kind !== 'escalate') return toFailedAnswer('the model did not reply with an answer. Ask again.');
  if (!step.answer) return toFailedAnswer(step.why);
  const { text, isUnknown } = step.answer;
  const ids = new Set([...(text.match(/\be\d+\b/g) ?? []), ...step.answer.evidence]);
  const cited = [...ids].flatMap((id) => evidence.find((one) => one.id === id) ?? []);
  return { status: isUnknown ? 'unknown' : 'answered', text, cited };
}
