import { randomUUID } from 'node:crypto';
import { appendFile, mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { monthBefore, monthOf } from '../domain/budget/budget-books.js';
import type { Reservation, Settlement } from '../domain/budget/reservation.js';
import type { Instant } from '../domain/ids.js';
import { inTurns } from '../util/in-turns.js';
import { objectsOf, sharedStoreOf } from './home.js';
import type { Objects } from './objects.js';
import { sayingFull } from './write-atomically.js';

/** One line of the journal: a granted reservation, or what became of one. */
export type Spending =
  | { readonly at: Instant; readonly reserved: Reservation }
  | { readonly at: Instant; readonly settled: Settlement };

/** What paid calls cost, on disk, apart from Temporal: a demo begins with an empty database and must not get new money. */
export interface SpendingJournal {
  /** On disk when it returns. Throws `MEDIC_DISK_FULL`. */
  write(spending: Spending): Promise<void>;
  /** Of the month of `now` and the one before, in the order in which it was written. */
  read(now: Instant): Promise<readonly Spending[]>;
}

/** Of all workers that share the store of this home. */
export const createSpendingJournal = ({ home }: { readonly home: string }): SpendingJournal =>
  sharedStoreOf(home) === null ? journalInLines(home) : journalInObjects(objectsOf(home));

/** Keeps `spending/2026-11/<time>-<random>.json`, one for each spending: nobody can add lines to an object. */
function journalInObjects(objects: Objects): SpendingJournal {
  const turns = inTurns(READS_AT_ONCE);
  const folderOf = (month: string) => `spending/${month}`;
  return {
    write: (spending) =>
      objects.write(`${folderOf(monthOf(spending.at))}/${spending.at}-${randomUUID()}.json`, JSON.stringify(spending)),
    async read(now) {
      const month = monthOf(now);
      const folders = [monthBefore(month), month].map(folderOf);
      const names = await Promise.all(
        folders.map(async (folder) => (await objects.list(folder)).sort().map((name) => `${folder}/${name}`)),
      );
      const texts = await Promise.all(names.flat().map((name) => turns(() => objects.read(name))));
      return texts.flatMap((text) => parsed(text?.toString('utf8') ?? ''));
    },
  };
}

const READS_AT_ONCE = 32;

/** Keeps `<home>/spending/2026-11.jsonl`. A last line that a crash cut off is left out: its call was never sent. */
function journalInLines(home: string): SpendingJournal {
  const folder = join(home, 'spending');
  const fileOf = (month: string) => join(folder, `${month}.jsonl`);

  return {
    async write(spending) {
      const file = fileOf(monthOf(spending.at));
      await sayingFull(file, async () => {
        await mkdir(folder, { recursive: true, mode: 0o700 });
        await appendFile(file, `${await lineBreak(file)}${JSON.stringify(spending)}\n`, { mode: 0o600, flush: true });
      });
    },
    async read(now) {
      const month = monthOf(now);
      const months = [monthBefore(month), month];
      const texts = await Promise.all(months.map((month) => textOf(fileOf(month))));
      return texts.flatMap((text) => text.split('\n').flatMap(parsed));
    },
  };
}

/** After a line that a crash or a full disk cut off; what follows it must not be lost, too. */
async function lineBreak(file: string): Promise<string> {
  const text = await textOf(file);
  return text === '' || text.endsWith('\n') ? '' : '\n';
}

async function textOf(file: string): Promise<string> {
  return readFile(file, 'utf8').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return '';
    throw error;
  });
}

function parsed(line: string): Spending[] {
  try {
    return line === '' ? [] : [JSON.parse(line) as Spending];
  } catch {
    return [];
  }
}
