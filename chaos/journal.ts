import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MedicError } from '../src/domain/errors.js';
import type { HealResult, Injection } from './protocol.js';

export interface JournalEntry {
  readonly injection: Injection;
  /** `begun` is recorded before the fault is applied, so after a crash the fault may or may not be present. */
  readonly state: 'begun' | 'injected' | 'healed';
  readonly healing?: HealResult;
}

export type ChaosJournal = ReturnType<typeof openChaosJournal>;

/**
 * Opens the record of injected faults, which has one file per injection.
 *
 * @param dir - Must be outside the lab's directory, so that the operator under test cannot read which faults were
 *   injected.
 */
export function openChaosJournal(dir: string) {
  // An ID may be user input.
  const getPath = (id: string) => join(dir, `${id.replaceAll(/[^\w-]/g, '_')}.json`);
  const read = (file: string) => JSON.parse(readFileSync(file, 'utf8')) as JournalEntry;
  /** Writes atomically, so that a crash leaves either the old entry or the new one. */
  function write(entry: JournalEntry): void {
    const file = getPath(entry.injection.id);
    mkdirSync(dir, { recursive: true, mode: 0o700 });
    writeFileSync(`${file}.new`, `${JSON.stringify(entry, undefined, 2)}\n`, { mode: 0o600 });
    renameSync(`${file}.new`, file);
  }
  return {
    recordStarted: (injection: Injection) => write({ injection, state: 'begun' }),
    recordInjected: (injection: Injection) => write({ injection, state: 'injected' }),
    recordHealed: (injection: Injection, healing: HealResult) => write({ injection, state: 'healed', healing }),
    get(id: string): JournalEntry {
      if (existsSync(getPath(id))) return read(getPath(id));
      throw new MedicError('MEDIC_CHAOS_UNKNOWN_INJECTION', `no injection ${id} is recorded`);
    },
    /** Lists all entries, newest first. */
    list: (): JournalEntry[] =>
      (existsSync(dir) ? readdirSync(dir) : [])
        .filter((name) => name.endsWith('.json'))
        .map((name) => read(join(dir, name)))
        .sort((a, b) => b.injection.at.localeCompare(a.injection.at)),
  };
}
