import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { MedicError } from '../domain/errors.js';
import type { Instant, TicketId } from '../domain/ids.js';
import { parseTicketId, ticketId } from '../domain/ids.js';
import { isClosed, type Phase } from '../domain/ticket/phases.js';
import type { Ticket } from '../domain/ticket/ticket.js';
import type { TrailEvent } from '../domain/ticket/trail.js';
import { inTurns } from '../util/in-turns.js';
import type { ArchiveRecord } from './archive-record.js';
import { closedRecordsIn } from './closed-records.js';
import { objectsOf } from './home.js';
import type { Objects } from './objects.js';

/** A ticket that ended or was handed to a person, as it is kept for good, independent of how long Temporal keeps its history. */
export interface ArchivedTicket {
  /** Its last state. Its own trail is bounded; `trail` is whole. */
  readonly ticket: Ticket;
  /** When this was recorded. */
  readonly closedAt: Instant;
  readonly phase: Phase;
  readonly trail: readonly TrailEvent[];
  /** Markdown, for people. */
  readonly report: string;
  /** The workflow history as JSON text, ready to be replayed; `null` when it could not be fetched. */
  readonly history: string | null;
  /** The workflow run that came so far; absent in records of 0.1. A reset ticket ends again, in another run. */
  readonly run?: string;
}

/** What a list needs: everything but the history, which is by far the largest part. */
export type ArchivedSummary = Omit<ArchivedTicket, 'history'>;

/** The archive of tickets; verbs that read fall back to it when Temporal does not know a ticket, or does not answer. */
export interface Archive {
  /**
   * Writes record and report; harmless to repeat, the last one counts, unless it is open and the same run has ended: a late
   * try. What another run had left is kept in `earlier/`. Returns the path of the report. Throws `MEDIC_DISK_FULL`; what was
   * archived before is then as it was.
   */
  save(archived: ArchivedTicket): Promise<string>;
  /** Puts how an earlier run of a ticket ended beside what is archived of it; one that is there stays as it is. */
  saveEarlier(archived: ArchivedTicket): Promise<void>;
  /** `null` when it was never archived. Throws `MEDIC_ARCHIVE_UNREADABLE`. */
  load(id: TicketId): Promise<ArchivedTicket | null>;
  /** The history of one run of a ticket, which may have gone on in others since; `null`: it is not here. */
  historyOf(id: TicketId, run: string): Promise<string | null>;
  /** Of all tickets in it, in the same order as `list`, without reading them. */
  ids(): Promise<TicketId[]>;
  /** By subject, then by number. Throws `MEDIC_ARCHIVE_UNREADABLE`. */
  list(): Promise<ArchivedSummary[]>;
  /**
   * Those that were open when they were written, in the same order, without those that are `known` from elsewhere. What was closed
   * is not read again until another run of it is archived.
   */
  listOpen(known?: Promise<ReadonlySet<TicketId>>): Promise<ArchivedSummary[]>;
  /** One above the highest archived number of this subject; 1 when there is none. */
  nextNumber(subject: string): Promise<number>;
}

const READS_AT_ONCE = 32;
const TICKETS = 'tickets';
const EARLIER = `${TICKETS}/earlier`;

