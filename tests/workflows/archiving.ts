import { type BookkeepingDeps, createBookkeepingActivities } from '../../activities/bookkeeping.js';
import { createArchive } from '../../src/evidence/archive.js';
import type { BookkeepingActivities } from '../../workflows/activity-contract.js';

/** Returns the real archive activity for a home directory, without the other bookkeeping activities. */
export function createArchiveActivity({
  home,
  history,
}: { readonly home: string } & Pick<BookkeepingDeps, 'history'>): Pick<BookkeepingActivities, 'archive'> {
  const unused = () => Promise.reject(new Error('not asked here'));
  const { archive } = createBookkeepingActivities({
    subjectContexts: new Map(),
    archive: createArchive({ home }),
    now: Date.now,
    history,
    desk: { report: unused, lease: unused, release: unused, recentRuns: unused, openTickets: unused },
    admission: unused,
    waits: unused,
    tell: unused,
  });
  return { archive };
}
