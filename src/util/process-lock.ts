import { linkSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';

/** A lock that expires when its holder dies. `Holder` identifies a process, and is stored in the file as JSON. */
export interface ProcessLock<Holder> {
  /** Path of the lock file. Its folder must exist. */
  readonly file: string;
  readonly isAlive: (holder: Holder) => boolean;
}

/** Either the acquired lock or its current holder. */
export type LockResult<Holder> =
  | { readonly taken: true; readonly release: () => void }
  | { readonly taken: false; readonly holder: Holder };

/**
 * Takes a lock for this process. A lock file left by a dead process is stale and is taken over. The file is created
 * atomically with a hard link, so readers never see partial content.
 */
export function acquireLock<Holder>({ file, isAlive }: ProcessLock<Holder>, self: Holder): LockResult<Holder> {
  const draft = `${file}.${process.pid}`;
  writeFileSync(draft, `${JSON.stringify(self)}\n`, { mode: 0o600 });
  try {
    for (;;) {
      if (tryLink({ file, draft })) return { taken: true, release: () => rmSync(file, { force: true }) };
      const found = readOrEmpty(file);
      const holder = parse<Holder>(found);
      if (holder && isAlive(holder)) return { taken: false, holder };
      removeIfUnchanged({ file, found });
    }
  } finally {
    rmSync(draft, { force: true });
  }
}

/** Returns the holder of a lock, if that process is still running. */
export function readLockHolder<Holder>({ file, isAlive }: ProcessLock<Holder>): Holder | undefined {
  const holder = parse<Holder>(readOrEmpty(file));
  return holder && isAlive(holder) ? holder : undefined;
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

function parse<Holder>(text: string): Holder | undefined {
  try {
    return JSON.parse(text) as Holder;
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
