import { randomUUID } from 'node:crypto';
import { appendFile, mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import pLimit from 'p-limit';
import { getMonthKey, getPreviousMonth } from '../domain/budget/ledger-totals.js';
import type { Reservation, Settlement } from '../domain/budget/reservation.js';
import type { Instant } from '../domain/ids.js';
import { parseJsonOrUndefined } from '../domain/text/json.js';
import { getSharedStoreLocation, openHomeStore } from './home.js';
import type { ObjectStore } from './object-store.js';
import { withDiskFullError } from './write-atomically.js';

/** `isOffline` marks a call that was made while Medic was not running, so that the ledger did not hear of it. */
export type SpendingEntry =
  | { readonly at: Instant; readonly reserved: Reservation; readonly isOffline?: true }
  | { readonly at: Instant; readonly settled: Settlement };

/** Kept outside Temporal, where a total would be reset whenever Medic starts with an empty database. */
export interface SpendingJournal {
  /** Appends an entry, which is on disk when this returns. Throws `MEDIC_DISK_FULL`. */
  write(spending: SpendingEntry): Promise<void>;
  /** Returns the entries for the month of `now` and the previous month, in the order they were written. */
  read(now: Instant): Promise<readonly SpendingEntry[]>;
}

export const createSpendingJournal = ({ home }: { readonly home: string }): SpendingJournal =>
  getSharedStoreLocation(home) === null ? createJsonlJournal(home) : createObjectJournal(openHomeStore(home));

/** Stores each entry as its own `spending/2026-11/<time>-<random>.json`, because objects cannot be appended to. */
function createObjectJournal(objects: ObjectStore): SpendingJournal {
  const turns = pLimit(MAX_CONCURRENT_READS);
  const getMonthFolder = (month: string) => `spending/${month}`;
  /** The journal is read before every paid call, and an entry never changes. */
  let known = new Map<string, SpendingEntry | []>();
  const readEntry = async (name: string) =>
    known.get(name) ?? parseEntry((await turns(() => objects.read(name)))?.toString('utf8') ?? '');
  return {
    write: (spending) =>
      objects.write(
        `${getMonthFolder(getMonthKey(spending.at))}/${spending.at}-${randomUUID()}.json`,
        JSON.stringify(spending),
      ),
    async read(now) {
      const month = getMonthKey(now);
      const folders = [getPreviousMonth(month), month].map(getMonthFolder);
      const names = await Promise.all(
        folders.map(async (folder) => (await objects.list(folder)).sort().map((name) => `${folder}/${name}`)),
      );
      known = new Map(await Promise.all(names.flat().map(async (name) => [name, await readEntry(name)] as const)));
      return [...known.values()].flat();
    },
  };
}

const MAX_CONCURRENT_READS = 32;

/** Stores entries in `<home>/spending/2026-11.jsonl`. If a crash truncated the last line, that line is ignored. */
function createJsonlJournal(home: string): SpendingJournal {
  const folder = join(home, 'spending');
  const getMonthFile = (month: string) => join(folder, `${month}.jsonl`);

  return {
    async write(spending) {
      const file = getMonthFile(getMonthKey(spending.at));
      await withDiskFullError(file, async () => {
        await mkdir(folder, { recursive: true, mode: 0o700 });
        await appendFile(file, `${await getMissingNewline(file)}${JSON.stringify(spending)}\n`, {
          mode: 0o600,
          flush: true,
        });
      });
    },
    async read(now) {
      const month = getMonthKey(now);
      const months = [getPreviousMonth(month), month];
      const texts = await Promise.all(months.map((month) => readTextOrEmpty(getMonthFile(month))));
      return texts.flatMap((text) => text.split('\n').flatMap(parseEntry));
    },
  };
}

/** Returns a newline if a crash or a full disk truncated the last line, so that the next entry is not lost as well. */
async function getMissingNewline(file: string): Promise<string> {
  const text = await readTextOrEmpty(file);
  return text === '' || text.endsWith('\n') ? '' : '\n';
}

async function readTextOrEmpty(file: string): Promise<string> {
  return readFile(file, 'utf8').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return '';
    throw error;
  });
}

const parseEntry = (line: string): SpendingEntry | [] => (parseJsonOrUndefined(line) as SpendingEntry) ?? [];
