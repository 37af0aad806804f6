/** A cancellation handle for work that the caller's signal can also abort. */
export interface Cancellation {
  readonly signal: AbortSignal;
  cancel(): void;
  /** Removes the listener from the caller's signal, which may live much longer. */
  release(): void;
}

/**
 * Avoids `AbortSignal.any`. Node 20 may garbage-collect a signal that only it references, and the abort then never
 * fires.
 */
export function createCancellation(outer?: AbortSignal): Cancellation {
  const own = new AbortController();
  const cancel = () => own.abort();
  if (outer?.aborted) cancel();
  outer?.addEventListener('abort', cancel, { once: true });
  return { signal: own.signal, cancel, release: () => outer?.removeEventListener('abort', cancel) };
}
