import { type Cause, formatCause } from '../domain/diagnosis/cause.js';
import {
  type KnowledgeHit,
  RECURRENCE_DAYS,
  RECURRENCE_THRESHOLD,
  type RecalledKnowledge,
  type Recurrence,
} from '../domain/diagnosis/memory.js';
import type { HttpCall } from '../domain/diagnosis/query.js';
import { KNOWLEDGE_API, type NamedRunbook } from '../domain/diagnosis/runbook.js';
import { type Instant, msBetween, type Target, type TicketId } from '../domain/ids.js';
import { sortBySeverity, type Violation } from '../domain/monitor/violation.js';
import { formatFirst } from '../domain/render/format-values.js';
import { toOneLine } from '../domain/text/plain-text.js';
import { redact } from '../domain/text/redact.js';
import type { Rating } from '../domain/ticket/rating.js';
import { groupBy } from '../util/group-by.js';
import { DAY_MS, formatDaysAgo } from './dates.js';
import { getMetadataText, type KnowledgeDocument } from './document.js';
import { type FoundRunbook, findRunbook } from './find-runbook.js';
import { getDocumentCause, isOpenedAt, type KnownCause } from './incident.js';
import { createLabeller, type Labeller } from './labels.js';
import { type DocumentRating, findDocumentRating } from './rated.js';
import type { KnowledgeSearch } from './search.js';
import { listWords, MAX_OPENED_BYTES } from './select-sections.js';

export interface RecallQuery {
  readonly subject: string;
  /** The ticket that asks. If it was reopened, its own post-mortem is no earlier incident. */
  readonly ticket?: string;
  /** Distinguishes the ticket from one that had its number in an earlier home. */
  readonly openedAt?: Instant;
  readonly violations: readonly Violation[];
  /** The symptoms of the incident's other tickets, which count only for the runbooks that they name. */
  readonly ofEffects?: readonly Violation[];
  readonly causes: readonly { readonly class: string; readonly title: string }[];
  readonly now: Instant;
  /** Set if a model investigates. Unlike the rules, it can read documents. */
  readonly hasModel?: boolean;
}

export interface KnowledgeIndex {
  readonly documents: readonly KnowledgeDocument[];
  readonly search: KnowledgeSearch;
  readonly complaints: readonly string[];
  readonly ratings?: ReadonlyMap<TicketId, Rating>;
}

const MAX_HITS = 5;
const MAX_RUNBOOKS = 3;
/** Each lookup compares every document, and a ticket can have hundreds of alerts. */
const MAX_LOOKUPS = 20;
const MAX_ABOUT_LENGTH = 160;
const MAX_EXCERPT_LENGTH = 300;
const MAX_DETAIL_LENGTH = 160;
const MAX_SHARED_WORDS = 4;
/** Minimum similarity, relative to the best match. Documents below it are considered unrelated. */
const MIN_SIMILARITY = 0.25;

interface Match {
  readonly document: KnowledgeDocument;
  readonly cause: KnownCause | null;
  readonly rating?: DocumentRating;
  readonly isSameSymptom: boolean;
  readonly isSameNode: boolean;
  readonly isAlertRunbook?: boolean;
  /** Text similarity relative to the best match, from 0 to 1. It only orders matches, and is never shown. */
  readonly textSimilarity: number;
  /** The words that appear in both the symptoms and the document. */
  readonly words: readonly string[];
}

