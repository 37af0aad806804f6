import { linkSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { getProcessIdentity, isAlive, type ProcessIdentity } from './identity.js';

/** The process that holds a lock, and the ISO time at which it took the lock. */
export interface LockHolder extends ProcessIdentity {
  readonly since: string;
}

/** The result of {@link takeLock}: either the acquired lock or its current holder. */
export type LockResult =
  | { readonly taken: true; readonly release: () => void }
  | { readonly taken: false; readonly holder: LockHolder };

/**
 * Takes a lock for this process. A lock file left by a dead process is stale and is taken over. The file is created
 * atomically with a hard link, so readers never see partial content.
 *
 * @param file - Path of the lock file. Its folder must exist.
 */
export function takeLock(file: string): LockResult {
  const draft = `${file}.${process.pid}`;
  writeFileSync(draft, describeSelf(), { mode: 0o600 });
  try {
    return acquire({ file, draft });
  } finally {
    rmSync(draft, { force: true });
  }
}

/** Returns the holder of a lock, if that process is still running. */
export function lockHolder(file: string): LockHolder | undefined {
  const holder = parse(readOrEmpty(file));
  return holder && isAlive(holder) ? holder : undefined;
}

function acquire({ file, draft }: { file: string; draft: string }): LockResult {
  for (;;) {
    if (tryLink({ file, draft })) return { taken: true, release: () => rmSync(file, { force: true }) };
    const found = readOrEmpty(file);
    const holder = parse(found);
    if (holder && isAlive(holder)) return { taken: false, holder };
    removeIfUnchanged({ file, found });
  }
}

function tryLink({ file, draft }: { file: string; draft: string }): boolean {
  try {
    linkSync(draft, file);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}

// Another process may have taken over the lock between the read and the removal. In that case, the moved file is
// restored.
function removeIfUnchanged({ file, found }: { file: string; found: string }): void {
  const aside = `${file}.stale.${process.pid}`;
  try {
    renameSync(file, aside);
  } catch {
    return;
  }
  if (readOrEmpty(aside) !== found) tryLink({ file, draft: aside });
  rmSync(aside, { force: true });
}

function describeSelf(): string {
  return `${JSON.stringify({ ...getProcessIdentity(), since: new Date().toISOString() })}\n`;
}

function parse(text: string): LockHolder | undefined {
  try {
    return JSON.parse(text) as LockHolder;
  } catch {
    return undefined;
  }
}

function readOrEmpty(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
