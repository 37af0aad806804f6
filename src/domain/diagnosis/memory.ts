import type { Instant } from '../ids.js';
import { toOneLine } from '../text/plain-text.js';
import { type Cause, formatCause } from './cause.js';
import type { NamedRunbook } from './runbook.js';

/** A summary of a past incident or runbook that may be related to a ticket. The summary is stored in the ticket. */
export interface KnowledgeHit {
  /** Path within the knowledge folder, without the extension. Commands accept it as the document's name. */
  readonly name: string;
  readonly title: string;
  readonly at: Instant | null;
  /** Age at the time of the lookup, such as `4 days ago`. */
  readonly age: string;
  /** The incident's outcome according to the document, or empty if it gives none. */
  readonly outcome: string;
  /** The cause, such as `process-dead/tikv-2` or free text. Empty if none is named. */
  readonly cause: string;
  /** The cause in a sentence, the error that the process reported, and the repair. Each is omitted if not recorded. */
  readonly claim?: string;
  readonly error?: string;
  readonly repair?: string;
  /** What changed before that incident ended without a repair by Medic. */
  readonly observed?: string;
  /** What the document and the ticket have in common, such as `the same check failed on the same node`. */
  readonly because: string;
  /** Set if the document is the runbook of one of the ticket's alerts or checks. */
  readonly isAlertRunbook?: true;
  /** The person or source that contradicts the document, if any. */
  readonly contradicted?: string;
  /** Medic's original diagnosis, if a user has corrected the cause. */
  readonly corrected?: string;
  /** A person's verdict on the diagnosis, with any correction. A cause that was rated wrong is left out. */
  readonly rating?: string;
  readonly excerpt: string;
}

export interface Recurrence {
  readonly cause: Cause;
  /** Names of the documents that confirmed this cause in the last week, oldest first. */
  readonly names: readonly string[];
  /** Actions that repaired this cause each time, but only temporarily. */
  readonly cures: readonly string[];
  /** How many of these diagnoses people have rated wrong. */
  readonly ratedWrong?: number;
}

export interface NonDefaultSetting {
  readonly name: string;
  readonly value: string;
  readonly shipped: string;
  /** A note on when, by whom and why the setting was changed, if known. */
  readonly history?: string;
}

/** Looked up when a ticket is opened. It is bounded in size, and is context rather than evidence. */
export interface RecalledKnowledge {
  /** Matching incidents and runbooks, most relevant first. */
  readonly hits: readonly KnowledgeHit[];
  /** The cause class confirmed in past incidents with the same symptom, if they all had the same one. */
  readonly likely?: string;
  readonly recurring: readonly Recurrence[];
  readonly settings: readonly NonDefaultSetting[];
  readonly runbooks?: readonly NamedRunbook[];
  /** Set if a model investigates, and there are documents for it to search. */
  readonly isSearchable?: true;
}

export interface PostMortemDraftResult {
  readonly file: string | null;
  /** A note for the user, or an empty string. */
  readonly note: string;
}

export const EMPTY_KNOWLEDGE: RecalledKnowledge = { hits: [], recurring: [], settings: [] };

/** After this many repairs of one cause within {@link RECURRENCE_DAYS} days, another should be considered. */
export const RECURRENCE_THRESHOLD = 3;
export const RECURRENCE_DAYS = 7;

export const isKnowledgeEmpty = ({ hits, recurring, settings }: RecalledKnowledge): boolean =>
  hits.length + recurring.length + settings.length === 0;

/** The text does not claim that the current ticket has the same cause, because only evidence can show that. */
export const describeRecurrence = ({ cause, names, ratedWrong }: Recurrence): string =>
  `${formatCause(cause)} was confirmed ${names.length} times within ${RECURRENCE_DAYS} days (${names.slice(-RECURRENCE_THRESHOLD).join(', ')})${ratedWrong ? `, but people rated ${ratedWrong} of these wrong` : ''}: if the cause is the same now, this is occurrence ${names.length + 1}`;

/**
 * Explains that a plan needs a person's decision because it repeats a repair that did not last. Returns `null` if the
 * cause is not recurring or the plan uses a different repair.
 *
 * @param actions - The plan's actions, with `null` for a custom call.
 */
export function explainRepeatedRepair(
  memory: RecalledKnowledge | undefined,
  { cause, actions }: { readonly cause: Cause; readonly actions: readonly (string | null)[] },
): string | null {
  const again = memory?.recurring.find((one) => formatCause(one.cause) === formatCause(cause));
  const same = actions.filter((action) => action !== null && again?.cures.includes(action));
  if (!again || same.length === 0) return null;
  const recurrenceText = `${formatCause(cause)} has occurred for the ${formatOrdinal(again.names.length + 1)} time within ${RECURRENCE_DAYS} days`;
  return `${recurrenceText}: the earlier fix (${[...new Set(same)].join(', ')}) did not last, so a person must decide whether a different fix is needed`;
}

function formatOrdinal(number: number): string {
  const suffix = { 1: 'st', 2: 'nd', 3: 'rd' }[number % 10];
  return `${number}${suffix && Math.floor(number / 10) % 10 !== 1 ? suffix : 'th'}`;
}

export function formatRecalledKnowledge(
  { hits, recurring, settings }: RecalledKnowledge,
  format = formatHit,
): string[] {
  return [...recurring.map(describeRecurrence), ...hits.map((hit) => format(hit)), ...settings.map(formatSetting)];
}

/**
 * Formats a matching document as one line, such as `4 days ago process-dead/tikv-2, resolved: tikv-2 is not responding
 * (the same check failed; post-mortems/2026-12-20-tikv-1)`.
 */
export function formatHit(hit: KnowledgeHit): string {
  const { title, age, outcome, cause, because, contradicted, corrected, name, claim, error, repair } = hit;
  const facts = [cause || (hit.rating ? '' : 'no cause recorded'), outcome, corrected, hit.rating]
    .filter(Boolean)
    .join(', ');
  const mark = contradicted === undefined ? '' : `CONTRADICTED by ${contradicted}: `;
  const lead = hit.observed && `a lead, not a verified repair: ${hit.observed}`;
  const details = [claim, error && `error: ${error}`, repair && `repair: ${repair}`, lead].filter(Boolean);
  const isIncident = hit.at !== null || cause || outcome || hit.rating;
  return `${mark}${isIncident ? `${age} ${facts}` : 'Document'}: ${[title, ...details].join('; ')} (${because}; ${name})`;
}

/** The most characters that a list of earlier tickets spends on one cause, verdict or repair. */
export const MAX_BRIEF_LENGTH = 60;

/** Like {@link formatHit}, for a person: when, how it ended, the cause, and the name of the document with the rest. */
export function formatBriefHit(hit: KnowledgeHit): string {
  const { title, age, outcome, cause, contradicted, corrected, name, claim, rating, observed } = hit;
  const shorten = (text: string) => toOneLine(text, MAX_BRIEF_LENGTH);
  const verdict = contradicted ? `contradicted by ${contradicted}` : (rating ?? (corrected ? 'corrected' : outcome));
  const heading = [hit.at === null ? 'Document' : age, shorten(verdict)].filter(Boolean).join(', ');
  // A correction replaces the cause, but not the sentence that Medic wrote about it.
  const what = (corrected ? cause : claim) || title;
  return `${heading}: ${shorten(what)}${observed ? `; a lead: ${shorten(observed)}` : ''} (${name})`;
}

export const formatSetting = ({ name, value, shipped, history }: NonDefaultSetting): string =>
  `${name} is ${value}, default ${shipped}${history === undefined ? '' : `; ${history}`}`;
