import { chmodSync, lstatSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** The entries of a home directory that can hold ticket data, cluster data or credentials. */
const PRIVATE_ENTRIES = new Set([
  ...['temporal.db', 'temporal.db-wal', 'temporal.db-shm', 'temporal.db-journal'],
  ...['tickets', 'evidence', 'journal', 'knowledge', 'playbooks', 'spending', 'cache', 'logs'],
  ...['snapshots', 'subjects', 'settings', 'alerts', 'firing-alerts.json', 'spool', 'slack', 'web'],
  ...['eval', 'demo', 'matrix', 'chaos', 'lab', 'lists.json', 'worker.json', 'worker-error.json'],
]);

/**
 * Removes other users' access to Medic's files in `home`, which an earlier version or a restore from a backup may have
 * left readable. The mode of `home` itself and other files in it stay as they are, because `--home` can name any
 * directory. Symbolic links and files that belong to another user are skipped.
 */
export function makeHomePrivate(home: string): void {
  // Post-mortems are written with the default mode, because their folder is usually one that a team shares.
  const isOpenToOthers = (statSync(home).mode & 0o077) !== 0;
  if (isOpenToOthers) mkdirSync(join(home, 'knowledge'), { recursive: true, mode: 0o700 });
  for (const name of readdirSync(home).filter((entry) => PRIVATE_ENTRIES.has(entry))) {
    const path = join(home, name);
    const stats = lstatSync(path, { throwIfNoEntry: false });
    if (!stats || stats.isSymbolicLink() || stats.uid !== process.geteuid?.()) continue;
    if (stats.mode & 0o077) chmodSync(path, stats.mode & 0o7700);
  }
}
