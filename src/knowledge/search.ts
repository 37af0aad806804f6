import MiniSearch from 'minisearch';
import { getMetadataText, type KnowledgeDocument } from './document.js';

/** Full-text search over documents, best match first. */
export interface KnowledgeSearch {
  /** Scores are comparable only within one result list. */
  find(words: string): readonly SearchResult[];
}

export interface SearchResult {
  readonly document: KnowledgeDocument;
  readonly score: number;
  /** The words of the query that the document matched. */
  readonly words: readonly string[];
}

const FIELDS = ['title', 'symptoms', 'cause', 'node', 'cure', 'text'] as const;
const BOOST = { title: 3, symptoms: 4, cause: 3, node: 4, cure: 1.5, text: 1 };
/** Maximum indexed text per document, so that a pasted log does not outweigh everything else. */
const MAX_INDEXED_CHARACTERS = 32 * 1024;

/**
 * Builds an in-memory index of all documents. The files are the source of truth, and the index is rebuilt when they
 * change.
 */
export function buildSearchIndex(documents: readonly KnowledgeDocument[]): KnowledgeSearch {
  const index = new MiniSearch<Record<string, string | number>>({
    fields: [...FIELDS],
    tokenize: tokenize,
    processTerm: normalizeTerm,
    searchOptions: {
      boost: BOOST,
      // No fuzzy matching for names such as tikv-2 and tikv-3, which differ by one character.
      fuzzy: (term) => (/\d/.test(term) || term.length < 6 ? false : 0.2),
      prefix: (term) => term.length > 3 && !/\d/.test(term),
    },
  });
  index.addAll(documents.map(toIndexEntry));
  return {
    find: (searchText) =>
      index.search(searchText).flatMap(({ id, score, queryTerms }) => {
        const document = documents[id as number];
        return document ? [{ document, score, words: queryTerms }] : [];
      }),
  };
}

const toIndexEntry = (document: KnowledgeDocument, id: number) => ({
  id,
  title: document.title,
  ...Object.fromEntries(FIELDS.slice(1, -1).map((field) => [field, getMetadataText(document, field as 'cause')])),
  text: `${document.name} ${document.head} ${document.body}`.slice(0, MAX_INDEXED_CHARACTERS),
});

const WORD_SEGMENTER = new Intl.Segmenter(undefined, { granularity: 'word' });
/** Scripts that do not put spaces between words. */
const UNSPACED_SCRIPTS = /[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Thai}]/u;

/** Tokenizes text. `tikv-2` is indexed as one word and also by its parts, so `tikv` matches it. */
export function tokenize(text: string): string[] {
  const names = text.match(/[\p{L}\p{N}][\p{L}\p{N}\p{M}._:/-]*/gu) ?? [];
  return names.flatMap((name) => {
    const whole = name.replace(/[._:/-]+$/, '');
    if (UNSPACED_SCRIPTS.test(whole))
      return [...WORD_SEGMENTER.segment(whole)].flatMap((part) => (part.isWordLike ? part.segment : []));
    const parts = whole.split(/[._:/-]+/).filter((part) => part.length > 1);
    return parts.length > 1 || parts[0] !== whole ? [whole, ...parts] : [whole];
  });
}

/** Removes case and accents from a term. */
const normalizeTerm = (term: string): string => term.normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase();
