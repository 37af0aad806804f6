import { createArchive } from '../../src/evidence/archive.js';
import { readDispatchers } from '../client/dispatcher-states.js';
import { snapshotOpenRun } from '../client/run-snapshot.js';
import type { RunningMedic } from '../instance/bring-up.js';

/**
 * Archives each open ticket in its current state, so that it can be read with `medic show` and `medic timeline`. The
 * demo's Temporal server stops with the demo, so open tickets would otherwise be lost.
 */
export async function archiveOpenTickets({ client, home }: Pick<RunningMedic, 'client' | 'home'>): Promise<void> {
  const open = (await readDispatchers(client)).flatMap(({ desk: dispatcher }) =>
    dispatcher.tickets.map(({ id }) => id),
  );
  const archive = createArchive({ home });
  const snapshots = await Promise.all(open.map((id) => snapshotOpenRun(client, id)));
  await Promise.all(snapshots.map(async (snapshot) => snapshot && archive.save(snapshot)));
}
