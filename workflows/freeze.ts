import { ApplicationFailure, patched } from '@temporalio/workflow';
import { getFreezeId, liftFreeze, type Unfreeze } from '../src/domain/dispatch/dispatcher.js';
import type { RequestInput } from './activity-contract.js';
import { authoriseActivities } from './activity-options.js';
import type { DispatcherContext } from './dispatcher-context.js';

/**
 * Handles the `unfreeze` update. Allows actions on the subject again if the requester is authorized, and records who
 * unfroze it.
 *
 * @returns A description of the new state.
 */
export async function unfreeze(books: DispatcherContext, request: Unfreeze): Promise<string> {
  const { frozen } = books.get();
  const open = `repairs are allowed on ${books.subject}`;
  if (!frozen) return open;
  const signed = await authoriseReopening(books, {
    purpose: 'unfreeze',
    run: getFreezeId(books.subject, frozen),
    request,
  });
  if (books.get().frozen?.at !== frozen.at)
    throw createRefusal('MEDIC_DECIDE_STALE', 'the subject was frozen again in the meantime');
  books.update((desk) => liftFreeze(desk, { endedBy: request.by, endedAt: books.now(), signed }));
  return open;
}

/** Handles the `unfreeze` signal. A signal has no reply, so a refusal is shown in the dispatcher's details. */
export async function handleUnfreezeSignal(books: DispatcherContext, request: Unfreeze): Promise<void> {
  if (!isAuthorisationRequired())
    return books.update((desk) => liftFreeze(desk, { endedBy: request.by, endedAt: books.now() }));
  try {
    await unfreeze(books, request);
  } catch (error) {
    if (!(error instanceof ApplicationFailure)) throw error;
    const refused = `${books.now()} unfreeze by ${request.by} was rejected: ${error.message}`;
    books.update((desk) => ({ ...desk, refused }));
  }
}

/** Dispatchers started by older versions did not authorize these requests. */
export const isAuthorisationRequired = (): boolean => patched('opening-is-weighed');

/**
 * Checks against the current configuration that the requester may lift a freeze or end a maintenance window.
 *
 * @returns Whether the requester signed the request.
 * @throws ApplicationFailure with a code from the error registry if the requester is not authorized.
 */
export async function authoriseReopening(
  { subject }: DispatcherContext,
  ask: Omit<RequestInput, 'subject'>,
): Promise<boolean> {
  const summary = `is ${ask.request.by} authorized to resume repairs?`;
  const said = await authoriseActivities.authoriseRequest.executeWithOptions({ summary }, [{ ...ask, subject }]);
  if (said.kind === 'refused') throw createRefusal(said.code, said.reason);
  return said.signed;
}

const createRefusal = (type: string, message: string) =>
  ApplicationFailure.create({ type, message, nonRetryable: true });
