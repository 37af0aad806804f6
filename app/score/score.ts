import { instant, type TicketId } from '../../src/domain/ids.js';
import { isInquiry } from '../../src/domain/ticket/inquiry.js';
import { getDiagnosisKey, type Rating } from '../../src/domain/ticket/rating.js';
import { groupBy } from '../../src/util/group-by.js';
import { quantile } from '../../src/util/statistics.js';
import { ENDINGS, type ScoredTicket } from './scored-ticket.js';

/** `ratings`, `endings` and `agreement` each add up to `tickets`. */
export interface Tally {
  readonly tickets: number;
  /** Effects, duplicates and unrated inquiries, which add only to the cost. */
  readonly notCounted: number;
  readonly ratings: Readonly<Record<Rating['verdict'] | 'unrated', number>>;
  readonly endings: Readonly<Record<ScoredTicket['ending'], number>>;
  readonly agreement: Readonly<Record<NonNullable<ScoredTicket['agreement']> | 'notCompared', number>>;
  readonly diagnosis: Timing;
  readonly recovery: Timing;
  readonly usd: number;
}

export interface Timing {
  readonly medianMs: number | null;
  /** The number of tickets for which the time is known. */
  readonly tickets: number;
}

/** The services add up to the total, and so do the weeks. It is only shown: no decision may depend on it. */
export interface Score {
  readonly total: Tally;
  readonly services: readonly (Tally & { readonly subject: string })[];
  /** Newest first. `week` is a Monday in UTC, or `earlier` for the rest. Weeks without a ticket are left out. */
  readonly weeks: readonly (Tally & { readonly week: string })[];
  /** Newest first. */
  readonly unrated: readonly TicketId[];
}

type RatedTicket = ScoredTicket & { readonly verdict: keyof Tally['ratings']; readonly week: string };

const MAX_WEEKS = 8;
const DAY_MS = 86_400_000;

/** @param service - Leaves out the tickets of all other services. */
export function computeScore(
  tickets: readonly ScoredTicket[],
  ratings: ReadonlyMap<TicketId, Rating>,
  service?: string,
): Score {
  const rated = tickets
    .filter(({ subject }) => !service || subject === service)
    .sort((a, b) => Date.parse(b.openedAt) - Date.parse(a.openedAt))
    .map((ticket): RatedTicket => {
      const verdict = getVerdict(ticket, ratings.get(ticket.id));
      const isDisputed = ticket.ending === 'falseAlarm' && (verdict === 'wrong' || verdict === 'partly');
      return { ...ticket, verdict, week: getMonday(ticket.openedAt), ending: isDisputed ? 'unknown' : ticket.ending };
    });
  const recent = [...new Set(rated.map(({ week }) => week))].slice(0, MAX_WEEKS);
  const byWeek = groupBy(rated, ({ week }) => (recent.includes(week) ? week : 'earlier'));
  return {
    total: tally(rated),
    services: [...groupBy(rated, ({ subject }) => subject)]
      .map(([subject, group]) => ({ subject, ...tally(group) }))
      .sort((a, b) => b.tickets - a.tickets || a.subject.localeCompare(b.subject)),
    weeks: [...byWeek].map(([week, group]) => ({ week, ...tally(group) })),
    unrated: rated.filter((ticket) => isCounted(ticket) && ticket.verdict === 'unrated').map(({ id }) => id),
  };
}

/** Medic gets no credit for a diagnosis that it dropped, and a wrong one stays wrong although a hint corrected it. */
function getVerdict({ openedAt, diagnosisKey }: ScoredTicket, rating?: Rating): RatedTicket['verdict'] {
  if (rating?.openedAt !== openedAt) return 'unrated';
  const isDropped = diagnosisKey !== null && diagnosisKey !== getDiagnosisKey(rating.diagnosis);
  return isDropped && rating.verdict === 'right' ? 'unrated' : rating.verdict;
}

/** One fault can be investigated any number of times, so an inquiry counts only if someone rated it. */
const isCounted = ({ id, isIncident, verdict }: RatedTicket): boolean =>
  isIncident && (verdict !== 'unrated' || !isInquiry(id));

function tally(all: readonly RatedTicket[]): Tally {
  const counted = all.filter(isCounted);
  const count = <Key extends string>(keys: readonly Key[], getKey: (ticket: RatedTicket) => Key) =>
    Object.fromEntries(keys.map((key) => [key, counted.filter((one) => getKey(one) === key).length])) as Record<
      Key,
      number
    >;
  const faults = counted.filter(({ ending }) => ending !== 'falseAlarm');
  return {
    tickets: counted.length,
    notCounted: all.length - counted.length,
    ratings: count(['right', 'partly', 'wrong', 'unrated'], ({ verdict }) => verdict),
    endings: count(ENDINGS, ({ ending }) => ending),
    agreement: count(['same', 'partly', 'different', 'notCompared'], ({ agreement }) => agreement ?? 'notCompared'),
    diagnosis: toTiming(faults.flatMap(({ diagnosisMs, verdict }) => (verdict === 'wrong' ? [] : (diagnosisMs ?? [])))),
    recovery: toTiming(faults.flatMap(({ recoveryMs }) => recoveryMs ?? [])),
    usd: all.reduce((sum, { usd }) => sum + usd, 0),
  };
}

const toTiming = (times: readonly number[]): Timing => ({ medianMs: quantile(times, 0.5), tickets: times.length });

function getMonday(at: string): string {
  const date = new Date(at);
  return instant(date.getTime() - ((date.getUTCDay() + 6) % 7) * DAY_MS).slice(0, 10);
}
