import { acquireLock, type LockResult, readLockHolder } from '../../../src/util/process-lock.js';
import { getOwnIdentity, isAlive, type ProcessIdentity } from './identity.js';

/** The process that holds a lock, and the ISO time at which it took the lock. */
export interface LockHolder extends ProcessIdentity {
  readonly since: string;
}

/** Takes a lock for this process. The folder of `file` must exist. */
export function takeLock(file: string): LockResult<LockHolder> {
  return acquireLock<LockHolder>({ file, isAlive }, { ...getOwnIdentity(), since: new Date().toISOString() });
}

/** Returns the holder of a lock, if that process is still running. */
export function lockHolder(file: string): LockHolder | undefined {
  return readLockHolder<LockHolder>({ file, isAlive });
}
