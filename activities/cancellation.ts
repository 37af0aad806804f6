import { setMaxListeners } from 'node:events';
import { Context } from '@temporalio/activity';

/**
 * Returns the signal that fires when this activity is aborted, its workflow is gone or the worker shuts down. Removes
 * the listener limit, because about a dozen concurrent requests may listen to the signal and Node would warn of a leak.
 */
export function getCancellationSignal(): AbortSignal {
  const { cancellationSignal } = Context.current();
  setMaxListeners(0, cancellationSignal);
  return cancellationSignal;
}

/** Throws so that Temporal records interrupted work as cancelled rather than as failed or completed. */
export async function stopIfCancelled(): Promise<void> {
  if (Context.current().cancellationSignal.aborted) await Context.current().cancelled;
}