/** Ranks past incidents and runbooks by symptom, node and cause first, and then by text similarity. */
export function recallKnowledge(index: KnowledgeIndex, question: RecallQuery): Omit<RecalledKnowledge, 'settings'> {
  const { documents } = index;
  const runbooks = findNamedRunbooks(index, question);
  const addRating = (match: Match): Match => ({ ...match, rating: findDocumentRating(match.document, index.ratings) });
  const similarDocuments = findMatches(index, question, runbooks).map(addRating);
  const getLabel = createLabeller(documents, question);
  const contradictions = indexContradictions(documents, getLabel);
  const against = ({ document }: Match) =>
    getMetadataText(document, 'contradicted') || contradictions.get(document.name);
  const commonest = findLikelyCause(similarDocuments.filter((match) => !against(match) && !match.rating?.isWrong));
  // Ignore a cause that is not defined for this service, because Medic has no queries to test for it.
  const likely = question.causes.some((cause) => cause.class === commonest) ? commonest : null;
  const sameCause = findMatchesByCause(likely, documents, similarDocuments, question).map(addRating);
  const matches = [...similarDocuments, ...sameCause.filter(({ rating }) => !rating?.isWrong)];
  const uncontradicted = matches.filter((match) => !against(match));
  const shown = [...matches].sort((a, b) => scoreMatch(b) - scoreMatch(a) || byDate(b, a)).slice(0, MAX_HITS);
  return {
    hits: shown.map((match) => toHit(match, question.now, against(match))),
    ...(likely === null ? {} : { likely }),
    ...(runbooks.length > 0 && { runbooks }),
    ...(question.hasModel && documents.some((one) => !isLeftOut(one, question)) && { isSearchable: true }),
    recurring: findRecurringCauses(
      uncontradicted.filter(({ isSameNode }) => isSameNode),
      question.now,
      getLabel,
    ),
  };
}

function findMatches(
  { documents, search }: KnowledgeIndex,
  question: RecallQuery,
  runbooks: readonly NamedRunbook[],
): Match[] {
  const { violations, causes } = question;
  const nodes = new Set(violations.flatMap(({ target }) => target ?? []));
  const found = search.findRelated(violations.map(({ message }) => message).join(' '), [question.subject, ...nodes]);
  const best = Math.max(...found.map(({ score }) => score), Number.MIN_VALUE);
  const similarity = new Map(found.map(({ document, score }) => [document, score / best]));
  const sharedWords = new Map(found.map(({ document, words }) => [document, words]));
  const symptoms = new Set(violations.map(({ invariant }) => invariant));
  const classes = causes.map((cause) => cause.class);
  return documents.flatMap((document) => {
    if (isLeftOut(document, question)) return [];
    const match = {
      document,
      cause: getDocumentCause(document, classes),
      isSameSymptom: (document.facts.symptoms ?? []).some((one) => symptoms.has(one)),
      isSameNode: isAboutNodes(getDocumentNodes(document), nodes),
      isAlertRunbook: runbooks.some(({ name, failure }) => !failure && name === document.name),
      textSimilarity: similarity.get(document) ?? 0,
      words: sharedWords.get(document) ?? [],
    };
    // All of a service's tickets share the words of its checks and of Medic's drafts.
    const isSimilar = match.textSimilarity >= MIN_SIMILARITY && (match.isSameNode || !document.facts.ticket);
    return match.isAlertRunbook || match.isSameSymptom || isSimilar ? [match] : [];
  });
}

/** The most severe symptom comes first. If an alert's link finds nothing, a document with the alert's name is used. */
function findNamedRunbooks({ documents, complaints }: KnowledgeIndex, question: RecallQuery): NamedRunbook[] {
  const naming = [question.violations, question.ofEffects ?? []]
    .flatMap((some) => sortBySeverity(some))
    .filter(({ alert, runbook }) => alert || runbook);
  const distinct = groupBy(naming, ({ invariant, alert }) => `${invariant} ${alert?.runbook}`);
  const all = [...distinct.values()].slice(0, MAX_LOOKUPS).flatMap((group): NamedRunbook[] => {
    const { alert, runbook = alert?.runbook, invariant, target, message } = group[0] as Violation;
    const find = (reference?: string) => (reference ? findRunbook(documents, reference) : null);
    const found = find(runbook) ?? find(alert?.labels.alertname);
    const namedBy = alert ? 'alert' : 'check';
    if (found) {
      const call = question.hasModel && buildOpenCall(found, `${invariant} ${target ?? ''} ${message}`);
      return [{ name: found.document.name, namedBy, ...(call && { call }) }];
    }
    // An alert's link is shown anyway, and a team that has given Medic no runbooks does not expect it to be read.
    if (!runbook || (alert && complaints.length === 0 && documents.every(({ facts }) => facts.ticket))) return [];
    return [{ name: runbook, namedBy, failure: describeMissingDocument('no single document matches', complaints) }];
  });
  return all
    .filter(({ name }, at) => all.findIndex((one) => one.name === name) === at)
    .sort((a, b) => Number(!b.failure) - Number(!a.failure))
    .slice(0, MAX_RUNBOOKS);
}

