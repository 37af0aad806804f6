import type { TicketId } from '../domain/ids.js';
import { formatVerdict, type Rating } from '../domain/ticket/rating.js';
import { getMetadataText, type KnowledgeDocument } from './document.js';
import { isOpenedAt } from './incident.js';

export interface DocumentRating {
  /** True if the document still names the cause that was rated wrong. */
  readonly isWrong: boolean;
  /** The verdict and any correction. */
  readonly text: string;
}

/** Finds the rating of the ticket that a post-mortem is about. The file belongs to the team, so it is not changed. */
export function findDocumentRating(
  document: KnowledgeDocument,
  ratings: ReadonlyMap<TicketId, Rating> | undefined,
): DocumentRating | undefined {
  const rating = ratings?.get(getMetadataText(document, 'ticket') as TicketId);
  if (!rating || !isOpenedAt(document, rating.openedAt)) return undefined;
  const { diagnosis, verdict, correction } = rating;
  const written = getMetadataText(document, 'cause').trim();
  const isSame = written === '' || written === diagnosis.cause;
  return {
    isWrong: isSame && verdict === 'wrong',
    text: `${isSame ? "Medic's" : 'an earlier'} diagnosis was ${formatVerdict(rating)}${correction ? `, who wrote: "${correction}"` : ''}`,
  };
}
