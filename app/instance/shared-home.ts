import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import { openStore, STORE_FILE, sharedStoreOf } from '../../src/evidence/home.js';

/**
 * Makes a home one of those that share a store, or checks that it still is.
 *
 * @param place - absent: as the home says
 * @throws MedicError `MEDIC_WORKER_SETUP` when there is no place, the store cannot tell two workers apart, or the home has
 *   tickets that nobody would see any more; `MEDIC_STORE_UNREACHABLE`
 */
export async function shareStore(home: string, place: string | undefined): Promise<void> {
  const shared = sharedStoreOf(home);
  const wanted = place ?? shared;
  if (!wanted) throw wrong('workers on several machines share a store: pass --store');
  await refuseForgetful(wanted);
  if (wanted === shared) return;
  if (shared === null && existsSync(join(home, 'tickets')))
    throw wrong(
      `${home} has tickets of its own: copy its folders evidence, tickets, journal, alerts and subjects into ${wanted}, or take another home`,
    );
  mkdirSync(home, { recursive: true, mode: 0o700 });
  writeFileSync(join(home, STORE_FILE), `${wanted}\n`, { mode: 0o600 });
}

/** In a store: says whose it is, and is written to see whether anything can be. */
const SIGN = { name: 'shared', text: 'by workers of Medic\n' } as const;

/** Throws why the store takes nothing now. */
export const tryStore = (place: string): Promise<void> => openStore(place).write(SIGN.name, SIGN.text);

/** A call that was sent is known by an object that only one worker can create. */
async function refuseForgetful(place: string): Promise<void> {
  const objects = openStore(place);
  await objects.create(SIGN.name, SIGN.text);
  if (await objects.create(SIGN.name, ''))
    throw wrong(`${place} lets two workers create the same object: it does not know \`If-None-Match\``);
}

/** A home that shares its store is for workers of one Temporal: another one would number its tickets the same. */
export function refuseShared(home: string): void {
  const place = sharedStoreOf(home);
  if (place !== null)
    throw wrong(`${home} shares ${place} with other workers: start a \`worker\` on it, or pass another --home`);
}

const wrong = (why: string): MedicError => new MedicError('MEDIC_WORKER_SETUP', why);
