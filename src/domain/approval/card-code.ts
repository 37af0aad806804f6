import { shortHash } from '../text/short-hash.js';
import type { PendingProposal } from '../ticket/ticket.js';

/**
 * Returns a short name for one decision card in one workflow run, such as `2-9f3a2c7d`. The code is not a secret and
 * grants nothing. It only keeps an answer from applying to a card that its sender has not seen.
 */
export const getCardCode = ({ proposal, basisHash, run = '' }: PendingProposal): string =>
  `${proposal.number}-${shortHash([proposal.id, basisHash, run].join(' ')).slice(0, 8)}`;