function buildOpenCall({ document: { name, body }, section }: FoundRunbook, symptom: string): HttpCall {
  // Redact first, because a secret is no longer recognised once it is encoded.
  const about = toOneLine(listWords(redact(symptom, { known: [] }).text).join(' '), MAX_ABOUT_LENGTH);
  const isLong = Buffer.byteLength(body) > MAX_OPENED_BYTES;
  const values = new URLSearchParams({ name, ...(isLong && { ...(section && { section }), about }) });
  return { kind: 'http', api: KNOWLEDGE_API, method: 'GET', path: `/open?${String(values).replaceAll('+', '%20')}` };
}

/** The document may be in a source that could not be read. */
export const describeMissingDocument = (text: string, complaints: readonly string[]): string =>
  complaints.length > 0 ? `${text} (${toOneLine(formatFirst(complaints, 2), MAX_EXCERPT_LENGTH)})` : text;

/** Finds further documents about the most likely cause, whatever symptoms they list. These are mainly runbooks. */
function findMatchesByCause(
  likely: string | null,
  documents: readonly KnowledgeDocument[],
  alike: readonly Match[],
  question: RecallQuery,
): Match[] {
  if (likely === null) return [];
  const classes = question.causes.map((cause) => cause.class);
  const found = new Set(alike.map(({ document }) => document));
  return documents.flatMap((document) => {
    const cause = found.has(document) || isLeftOut(document, question) ? null : getDocumentCause(document, classes);
    const isSame = cause?.class === likely;
    return isSame ? [{ document, cause, isSameSymptom: false, isSameNode: false, textSimilarity: 0, words: [] }] : [];
  });
}

/** Checks whether a document is about the asking ticket itself, or about a ticket of another cluster. */
export const isLeftOut = (
  document: KnowledgeDocument,
  { subject, ticket, openedAt }: Pick<RecallQuery, 'subject' | 'ticket' | 'openedAt'>,
): boolean =>
  document.facts.ticket !== undefined &&
  (getMetadataText(document, 'subject') !== subject ||
    (getMetadataText(document, 'ticket') === ticket && (openedAt === undefined || isOpenedAt(document, openedAt))));

/** If the incident is not on any particular node, only documents that name no node match. */
const isAboutNodes = (written: readonly Target[], nodes: ReadonlySet<Target>): boolean =>
  nodes.size === 0 ? written.length === 0 : written.some((node) => nodes.has(node));

const getDocumentNodes = ({ facts }: KnowledgeDocument): readonly Target[] =>
  (facts.node ?? []).flatMap((text) => text.split(/[,\s]+/));

const scoreMatch = ({ isAlertRunbook, isSameSymptom, isSameNode, textSimilarity, cause, rating }: Match): number =>
  (isAlertRunbook ? 5 : 0) +
  (isSameSymptom ? 2 : 0) +
  (isSameNode ? 1 : 0) +
  (rating ? 0.75 : cause?.isSure ? 0.5 : 0) +
  textSimilarity;

const byDate = (a: Match, b: Match): number => (a.document.at ?? '').localeCompare(b.document.at ?? '');

/**
 * Returns the cause class that accounts for more than half of the confirmed incidents with this symptom, or `null` if
 * none does. If any of those incidents were on the currently affected node, incidents on other nodes are ignored.
 */
function findLikelyCause(matches: readonly Match[]): string | null {
  const known = matches.filter(({ isSameSymptom, cause }) => isSameSymptom && cause?.isSure);
  const ofNode = known.filter(({ isSameNode }) => isSameNode);
  const classes = (ofNode.length > 0 ? ofNode : known).flatMap(({ cause }) => cause?.class ?? []);
  return classes.find((one) => classes.filter((other) => other === one).length > classes.length / 2) ?? null;
}

