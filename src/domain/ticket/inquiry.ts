import type { ReasonerInput } from '../diagnosis/reasoner-input.js';
import { parseTicketId } from '../ids.js';
import { isClosed } from './phases.js';
import type { Ticket } from './ticket.js';

/**
 * The tickets of `medic investigate` are numbered from here. A service's dispatcher counts its own tickets in a Temporal
 * database that the command may be unable to read, so the two cannot share a sequence.
 */
export const FIRST_INQUIRY_NUMBER = 900_001;

export const isInquiry = (ticket: string): boolean => (parseTicketId(ticket)?.number ?? 0) >= FIRST_INQUIRY_NUMBER;

/** An inquiry's first hint is the question that a person asked. Without one, it explains an alert. */
export const isQuestion = ({
  ticket,
  hints,
  followUp,
}: Pick<ReasonerInput, 'ticket' | 'hints' | 'followUp'>): boolean =>
  followUp !== undefined || (isInquiry(ticket) && hints.length > 0);

/** The rules only look for a cause, whatever they are asked. */
export const isAnsweredQuestion = ({ id, hints, phase, trail }: Ticket): boolean =>
  isQuestion({ ticket: id, hints }) &&
  phase === 'closed-by-person' &&
  Boolean(trail.events.findLast((event) => event.type === 'thought')?.model);

/** A person is waiting for the answer, so an inquiry does not pause for longer than this. */
export const MAX_INQUIRY_WAIT_MS = 10_000;

/** An inquiry closes with the fault still present, so its advice still applies. */
export const isAdviceOver = ({ id, phase }: Pick<Ticket, 'id' | 'phase'>): boolean =>
  isClosed(phase) && !(phase === 'closed-by-person' && isInquiry(id));
