import type { SlackAppConfig } from '../../src/config/slack.js';
import { MedicError } from '../../src/domain/errors.js';
import { instant } from '../../src/domain/ids.js';
import { isClosed } from '../../src/domain/ticket/phases.js';
import { toHintText } from '../../src/domain/ticket/question.js';
import { VERDICT_LABELS } from '../../src/domain/ticket/rating.js';
import { describeStatus } from '../../src/domain/ticket/status.js';
import type { Ticket } from '../../src/domain/ticket/ticket.js';
import { type Ratings, rateTicket } from '../../src/evidence/ratings.js';
import type { Person } from '../../src/policy/authority.js';
import { attestSlackMessage } from '../../src/policy/slack-attestation.js';
import { type Decision, type Hint, MESSAGES } from '../../workflows/contract.js';
import { getTicketHandle } from '../client/open-run.js';
import { askQuestion, type QuestionAccess } from '../client/questions.js';
import { getDecisionExpiry, sendDecision } from '../client/ticket-messages.js';
import type { TicketRepository } from '../client/ticket-repository.js';
import { readConnectorKey } from './identity.js';
import type { Click, HintClick, Incoming, Reply } from './incoming.js';
import { buildTicketMessage, describeOversizedCard, getCardId, getOpenProposal } from './messages.js';

export interface AnswerDeps extends QuestionAccess {
  readonly app: SlackAppConfig;
  readonly people: readonly Person[];
  readonly tickets: Pick<TicketRepository, 'ticket'>;
  readonly ratings: Ratings;
  readonly now: () => number;
}

/**
 * Passes a button click to its ticket, or asks a thread reply as a question about the ticket.
 *
 * @returns The response for the Slack user.
 * @throws MedicError with the reason for a refusal.
 */
export async function answerTicket(incoming: Incoming, ticket: Ticket, deps: AnswerDeps): Promise<string> {
  const person = deps.people.find(({ slack }) => slack === incoming.member);
  if (!person)
    throw new MedicError(
      'MEDIC_DECIDE_UNKNOWN_PERSON',
      `your Slack member ID, ${incoming.member}, is not listed under \`people\` in medic.yaml`,
    );
  if (incoming.kind === 'rate') {
    const request = { ...incoming, by: person.name, at: instant(deps.now()) };
    await rateTicket(ticket, request, { ratings: deps.ratings, known: deps.secrets });
    return `You rated the diagnosis of ${ticket.id} ${VERDICT_LABELS[incoming.verdict]}.`;
  }
  const context = { ...deps, ticket, by: person.name };
  if (incoming.kind === 'reply') return sendQuestion(incoming, context);
  return incoming.kind === 'hint' ? sendHint(incoming, context) : sendClick(incoming, context);
}

type AnswerContext = AnswerDeps & { readonly ticket: Ticket; readonly by: string };

const NOTES = { approve: 'approved in Slack', deny: 'no reason was given in Slack' } as const;

async function sendClick({ kind, card, member }: Click, context: AnswerContext): Promise<string> {
  const { ticket, by, app, client, now } = context;
  const pending = getOpenProposal(ticket);
  if (!pending)
    throw new MedicError(
      'MEDIC_DECIDE_NOTHING_PENDING',
      `this button is out of date, because ${ticket.id} is no longer waiting for approval (${describeStatus(ticket)})`,
    );
  if (card !== getCardId(pending))
    throw new MedicError(
      'MEDIC_DECIDE_STALE',
      'this button is out of date, because the plan or its supporting facts have changed. ' +
        'Read the updated message and decide again',
    );
  if (kind === 'approve' && !buildTicketMessage(ticket, undefined).full)
    throw new MedicError('MEDIC_DECIDE_NOT_ALLOWED', describeOversizedCard(ticket));
  const answer: Decision = {
    proposal: pending.proposal.id,
    basisHash: pending.basisHash,
    answer: kind,
    by,
    note: NOTES[kind],
    expiresAt: getDecisionExpiry(pending, now()),
  };
  const decision = attestSlackMessage({ run: pending.run, answer }, { member, key: await readConnectorKey(app) });
  return `${ticket.id} ${await sendDecision({ client }, ticket.id, decision)}`;
}

async function sendQuestion({ text, thread }: Reply, context: AnswerContext): Promise<string> {
  const { ticket, by } = context;
  await askQuestion(context, ticket, { by, text, thread });
  return `Medic will answer your question in this thread. It changes nothing on ${ticket.id}.`;
}

async function sendHint({ question }: HintClick, context: AnswerContext): Promise<string> {
  const { ticket, by, client, tickets, questions } = context;
  if (isClosed(ticket.phase)) throw new MedicError('MEDIC_TICKET_CLOSED', `${ticket.id} is closed (${ticket.phase})`);
  // A hint from the person who has taken over would return control to Medic, which the button does not say.
  if (ticket.taken)
    throw new MedicError(
      'MEDIC_DECIDE_NOT_ALLOWED',
      `${ticket.taken.by} has taken over ${ticket.id}, so hints are not passed to Medic. To hand the ticket back, use its web page or run ./medic retry ${ticket.id}`,
    );
  const text = toHintText(await questions.list(ticket), question);
  const getLastHintTime = ({ hints }: Ticket) => hints.findLast((hint) => hint.by === by)?.at;
  await getTicketHandle(client, ticket.id).signal<[Hint]>(MESSAGES.hint, { by, text });
  // Read the ticket again to confirm that the hint was recorded. A Temporal signal returns no result, and the ticket
  // silently drops hints from a sender who exceeds the rate limit.
  if (getLastHintTime(await tickets.ticket(ticket.id)) === getLastHintTime(ticket))
    throw new MedicError('MEDIC_USAGE', 'you have sent too many hints in the last minute. Wait, then try again');
  return `${ticket.id} received question ${question} as a hint for the investigation.`;
}
