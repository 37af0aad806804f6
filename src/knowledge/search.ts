import MiniSearch, { type AsPlainObject, type SearchResult as IndexResult } from 'minisearch';
import { getMetadataText, type KnowledgeDocument } from './document.js';
import { SKILL_FILE } from './folder-files.js';
import { getSearchableText } from './incident.js';
import { FIELDS, listSpecificWords, SEARCH_OPTIONS, termToWord } from './search-terms.js';

export interface KnowledgeSearch {
  /** Scores are comparable only within one result list. */
  find(words: string): readonly SearchResult[];
  /**
   * Finds the documents that share more than common words with an incident: two specific words, or one in a title or
   * metadata field. `names` are those of the service and its nodes, which do not count.
   */
  findRelated(symptoms: string, names: readonly string[]): readonly SearchResult[];
  /** Returns the index as plain data, in which a document's ID is its position. */
  serialize(): AsPlainObject;
}

export interface SearchResult {
  readonly document: KnowledgeDocument;
  readonly score: number;
  /** The words of the query that the document matched. */
  readonly words: readonly string[];
}

/** A word in the text of most documents, and of more than this many, is part of the team's template. */
const MIN_TEMPLATE_DOCUMENTS = 10;

/** The files are the source of truth, and this in-memory index is rebuilt when they change. */
export function buildSearchIndex(documents: readonly KnowledgeDocument[]): KnowledgeSearch {
  const index = new MiniSearch(SEARCH_OPTIONS);
  index.addAll(documents.map(toIndexEntry));
  const toResult = ({ id, score, queryTerms }: IndexResult) => {
    const document = documents[id as number];
    return document ? [{ document, score, words: queryTerms.map(termToWord) }] : [];
  };
  return {
    find: (searchText) => index.search(searchText).flatMap(toResult),
    findRelated(symptoms, names) {
      const found = index.search(symptoms, { tokenize: (text) => listSpecificWords(text, names) });
      const counts = new Map<string, number>();
      for (const { queryTerms } of found) for (const term of queryTerms) counts.set(term, (counts.get(term) ?? 0) + 1);
      const isRare = (term: string) =>
        (counts.get(term) ?? 0) <= Math.max(MIN_TEMPLATE_DOCUMENTS, documents.length / 2);
      const isRelated = ({ queryTerms, match }: IndexResult) =>
        queryTerms.filter(isRare).length > 1 ||
        queryTerms.some((term) => match[term]?.some((field) => field !== 'text'));
      return found.filter(isRelated).flatMap(toResult);
    },
    serialize: () => index.toJSON(),
  };
}

const toIndexEntry = (document: KnowledgeDocument, id: number) => ({
  id,
  // A skill's front matter describes when to use it.
  title: SKILL_FILE.test(document.path)
    ? `${document.title} ${document.head.replace(/^[\w-]+:/gm, '')}`
    : document.title,
  ...Object.fromEntries(FIELDS.slice(1, -1).map((field) => [field, getMetadataText(document, field as 'cause')])),
  text: `${document.name} ${document.head} ${getSearchableText(document)}`,
});
