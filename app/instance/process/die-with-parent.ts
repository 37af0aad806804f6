import { once } from 'node:events';
import type { Readable } from 'node:stream';

const CLEANUP_TIMEOUT_MS = 1500;

/** Options for how a child exits when its parent is gone. */
export interface DieWithParentOptions {
  /** Cleanup that stops what this process started. It is given 1.5 s. */
  readonly cleanup?: () => Promise<void> | void;
  /** The pipe from the parent. Defaults to stdin. */
  readonly parentLink?: Readable;
  /** Function that ends the process. Defaults to `process.exit`. */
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

/**
 * Waits until the parent process tells this preloaded child to continue. Call this function after `dieWithParent` with
 * no `await` in between, or the parent's message may be missed.
 */
export async function waitForRelease(): Promise<void> {
  process.stdin.ref();
  await once(process.stdin, 'data');
  process.stdin.unref();
}
