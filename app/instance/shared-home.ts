import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import { getSharedStoreLocation, openStore, STORE_FILE } from '../../src/evidence/home.js';

/**
 * Configures a home directory to use a store that workers share, or checks that the configured store still works.
 *
 * @param location - Directory or bucket of the store. Defaults to the one recorded in the home directory.
 * @throws MedicError `MEDIC_WORKER_SETUP` if there is no location, the store does not support atomic create-if-absent,
 *   or the home directory has local tickets that switching to the store would hide.
 * @throws MedicError `MEDIC_STORE_UNREACHABLE`
 */
export async function configureSharedStore(home: string, location: string | undefined): Promise<void> {
  const shared = getSharedStoreLocation(home);
  const wanted = location ?? shared;
  if (!wanted) throw workerSetupError('workers on multiple machines need a shared store: pass --store');
  await assertExclusiveCreate(wanted);
  if (wanted === shared) return;
  if (shared === null && existsSync(join(home, 'tickets')))
    throw workerSetupError(
      `${home} already has local tickets: copy the evidence, tickets, journal, alerts and subjects directories to ${wanted}, or use a different home directory`,
    );
  mkdirSync(home, { recursive: true, mode: 0o700 });
  writeFileSync(join(home, STORE_FILE), `${wanted}\n`, { mode: 0o600 });
}

/** Marker object that identifies the store as Medic's. It is also written to test write access. */
const STORE_MARKER = { name: 'shared', text: 'by workers of Medic\n' } as const;

/** Tests that the store is writable, and throws the reason if it is not. */
export const checkStoreWritable = (location: string): Promise<void> =>
  openStore(location).write(STORE_MARKER.name, STORE_MARKER.text);

/**
 * Throws if a shared store does not support atomic create-if-absent. Workers rely on that operation to avoid sending a
 * repair's HTTP request twice: a worker must first create an object in the store, and only one worker can succeed.
 */
async function assertExclusiveCreate(location: string): Promise<void> {
  const objects = openStore(location);
  await objects.create(STORE_MARKER.name, STORE_MARKER.text);
  if (await objects.create(STORE_MARKER.name, ''))
    throw workerSetupError(
      `${location} does not support atomic create-if-absent: use a store that supports \`If-None-Match\``,
    );
}

/**
 * Throws if a home directory uses a shared store, in which case Medic must not start its own Temporal server. All
 * workers that share a store must use the same Temporal cluster, because a second cluster would issue duplicate ticket
 * numbers.
 */
export function assertHomeNotShared(home: string): void {
  const location = getSharedStoreLocation(home);
  if (location !== null)
    throw workerSetupError(
      `${home} shares ${location} with other workers: use the \`worker\` command, or pass a different --home`,
    );
}

const workerSetupError = (why: string): MedicError => new MedicError('MEDIC_WORKER_SETUP', why);
