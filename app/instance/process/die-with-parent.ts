import { once } from 'node:events';
import type { Readable } from 'node:stream';

const CLEANUP_TIMEOUT_MS = 1500;

export interface DieWithParentOptions {
  /** Cleanup that stops what this process started. It is given 1.5 s. */
  readonly cleanup?: () => Promise<void> | void;
  readonly parentLink?: Readable;
  readonly exit?: (code: number) => void;
}

/**
 * Exits with code 1 when the pipe from the parent closes. This works even if the parent was killed without warning.
 * Call it first in the entry point of every child that `startChild` starts.
 */
export function dieWithParent({
  cleanup = () => undefined,
  parentLink = process.stdin,
  exit = process.exit,
}: DieWithParentOptions = {}): void {
  const end = async () => {
    setTimeout(() => exit(1), CLEANUP_TIMEOUT_MS);
    await cleanup();
    exit(1);
  };
  // `close` fires only after all data has been read, so the stream must be flowing.
  parentLink
    .once('close', () => void end().catch(() => exit(1)))
    .on('error', () => undefined)
    .resume();
  // Watching the pipe must not keep an otherwise idle process alive.
  (parentLink as { unref?: () => void }).unref?.();
}

/** Call this after `dieWithParent` with no `await` in between, or the parent's message may be missed. */
export async function waitForRelease(): Promise<void> {
  process.stdin.ref();
  await once(process.stdin, 'data');
  process.stdin.unref();
}
