import { formatCountWithNoun, formatFirst } from '../domain/render/format-values.js';
import { toOneLine } from '../domain/text/plain-text.js';
import { redact } from '../domain/text/redact.js';
import type { Observation } from '../evidence/describe.js';
import { getMetadataText, type KnowledgeDocument } from './document.js';
import { findRunbook } from './find-runbook.js';
import { getSearchableText } from './incident.js';
import type { KnowledgeBase } from './knowledge.js';
import { findDocumentRating } from './rated.js';
import { describeMissingDocument, isLeftOut, type KnowledgeIndex } from './recall.js';
import { listWords, selectSections } from './select-sections.js';

type Answer = Pick<Observation, 'exit' | 'body' | 'says' | 'failure' | 'document'>;

interface Reader {
  readonly knowledge: KnowledgeBase;
  readonly subject: string;
  readonly secrets: readonly string[];
}

const MAX_RESULTS = 8;
const MAX_VALUE_LENGTH = 500;
const MAX_LINE_LENGTH = 240;

const fail = (failure: string): Answer => ({ exit: null, body: '', failure });

/** Searches or opens the documents that a ticket of the service may see. */
export async function answerKnowledgeQuery(reader: Reader, path: string): Promise<Answer> {
  const [route, search] = path.split(/\?(.*)/s);
  const values = Object.fromEntries(new URLSearchParams(search));
  if (Object.values(values).some((value) => value.length > MAX_VALUE_LENGTH))
    return fail(`a value may have at most ${MAX_VALUE_LENGTH} characters`);
  if (route === '/search' && values.q) return searchDocuments(reader, values.q);
  if (route === '/open' && values.name) return openDocument(reader, values.name, values);
  return fail('the paths are /search?q=WORDS and /open?name=NAME, with an optional &section=N or &about=WORDS');
}

async function searchDocuments(reader: Reader, text: string): Promise<Answer> {
  const { search, complaints, ratings } = await reader.knowledge.read();
  const found = search.find(text).filter(({ document }) => !isLeftOut(document, reader));
  const shown = found.slice(0, MAX_RESULTS).map(({ document }) => document);
  const words = listWords(text);
  const count = (line: string) => words.filter((word) => line.toLowerCase().includes(word)).length;
  const lines = shown.map((document) => {
    // Redact first, because a secret is no longer recognised once it is cut.
    const all = redact(getSearchableText(document), { known: reader.secrets }).text.split('\n');
    const best = all.reduce((a, b) => (count(b) > count(a) ? b : a));
    return `${describeDocument(document, ratings)}\n  ${toOneLine(best, MAX_LINE_LENGTH)}`;
  });
  const says =
    found.length > 0
      ? `found ${formatCountWithNoun(found.length, 'document')}: ${formatFirst(found.map(({ document }) => document.name))}`
      : describeMissingDocument('no document matches', complaints);
  return { exit: 200, says, body: [says, ...lines].join('\n') };
}

async function openDocument(reader: Reader, id: string, wanted: Parameters<typeof selectSections>[1]): Promise<Answer> {
  const { documents, complaints, ratings } = await reader.knowledge.read();
  const document = documents.find(({ name }) => name === id) ?? findRunbook(documents, id)?.document;
  const opened = document && !isLeftOut(document, reader) && (await reader.knowledge.open(document.name));
  if (!opened) return fail(describeMissingDocument('no single document has this name; try /search', complaints));
  const selection = selectSections(opened.sections, wanted);
  if (!selection) return fail(`${opened.name} has no such section; open it without one for its outline`);
  const { text, shown, total } = selection;
  const extent = shown === total ? 'all sections' : `${shown} of ${total} sections`;
  return {
    exit: 200,
    document: opened.name,
    says: `${extent} of ${opened.name}`,
    body: [`${describeDocument(document, ratings)}, ${extent}`, ...opened.complaints, '', text].join('\n'),
  };
}

function describeDocument(document: KnowledgeDocument, ratings: KnowledgeIndex['ratings']): string {
  const rating = findDocumentRating(document, ratings);
  const { name, title, at } = document;
  const against = getMetadataText(document, 'contradicted');
  return `${name}: ${title}${at ? ` (${at.slice(0, 10)})` : ''}${against ? `, CONTRADICTED: ${against}` : ''}${rating ? `, ${rating.text}` : ''}`;
}