/** Keeps `tickets/<subject>-<n>.json` (all of it) and `<subject>-<n>.md` (the report). */
export function createArchive({ home }: { readonly home: string }): Archive {
  const objects = objectsOf(home);

  async function keepEarlier(before: ArchiveRecord): Promise<void> {
    const { id } = before.ticket;
    const earlier = earlierName(before);
    // Second names, which take no space: until the new record is written whole, the old one is still found.
    await objects.link(`${nameOf(id)}.md`, `${earlier}.md`);
    await objects.link(recordOf(id), `${earlier}.json`);
  }

  async function save(archived: ArchivedTicket): Promise<string> {
    const { id } = archived.ticket;
    const report = objects.placeOf(`${nameOf(id)}.md`);
    const before = await readRecord(objects, recordOf(id));
    const isSameRun = before?.run === archived.run;
    if (before && isSameRun && isClosed(before.phase) && !isClosed(archived.phase)) return report;
    if (before && !isSameRun) await keepEarlier(before);
    await write(nameOf(id), archived);
    return report;
  }

  /** The record comes last: whoever finds it finds the report too. */
  async function write(name: string, archived: ArchivedTicket): Promise<void> {
    await objects.write(`${name}.md`, archived.report);
    await objects.write(`${name}.json`, await toRecord(archived));
  }

  async function historyOf(id: TicketId, run: string): Promise<string | null> {
    const prefix = `${plainName(id)}.`;
    const names = (await objects.list(EARLIER)).filter((name) => name.startsWith(prefix) && name.endsWith('.json'));
    const newestFirst = names.sort().reverse();
    for (const name of [recordOf(id), ...newestFirst.map((name) => `${EARLIER}/${name}`)]) {
      const record = await readRecord(objects, name);
      if (record?.run === run) return unpack(objects.placeOf(name), record);
    }
    return null;
  }

  const oneByOne = inTurns(1);
  const turns = inTurns(READS_AT_ONCE);
  const remembered = closedRecordsIn(objects);
  const allIds = async () => (await objects.list(TICKETS)).flatMap(idOf);
  const ids = async () => inOrder(await allIds());

  return {
    // A ticket may end while its hand-over is still being written, and what was found before must still hold.
    save: (archived) => oneByOne(() => save(archived)),

    async saveEarlier(archived) {
      const { ticket, run } = archived;
      // Of an open ticket that was imported its present run is here as it was then; it went on.
      const isPresent = run !== undefined && (await readRecord(objects, recordOf(ticket.id)))?.run === run;
      if (isPresent) return void (await oneByOne(() => save(archived)));
      if (run !== undefined && (await historyOf(ticket.id, run)) !== null) return;
      await write(earlierName(archived), archived);
    },

    async load(id) {
      if (!parseTicketId(id)) return null;
      const name = recordOf(id);
      const record = await readRecord(objects, name);
      return record && { ...summary(record), history: await unpack(objects.placeOf(name), record) };
    },

    historyOf,

    ids,

    async list() {
      const read = async (id: TicketId) => turns(async () => readRecord(objects, recordOf(id)));
      const records = await Promise.all(
        (await ids()).map(async (id) => read(id).then((found) => found && summary(found))),
      );
      return records.filter((record) => record !== null);
    },

    async listOpen(known = Promise.resolve(new Set())) {
      const [closed, all, earlier, elsewhere] = await Promise.all([
        remembered.read(),
        allIds(),
        objects.list(EARLIER),
        known,
      ]);
      const before = lastOfEach(earlier);
      const isRemembered = (id: TicketId) => closed.get(id) === (before.get(plainName(id)) ?? '');
      const ended: TicketId[] = [];
      const readOpen = async (id: TicketId): Promise<ArchivedSummary[]> => {
        const record = await readRecord(objects, recordOf(id));
        if (record && !isClosed(record.phase)) return [summary(record)];
        // It has its second name before another run takes its place.
        if (record && `${EARLIER}/${before.get(plainName(id))}` !== `${earlierName(record)}.json`) ended.push(id);
        return [];
      };
      const unread = inOrder(all.filter((id) => !elsewhere.has(id) && !isRemembered(id)));
      const open = await Promise.all(unread.map((id) => turns(() => readOpen(id))));
      if (ended.length > 0) {
        const now = [...all.filter(isRemembered), ...ended];
        await remembered.write(new Map(now.map((id) => [id, before.get(plainName(id)) ?? ''])));
      }
      return open.flat();
    },

    async nextNumber(subject) {
      const numbers = (await allIds()).map(parseTicketId).filter((id) => id?.subject === subject);
      return 1 + Math.max(0, ...numbers.map((id) => id?.number ?? 0));
    },
  };
}

const plainName = (id: TicketId): string => id.replace('/', '-');

/** Without its ending, as all names here. */
const nameOf = (id: TicketId): string => `${TICKETS}/${plainName(id)}`;

const recordOf = (id: TicketId): string => `${nameOf(id)}.json`;

const earlierName = ({ ticket, closedAt }: Pick<ArchiveRecord, 'ticket' | 'closedAt'>): string =>
  `${EARLIER}/${plainName(ticket.id)}.${closedAt.replaceAll(':', '')}`;

async function toRecord({ history, ...rest }: ArchivedTicket): Promise<string> {
  const historyGz = history === null ? null : (await promisify(gzip)(history)).toString('base64');
  return JSON.stringify({ v: 1, ...rest, historyGz } satisfies ArchiveRecord);
}

async function unpack(path: string, { historyGz }: ArchiveRecord): Promise<string | null> {
  if (historyGz === null) return null;
  try {
    return (await promisify(gunzip)(Buffer.from(historyGz, 'base64'))).toString('utf8');
  } catch (failure) {
    throw new MedicError('MEDIC_ARCHIVE_UNREADABLE', `${path}: its history cannot be unpacked: ${String(failure)}`);
  }
}

const summary = ({ v: _v, historyGz: _history, ...rest }: ArchiveRecord): ArchivedSummary => rest;

async function readRecord(objects: Objects, name: string): Promise<ArchiveRecord | null> {
  const content = await objects.read(name);
  if (content === null) return null;
  // Loaded by who reads one: a list mostly needs none.
  const { parseRecord } = await import('./archive-record.js');
  return parseRecord(objects.placeOf(name), content.toString('utf8'));
}

/** The newest of the earlier runs of each ticket, by its plain name. */
const lastOfEach = (earlier: readonly string[]): ReadonlyMap<string, string> =>
  new Map(
    earlier
      .filter((name) => name.endsWith('.json'))
      .sort()
      .map((name) => [name.slice(0, name.indexOf('.')), name]),
  );

/** The last hyphen separates the number: a subject may have hyphens of its own. */
function idOf(name: string): TicketId[] {
  const match = /^([a-z][a-z0-9-]*)-([1-9][0-9]*)\.json$/.exec(name);
  return match?.[1] && match[2] ? [ticketId(match[1], Number(match[2]))] : [];
}

/** By subject, then by number; each id is taken apart once, as there may be ten thousand. */
function inOrder(ids: readonly TicketId[]): TicketId[] {
  const parts = ids.map((id) => ({ id, ...(parseTicketId(id) ?? { subject: '', number: 0 }) }));
  return parts
    .sort((a, b) => (a.subject === b.subject ? a.number - b.number : a.subject.localeCompare(b.subject)))
    .map(({ id }) => id);
}
