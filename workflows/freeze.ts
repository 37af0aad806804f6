import { ApplicationFailure, patched } from '@temporalio/workflow';
import { getFreezeId, liftFreeze, type Unfreeze } from '../src/domain/dispatch/dispatcher.js';
import type { RequestInput } from './activity-contract.js';
import { authoriseActivities } from './activity-options.js';
import type { DispatcherContext } from './dispatcher-context.js';

/**
 * Update `unfreeze`: lets the subject be acted on again, if whoever asks may. Who did is kept.
 *
 * @returns what is so now, in words
 */
export async function unfreeze(books: DispatcherContext, request: Unfreeze): Promise<string> {
  const { frozen } = books.get();
  const open = `${books.subject} is open for repairs`;
  if (!frozen) return open;
  const signed = await authoriseReopening(books, {
    purpose: 'unfreeze',
    run: getFreezeId(books.subject, frozen),
    request,
  });
  if (books.get().frozen?.at !== frozen.at) throw createRefusal('MEDIC_DECIDE_STALE', 'it was frozen anew meanwhile');
  books.update((desk) => liftFreeze(desk, { endedBy: request.by, endedAt: books.now(), signed }));
  return open;
}

/** The signal of the same name. Nobody hears a reply, so what does not count stands in the details of the desk. */
export async function handleUnfreezeSignal(books: DispatcherContext, request: Unfreeze): Promise<void> {
  if (!isAuthorisationRequired())
    return books.update((desk) => liftFreeze(desk, { endedBy: request.by, endedAt: books.now() }));
  try {
    await unfreeze(books, request);
  } catch (error) {
    if (!(error instanceof ApplicationFailure)) throw error;
    const refused = `${books.now()} unfreeze by ${request.by} does not count: ${error.message}`;
    books.update((desk) => ({ ...desk, refused }));
  }
}

/** Older desks opened for whoever asked. */
export const isAuthorisationRequired = (): boolean => patched('opening-is-weighed');

/**
 * Whether what was shut may be opened by whoever asks, by the configuration of this moment.
 *
 * @returns whether that person signed it
 * @throws ApplicationFailure with a code of the error registry if not
 */
export async function authoriseReopening(
  { subject }: DispatcherContext,
  ask: Omit<RequestInput, 'subject'>,
): Promise<boolean> {
  const summary = `may ${ask.request.by} open it?`;
  const said = await authoriseActivities.authoriseRequest.executeWithOptions({ summary }, [{ ...ask, subject }]);
  if (said.kind === 'refused') throw createRefusal(said.code, said.reason);
  return said.signed;
}

const createRefusal = (type: string, message: string) =>
  ApplicationFailure.create({ type, message, nonRetryable: true });
