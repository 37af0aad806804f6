import { MedicError } from '../errors.js';
import type { Instant, TicketId } from '../ids.js';
import type { Section } from '../render/card.js';
import { formatUtcTime } from '../render/format-time.js';
import { summariseDiagnosis } from '../summary/diagnosis.js';
import { type KnownSecrets, maskSecrets } from '../text/clean.js';
import { escapeMarkdown } from '../text/markdown.js';
import { toOneLine } from '../text/plain-text.js';
import { isClosed } from './phases.js';
import type { Ticket } from './ticket.js';

export const VERDICTS = ['right', 'partly', 'wrong'] as const;
export type Verdict = (typeof VERDICTS)[number];
export const VERDICT_LABELS = { right: 'right', partly: 'partly right', wrong: 'wrong' } as const;

export const MAX_CORRECTION_LENGTH = 500;
const MAX_NAME_LENGTH = 100;

export interface RatedDiagnosis {
  /** Such as `process-dead/tikv-2`, or `null` if Medic found no cause. */
  readonly cause: string | null;
  readonly claim: string;
}

/** A person's opinion of a diagnosis. It is unsigned, so it must never affect what may run. */
export interface Rating {
  readonly ticket: TicketId;
  /** Tells the ticket apart from one with the same ID in another installation. */
  readonly openedAt: Instant;
  readonly diagnosis: RatedDiagnosis;
  readonly verdict: Verdict;
  /** Untrusted text on one line, with its secrets masked. */
  readonly correction?: string;
  readonly by: string;
  readonly at: Instant;
}

/** Returns `null` if there is nothing to rate. Giving up without a cause is a result, so that can be rated. */
export function getRatableDiagnosis(ticket: Ticket): RatedDiagnosis | null {
  if (ticket.agentRun) return null;
  const { cause } = summariseDiagnosis(ticket);
  if (cause) return { cause: `${cause.name}/${cause.target}`, claim: cause.claim };
  const hasStopped = ticket.phase === 'escalated' || (isClosed(ticket.phase) && ticket.phase !== 'duplicate');
  return hasStopped ? { cause: null, claim: 'no cause was found' } : null;
}

/** Rewording a claim does not make a new diagnosis, unless the cause has no name. */
export const getDiagnosisKey = ({ cause, claim }: RatedDiagnosis): string =>
  cause === null || cause.startsWith('other/') ? claim : cause;

/** False if Medic has named another cause since the rating. */
export function isRatingCurrent({ diagnosis }: Rating, ticket: Ticket): boolean {
  const current = getRatableDiagnosis(ticket);
  return !current?.cause || getDiagnosisKey(current) === getDiagnosisKey(diagnosis);
}

export type RatingRequest = Pick<Rating, 'verdict' | 'correction' | 'by' | 'at'>;

/** Throws `MEDIC_RATING_REFUSED`. */
export function buildRating(ticket: Ticket, request: RatingRequest, secrets: KnownSecrets): Rating {
  const { verdict, correction = '', by, at } = request;
  const diagnosis = getRatableDiagnosis(ticket);
  if (!diagnosis) throw new MedicError('MEDIC_RATING_REFUSED', `${ticket.id} has no diagnosis to rate`);
  if (correction.length > MAX_CORRECTION_LENGTH)
    throw new MedicError(
      'MEDIC_RATING_REFUSED',
      `a correction can have at most ${MAX_CORRECTION_LENGTH} characters, and this one has ${correction.length}`,
      'Shorten it, and put the details in the post-mortem.',
    );
  const { id, openedAt } = ticket;
  return cleanRating({ ticket: id, openedAt, diagnosis, verdict, correction, by, at }, secrets);
}

export function cleanRating({ correction = '', ...rating }: Rating, secrets: KnownSecrets): Rating {
  const text = toOneLine(maskSecrets(correction, secrets), MAX_CORRECTION_LENGTH);
  return { ...rating, by: toOneLine(rating.by, MAX_NAME_LENGTH) || 'anonymous', ...(text && { correction: text }) };
}

export const formatVerdict = ({ verdict, by }: Rating): string => `rated ${VERDICT_LABELS[verdict]} by ${by}`;

export function buildRatingSections(ticket: Ticket, rating?: Rating | null, now?: Instant): readonly Section[] {
  if (!rating) return [];
  const { diagnosis, correction, at } = rating;
  const current = getRatableDiagnosis(ticket);
  const verdict = `${formatVerdict(rating)} at ${formatUtcTime(at, now)}`;
  const line =
    current && getDiagnosisKey(current) === getDiagnosisKey(diagnosis)
      ? `Diagnosis ${verdict}`
      : `An earlier diagnosis was ${verdict}: ${toOneLine(diagnosis.claim, MAX_CORRECTION_LENGTH)}`;
  return [['Rating', [line, ...(correction ? [`Correction: ${correction}`] : [])]]];
}

export const RATING_HEADING = '\n## Rating\n\n';

/** Ends a ticket's report with its rating, in place of an earlier one. */
export function addRatingToReport(report: string, rating: Rating | null): string {
  if (!rating) return report;
  const { diagnosis, correction } = rating;
  const lines = [
    `Diagnosis ${formatVerdict(rating)}: ${toOneLine(diagnosis.claim, MAX_CORRECTION_LENGTH)}`,
    ...(correction ? [`Correction: ${correction}`] : []),
  ];
  return report.split(RATING_HEADING)[0] + RATING_HEADING + lines.map((line) => `- ${escapeMarkdown(line)}\n`).join('');
}
