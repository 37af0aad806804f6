import { shortHash } from '../text/short-hash.js';
import type { PendingProposal } from '../ticket/ticket.js';

/**
 * Returns a short code that identifies one decision card (the screen that shows a plan to an approver) in one workflow
 * run, such as `2-9f3a2c7d`. The code is not a secret and grants no permissions. It only ensures that an answer applies
 * to the card that the sender saw.
 */
export const getCardCode = ({ proposal, basisHash, run = '' }: PendingProposal): string =>
  `${proposal.number}-${shortHash([proposal.id, basisHash, run].join(' ')).slice(0, 8)}`;
