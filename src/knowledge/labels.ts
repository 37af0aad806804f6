import type { Instant } from '../domain/ids.js';
import { getMetadataText, type KnowledgeDocument } from './document.js';

export type Labeller = (document: KnowledgeDocument) => string;

/**
 * Names a post-mortem by its ticket, or by its file if that ticket was in an earlier home and its ID now means another
 * incident. Numbers rise within a home, so a later ticket without a higher number shows that they started again.
 */
export function createLabeller(
  documents: readonly KnowledgeDocument[],
  asking: { readonly ticket?: string; readonly openedAt?: Instant },
): Labeller {
  const describe = (id = '', at: Instant | null = null) => {
    const [subject, number] = id.split('/');
    // A document's time has no milliseconds.
    return { subject, number: Number(number), second: at?.slice(0, 19) ?? '' };
  };
  const tickets = documents
    .flatMap(({ facts, at }) => (facts.ticket ? describe(facts.ticket[0], at) : []))
    .concat(describe(asking.ticket, asking.openedAt));
  return (document) => {
    const id = getMetadataText(document, 'ticket');
    const { subject, number, second } = describe(id, document.at);
    const isReused = tickets.some((one) => one.subject === subject && one.second > second && one.number <= number);
    return id === '' || isReused ? document.name : id;
  };
}
