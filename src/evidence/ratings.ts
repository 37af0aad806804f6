import pLimit from 'p-limit';
import { MedicError } from '../domain/errors.js';
import type { TicketId } from '../domain/ids.js';
import type { KnownSecrets } from '../domain/text/clean.js';
import {
  addRatingToReport,
  buildRating,
  getDiagnosisKey,
  type RatedDiagnosis,
  type Rating,
  type RatingRequest,
} from '../domain/ticket/rating.js';
import type { Ticket } from '../domain/ticket/ticket.js';
import { hashText } from '../util/hash-text.js';
import type { ObjectStore } from './object-store.js';
import { type OnUnreadable, skipUnreadable } from './unreadable-record.js';

/** Ratings are kept outside the workflow, so a ticket can be rated long after Temporal has deleted it. */
export interface Ratings {
  /** Returns the ticket's latest rating. A damaged one counts as none, so that the ticket can be rated again. */
  read(ticket: Pick<Ticket, 'id' | 'openedAt'>): Promise<Rating | null>;
  /** Returns the latest rating of each ticket. Damaged ones are left out. */
  list(onUnreadable?: OnUnreadable): Promise<ReadonlyMap<TicketId, Rating>>;
  save(rating: Rating): Promise<void>;
}

const FOLDER = 'ratings';
const MAX_VERSIONS = 100;
const MAX_CONCURRENT_READS = 32;

const getName = (id: TicketId, version: number): string => `${FOLDER}/${id.replace('/', '-')}.${version}.json`;

/**
 * Stores `ratings/<subject>-<n>.<version>.json`. No file is ever replaced, so earlier ratings stay on record, workers
 * agree on the latest one whatever their clocks say, and each file is read only once.
 */
export function openRatings(objects: ObjectStore): Ratings {
  const cache = new Map<string, Rating>();

  async function load(name: string): Promise<Rating | null> {
    const content = cache.has(name) ? null : await objects.read(name);
    if (content) {
      const { parseRating } = await import('./rating-record.js');
      cache.set(name, parseRating(objects.getLocation(name), String(content)));
    }
    return cache.get(name) ?? null;
  }

  async function countVersions(id: TicketId): Promise<number> {
    let count = 0;
    while (await objects.has(getName(id, count + 1))) count += 1;
    return count;
  }

  /** The report is only a copy, so the rating stands even if this fails. */
  async function updateReport(rating: Rating): Promise<void> {
    const name = `tickets/${rating.ticket.replace('/', '-')}.md`;
    const report = await objects.read(name);
    if (report) await objects.write(name, addRatingToReport(String(report), rating));
  }

  return {
    async read({ id, openedAt }) {
      const version = await countVersions(id);
      const rating = version === 0 ? null : await load(getName(id, version)).catch(skipUnreadable(id, () => {}));
      return rating?.openedAt === openedAt ? rating : null;
    },
    async list(onUnreadable = () => {}) {
      const latest = new Map<TicketId, number>();
      for (const name of await objects.list(FOLDER)) {
        const [, subject, number, version] = /^([a-z].*)-(\d+)\.(\d+)\.json$/.exec(name) ?? [];
        const id = `${subject}/${number}` as TicketId;
        if (version) latest.set(id, Math.max(Number(version), latest.get(id) ?? 0));
      }
      const ratings = await pLimit(MAX_CONCURRENT_READS).map(latest, ([id, version]) =>
        load(getName(id, version)).catch(skipUnreadable(id, onUnreadable)),
      );
      return new Map(ratings.flatMap((rating) => (rating ? [[rating.ticket, rating]] : [])));
    },
    async save(rating) {
      const { ticket } = rating;
      for (let version = 1 + (await countVersions(ticket)); version <= MAX_VERSIONS; version += 1)
        if (await objects.create(getName(ticket, version), JSON.stringify(rating)))
          return updateReport(rating).catch(() => {});
      throw new MedicError(
        'MEDIC_RATING_REFUSED',
        `${ticket} has been rated ${MAX_VERSIONS} times, which is the limit`,
        'Correct its post-mortem instead.',
      );
    },
  };
}

/** A page or a message carries this ID, so that a rating applies only to the diagnosis that the person saw. */
export const getDiagnosisId = (diagnosis: RatedDiagnosis): string => hashText(getDiagnosisKey(diagnosis));

/** Throws `MEDIC_RATING_REFUSED`. */
export async function rateTicket(
  ticket: Ticket,
  request: RatingRequest & { readonly diagnosisId?: string },
  { ratings, known }: KnownSecrets & { readonly ratings: Ratings },
): Promise<Rating> {
  const rating = buildRating(ticket, request, { known });
  if (request.diagnosisId !== undefined && request.diagnosisId !== getDiagnosisId(rating.diagnosis))
    throw new MedicError('MEDIC_RATING_REFUSED', `the diagnosis of ${ticket.id} has changed since you read it`);
  await ratings.save(rating);
  return rating;
}
