import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { MedicError } from '../src/domain/errors.js';
import type { HealResult, Injection } from './protocol.js';

/** A fault injection and its current state. */
export interface JournalEntry {
  readonly injection: Injection;
  /**
   * Progress of the injection. `begun` is recorded before the fault is applied, so after a crash in that state the
   * fault may or may not be present.
   */
  readonly state: 'begun' | 'injected' | 'healed';
  readonly healing?: HealResult;
}

/** Records every fault injection of a Medic instance, one file per injection. */
export interface ChaosJournal {
  recordStarted(injection: Injection): void;
  recordInjected(injection: Injection): void;
  recordHealed(injection: Injection, healing: HealResult): void;
  /**
   * Returns an entry by ID.
   *
   * @throws MedicError `MEDIC_CHAOS_UNKNOWN_INJECTION` if the ID does not exist.
   */
  get(id: string): JournalEntry;
  /** Lists all entries, newest first. */
  list(): JournalEntry[];
}

/**
 * Opens the chaos journal.
 *
 * @param dir - The journal's directory. Must be outside the lab's directory, so that the operator under test cannot
 *   read which faults were injected.
 */
export function openChaosJournal(dir: string): ChaosJournal {
  const write = (entry: JournalEntry) => writeEntry(getEntryPath(dir, entry.injection.id), entry);
  return {
    recordStarted: (injection) => write({ injection, state: 'begun' }),
    recordInjected: (injection) => write({ injection, state: 'injected' }),
    recordHealed: (injection, healing) => write({ injection, state: 'healed', healing }),
    get(id) {
      if (listEntryFiles(dir).includes(toFileName(id))) return readEntry(getEntryPath(dir, id));
      throw new MedicError('MEDIC_CHAOS_UNKNOWN_INJECTION', `no injection ${id} is recorded`);
    },
    list: () =>
      listEntryFiles(dir)
        .map((name) => readEntry(join(dir, name)))
        .sort((a, b) => b.injection.at.localeCompare(a.injection.at)),
  };
}

function readEntry(file: string): JournalEntry {
  return JSON.parse(readFileSync(file, 'utf8')) as JournalEntry;
}

/** Writes an entry atomically, so that a crash leaves either the old entry or the new one. */
function writeEntry(file: string, entry: JournalEntry): void {
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  writeFileSync(`${file}.new`, `${JSON.stringify(entry, undefined, 2)}\n`, { mode: 0o600 });
  renameSync(`${file}.new`, file);
}

function getEntryPath(dir: string, id: string): string {
  return join(dir, toFileName(id));
}

/** Converts an ID, which may be user input, to a safe file name. */
function toFileName(id: string): string {
  return `${id.replaceAll(/[^\w-]/g, '_')}.json`;
}

function listEntryFiles(dir: string): string[] {
  try {
    return readdirSync(dir).filter((name) => name.endsWith('.json'));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}
