import { chmodSync, lstatSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { MedicError } from '../../../src/domain/errors.js';
import { tryReadJson, writeJsonAtomically } from '../../../src/util/json-file.js';
import { acquireLock, type LockHolder, readLockHolder } from '../../../src/util/process-lock.js';

const LOCK_FILE = 'lock';
const INFO_FILE = 'instance.json';

/** The entries of a home directory that can hold ticket data, cluster data or credentials. */
const PRIVATE_ENTRIES = new Set([
  ...['temporal.db', 'temporal.db-wal', 'temporal.db-shm', 'temporal.db-journal'],
  ...['tickets', 'ratings', 'questions', 'evidence', 'journal', 'knowledge', 'playbooks', 'spending', 'cache', 'logs'],
  ...['snapshots', 'subjects', 'settings', 'alerts', 'firing-alerts.json', 'spool', 'slack', 'web', 'change-log'],
  ...['eval', 'demo', 'matrix', 'chaos', 'lab', 'lists.json', 'worker.json', 'worker-error.json', 'todo'],
  ...['assistant-queries', 'outage-pages', 'conflicts', 'safety', 'health', 'workers', 'learned'],
]);

/**
 * Removes other users' access to Medic's files in `home`, which an earlier version or a restore from a backup may have
 * left readable. The mode of `home` itself and other files in it stay as they are, because `--home` can name any
 * directory. Symbolic links and files that belong to another user are skipped.
 */
function makeHomePrivate(home: string): void {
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

/** Details of a running instance that other CLI commands need. */
export interface InstanceInfo {
  /** `host:port` of the Temporal frontend. */
  readonly address: string;
  readonly namespace: string;
  /** Prefix of all this instance's task queue names, so that two instances can share a server. */
  readonly taskQueuePrefix: string;
  /** Base URL for links to the Temporal web UI. Omitted when headless. */
  readonly uiUrl?: string;
  /** Origin of Medic's own web UI. Omitted if this instance does not serve it. */
  readonly webUrl?: string;
  /** Directory of the monitored lab. Omitted if no lab is monitored. */
  readonly labDir?: string;
  readonly ports: Readonly<Record<string, number>>;
  /** PIDs of the process group leaders, by name. */
  readonly processes: Readonly<Record<string, number>>;
}

/** A running instance, as returned by {@link readInstance}. */
export interface RunningInstance extends InstanceInfo {
  readonly pid: number;
  /** Start time in ISO format. */
  readonly since: string;
}

/** This process's lock on a home directory. */
export interface Instance {
  /** Absolute path of the home directory. */
  readonly home: string;
  /** Writes the instance details for other CLI commands, replacing the previous ones atomically. */
  readonly publish: (facts: InstanceInfo) => void;
  /** Releases the home directory. A killed process does not need `close`, because its stale lock is ignored. */
  readonly close: () => void;
}

/** Locks `home` and makes Medic's files private. Throws `MEDIC_INSTANCE_RUNNING` if it is already locked. */
export function openInstance({ home }: { home: string }): Instance {
  const folder = resolve(home);
  const lock = withUnwritableHomeError(folder, () => {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    makeHomePrivate(folder);
    return acquireLock(join(folder, LOCK_FILE));
  });
  if (!lock.taken)
    throw new MedicError(
      'MEDIC_INSTANCE_RUNNING',
      `Medic is already running in ${home} (pid ${lock.holder.pid}, since ${lock.holder.since})`,
    );
  return {
    home: folder,
    publish: (facts) =>
      withUnwritableHomeError(folder, () =>
        writeJsonAtomically(join(folder, INFO_FILE), { ...facts, pid: process.pid }),
      ),
    close: lock.release,
  };
}

/** Throws `MEDIC_INSTANCE_NOT_RUNNING` if there is no instance, or if it is still starting. */
export function readInstance({ home }: { home: string }): RunningInstance {
  const folder = resolve(home);
  const holder = getHomeLockHolder(home);
  if (!holder) throw new MedicError('MEDIC_INSTANCE_NOT_RUNNING', `Medic is not running in ${home}`);
  const facts = tryReadJson<Omit<RunningInstance, 'since'>>(join(folder, INFO_FILE));
  // Use the stored details only if their PID is that of the lock holder. Otherwise they were left by an earlier
  // instance that was killed.
  if (facts?.pid === holder.pid) return { ...facts, since: holder.since };
  throw new MedicError(
    'MEDIC_INSTANCE_NOT_RUNNING',
    `Medic in ${home} (pid ${holder.pid}) is still starting`,
    'Wait for Medic to start, then try again.',
  );
}

/** Returns the instance that is running in `home`, or `null` if there is none or it is still starting. */
export function tryReadInstance(home: string): RunningInstance | null {
  try {
    return readInstance({ home });
  } catch (error) {
    if (error instanceof MedicError) return null;
    throw error;
  }
}

/** Returns the process that holds the lock on `home`, even while it is starting or stopping. */
export const getHomeLockHolder = (home: string): LockHolder | undefined => readLockHolder(resolve(home, LOCK_FILE));

function withUnwritableHomeError<T>(folder: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    throw new MedicError('MEDIC_HOME_UNWRITABLE', `cannot write to ${folder} (${code})`);
  }
}
