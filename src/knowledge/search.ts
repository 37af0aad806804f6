import MiniSearch, { type AsPlainObject } from 'minisearch';
import { getMetadataText, type KnowledgeDocument } from './document.js';
import { FIELDS, SEARCH_OPTIONS, termToWord } from './search-terms.js';

export interface KnowledgeSearch {
  /** Scores are comparable only within one result list. */
  find(words: string): readonly SearchResult[];
  /** Returns the index as plain data, in which a document's ID is its position. */
  serialize(): AsPlainObject;
}

export interface SearchResult {
  readonly document: KnowledgeDocument;
  readonly score: number;
  /** The words of the query that the document matched. */
  readonly words: readonly string[];
}

/** The files are the source of truth, and this in-memory index is rebuilt when they change. */
export function buildSearchIndex(documents: readonly KnowledgeDocument[]): KnowledgeSearch {
  const index = new MiniSearch(SEARCH_OPTIONS);
  index.addAll(documents.map(toIndexEntry));
  return {
    find: (searchText) =>
      index.search(searchText).flatMap(({ id, score, queryTerms }) => {
        const document = documents[id as number];
        return document ? [{ document, score, words: queryTerms.map(termToWord) }] : [];
      }),
    serialize: () => index.toJSON(),
  };
}

const toIndexEntry = (document: KnowledgeDocument, id: number) => ({
  id,
  title: document.title,
  ...Object.fromEntries(FIELDS.slice(1, -1).map((field) => [field, getMetadataText(document, field as 'cause')])),
  text: `${document.name} ${document.head} ${document.body}`,
});