/** A cause that keeps returning on one target within a week needs a different fix from those used so far. */
function findRecurringCauses(matches: readonly Match[], now: Instant, getLabel: Labeller): Recurrence[] {
  const recentMatches = matches
    .filter(({ document, cause }) => cause?.isSure && isWithinWeek(document, now))
    .sort(byDate)
    .map(({ document, cause, rating }) => ({ document, rating, cause: cause as KnownCause }));
  const names = [...new Set(recentMatches.map(({ cause }) => formatCause(cause)))];
  return names.flatMap((name) => {
    const group = recentMatches.filter(({ cause }) => formatCause(cause) === name);
    const [first] = group;
    if (!first || group.length < RECURRENCE_THRESHOLD) return [];
    const cause: Cause = { class: first.cause.class, target: first.cause.target };
    const repairs = new Set(group.flatMap(({ document }) => document.facts.cure ?? []));
    // These still count. Otherwise an unsigned rating would let a repair that did not last run again unasked.
    const ratedWrong = group.filter(({ rating }) => rating?.isWrong).length;
    return [
      {
        cause,
        names: group.map(({ document }) => getLabel(document)),
        cures: [...repairs],
        ...(ratedWrong > 0 && { ratedWrong }),
      },
    ];
  });
}

const isWithinWeek = ({ at }: KnowledgeDocument, now: Instant): boolean =>
  at !== null && msBetween(at, now) >= 0 && msBetween(at, now) < RECURRENCE_DAYS * DAY_MS;

/** Maps the name of each contradicted document to the later post-mortem that contradicts it. */
function indexContradictions(documents: readonly KnowledgeDocument[], getLabel: Labeller): ReadonlyMap<string, string> {
  return new Map(
    documents.flatMap((document) =>
      (document.facts.contradicts ?? []).map((name) => [name, getLabel(document)] as const),
    ),
  );
}

function toHit(match: Match, now: Instant, against: string | undefined): KnowledgeHit {
  const { document, cause, rating } = match;
  const written = getMetadataText(document, 'cause');
  return {
    name: document.name,
    title: document.title,
    at: document.at,
    age: formatDaysAgo(document.at, now),
    outcome: toOneLine(getMetadataText(document, 'outcome'), 80),
    cause: toOneLine(cause ? formatCause(cause) : written, 160),
    ...getDetails(document),
    because: describeMatch(match),
    ...(match.isAlertRunbook && { isAlertRunbook: true }),
    ...(against ? { contradicted: toOneLine(against, 120) } : {}),
    ...(cause?.corrected ? { corrected: `corrected by a person; Medic had diagnosed ${cause.corrected}` } : {}),
    excerpt: getExcerpt(document),
    ...(rating && { rating: rating.text }),
    ...(rating?.isWrong && { cause: '', claim: undefined }),
  };
}

/** These details distinguish an incident from others in which the same check failed. */
function getDetails(document: KnowledgeDocument): Pick<KnowledgeHit, 'claim' | 'error' | 'repair' | 'observed'> {
  const [claim, error, repair] = (['claim', 'error', 'cure'] as const).map((field) =>
    toOneLine(getMetadataText(document, field), MAX_DETAIL_LENGTH),
  );
  const observed = document.facts.observed?.[0];
  return { ...(claim && { claim }), ...(error && { error }), ...(repair && { repair }), ...(observed && { observed }) };
}

/** If the same check failed in the document and the ticket, this warns that the cause may still differ. */
function describeMatch({ isAlertRunbook, isSameSymptom, isSameNode, textSimilarity, words }: Match): string {
  if (isAlertRunbook) return 'the alert or check names it';
  if (isSameSymptom) return `the same check failed${isSameNode ? ' on the same node' : ''}, but the cause may differ`;
  if (textSimilarity === 0) return 'the same cause';
  const shared = words.toSorted((a, b) => b.length - a.length).slice(0, MAX_SHARED_WORDS);
  return `${isSameNode ? 'the same node, and ' : 'only '}words in common: ${shared.join(', ')}`;
}

function getExcerpt({ body }: KnowledgeDocument): string {
  // Redact first, because a secret's label may be on a line that is left out.
  const lines = redact(body.slice(0, MAX_OPENED_BYTES), { known: [] })
    .text.split('\n')
    .filter((line) => !/^\s*([#|>`=-]|$)/.test(line));
  return toOneLine(lines.join(' '), MAX_EXCERPT_LENGTH);
}
