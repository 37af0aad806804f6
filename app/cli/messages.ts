import { type DispatcherState, getFreezeId, type Unfreeze } from '../../src/domain/dispatch/dispatcher.js';
import { MedicError } from '../../src/domain/errors.js';
import { type TicketId, ticketWorkflowId } from '../../src/domain/ids.js';
import { isClosed, type Phase } from '../../src/domain/ticket/phases.js';
import { type Decision, getDispatcherId, MESSAGES, QUERIES, type TicketStatus } from '../../workflows/contract.js';
import {
  type AnswerOptions,
  buildSignedDecision,
  getShortExpiry,
  type SpeakerOptions,
  signUserMessage,
} from './answer.js';
import { getAuthorName } from './author.js';
import { EXIT } from './exit-codes.js';
import { formatCliCommand } from './format-command.js';
import { throwRefusal, throwUnknownSubject } from './refusal.js';
import type { Screen } from './screen.js';
import { type LiveSession, type Session, withLiveSession } from './session.js';

interface CommonOptions {
  readonly home: string;
  readonly by?: string;
}

/** Implements `medic hint T TEXT`. */
export const hint = (ticket: string, text: string, options: CommonOptions, screen: Screen): Promise<number> =>
  send(ticket, options, screen, {
    name: MESSAGES.hint,
    message: { by: getAuthorName(options.by), text },
    said: 'hint',
  });

/** Implements `medic abort T --reason [--kill] [--undo]`, `medic close T --reason` and `medic take T --reason`. */
export async function endTicket(
  kind: 'abort' | 'close' | 'take',
  ticket: string,
  {
    home,
    by,
    reason,
    kill,
    undo,
  }: CommonOptions & { readonly reason: string; readonly kill?: true; readonly undo?: true },
  screen: Screen,
): Promise<number> {
  const message = { by: getAuthorName(by), reason, ...(kill ? { kill } : {}), ...(undo ? { undo } : {}) };
  const code = await send(ticket, { home }, screen, { name: MESSAGES[kind], message, said: kind });
  if (kind === 'take') {
    screen.err('Medic is now only monitoring this ticket. When you are done:');
    screen.err(
      `  ${formatCliCommand(`hint ${ticket} TEXT`, home)}  hand the ticket back to Medic and say what you did`,
    );
    screen.err(`  ${formatCliCommand(`close ${ticket} --reason TEXT`, home)}  close the ticket`);
  }
  return code;
}

const send = (
  text: string,
  { home }: CommonOptions,
  screen: Screen,
  { name, message, said }: { name: string; message: unknown; said: string },
): Promise<number> =>
  withLiveSession(home, async ({ book, client }) => {
    const id = await book.resolve(text);
    const { phase } = await book.status(id);
    if (isClosed(phase as Phase)) throw new MedicError('MEDIC_TICKET_CLOSED', `${id} is closed (${phase})`);
    await client.workflow.getHandle(ticketWorkflowId(id)).signal(name, message);
    screen.out(`${id} ${said} sent`);
    return EXIT.ok;
  });

/** Identifies the proposal and the supporting facts that the user saw on the decision card. */
export interface ReviewedProposal {
  readonly proposal: { readonly id: Decision['proposal'] };
  readonly basisHash: string;
}

/**
 * Returns the pending proposal if it is still the one that the user saw.
 *
 * @throws MedicError `MEDIC_DECIDE_NOTHING_PENDING`, `MEDIC_DECIDE_STALE`
 */
export async function getPendingProposal(
  { book }: Session,
  id: TicketId,
  seen?: ReviewedProposal,
): Promise<NonNullable<TicketStatus['pending']>> {
  const { pending, phase } = await book.status(id);
  if (isClosed(phase as Phase)) throw new MedicError('MEDIC_TICKET_CLOSED', `${id} is closed (${phase})`);
  if (!pending) throw new MedicError('MEDIC_DECIDE_NOTHING_PENDING', `${id} has no pending proposal`);
  const isSeen = !seen || (seen.proposal.id === pending.proposal.id && seen.basisHash === pending.basisHash);
  if (isSeen) return pending;
  throw new MedicError(
    'MEDIC_DECIDE_STALE',
    `${id} has changed: the pending proposal (#${pending.proposal.number}) or its facts differ from what you reviewed`,
  );
}

/**
 * Implements `medic approve T --reason` and `medic deny T --reason`. Responds to the proposal in `seen`, or else to the
 * one that is currently pending.
 */
export const decide = (
  answer: 'approve' | 'deny',
  text: string,
  options: CommonOptions &
    AnswerOptions & { readonly reason: string; readonly seen?: ReviewedProposal; readonly print?: boolean },
  screen: Screen,
): Promise<number> =>
  withLiveSession(options.home, async (session) => {
    const id = await session.book.resolve(text);
    const pending = await getPendingProposal(session, id, options.seen);
    const decision = await buildSignedDecision(options, {
      pending,
      said: { answer, note: options.reason },
      now: Date.now(),
    });
    if (options.print) return printSigned(decision, screen);
    screen.out(`${id} ${await sendDecision(session, id, decision)}`);
    return EXIT.ok;
  });

/** Prints a signed decision, which a third party can submit but not alter. */
function printSigned(decision: Decision, screen: Screen): number {
  if (decision.signature === undefined)
    throw new MedicError(
      'MEDIC_DECIDE_UNSIGNED',
      'a decision must be signed before it can be submitted on your behalf',
    );
  screen.out(JSON.stringify(decision));
  return EXIT.ok;
}

/** Sends a decision and returns the ticket's reply. Throws `MEDIC_DECIDE_*` if the ticket rejects it. */
export const sendDecision = ({ client }: LiveSession, id: TicketId, decision: Decision): Promise<string> =>
  client.workflow
    .getHandle(ticketWorkflowId(id))
    .executeUpdate<string, [Decision]>(MESSAGES.decide, { args: [decision] })
    .catch(throwRefusal);

/** Implements `medic freeze --reason`. No actions run on the subject while it is frozen. */
export const freeze = (
  { home, subject, by, reason }: CommonOptions & { readonly subject: string; readonly reason: string },
  screen: Screen,
): Promise<number> =>
  withLiveSession(home, async ({ client }) => {
    await client.workflow
      .getHandle(getDispatcherId(subject))
      .signal(MESSAGES.freeze, { by: getAuthorName(by), reason })
      .catch(throwUnknownSubject(subject));
    screen.out(`${subject} frozen: Medic will run no actions on this service`);
    return EXIT.ok;
  });

/** Implements `medic unfreeze`. Allows actions on the subject again. Succeeds if the subject is not frozen. */
export const unfreeze = (
  { home, subject, ...options }: CommonOptions & SpeakerOptions & { readonly subject: string },
  screen: Screen,
): Promise<number> =>
  withLiveSession(home, async ({ client }) => {
    const dispatcher = client.workflow.getHandle(getDispatcherId(subject));
    const { frozen } = await dispatcher.query<DispatcherState>(QUERIES.desk).catch(throwUnknownSubject(subject));
    if (frozen) {
      const expiry = { expiresAt: getShortExpiry(Date.now()) };
      const request = await signUserMessage(options, {
        purpose: 'unfreeze',
        run: getFreezeId(subject, frozen),
        said: expiry,
      });
      await dispatcher.executeUpdate<string, [Unfreeze]>(MESSAGES.unfreeze, { args: [request] }).catch(throwRefusal);
    }
    screen.out(`${subject} unfrozen: repairs are allowed again`);
    return EXIT.ok;
  });
