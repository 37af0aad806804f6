import { ERRORS, type ErrorCode, MedicError } from '../../src/domain/errors.js';

/*
 * What Temporal's client throws, as our errors. It is loaded only here and in a session with a running instance: that takes half a
 * second, which a verb that reads the archive need not wait for.
 */

/** Throws what a workflow refused as our error, anything else as it is. */
export async function throwRefusal(error: unknown): Promise<never> {
  const { ApplicationFailure, WorkflowUpdateFailedError } = await import('@temporalio/client');
  if (!(error instanceof WorkflowUpdateFailedError) || !(error.cause instanceof ApplicationFailure)) throw error;
  const { type, message } = error.cause;
  throw type && type in ERRORS ? new MedicError(type as ErrorCode, message) : error;
}

/** No desk is an unknown subject; anything else is thrown as it is. */
export const throwUnknownSubject =
  (subject: string) =>
  async (error: unknown): Promise<never> => {
    const { WorkflowNotFoundError } = await import('@temporalio/client');
    throw error instanceof WorkflowNotFoundError
      ? new MedicError('MEDIC_SUBJECT_UNKNOWN', `no subject ${subject} is watched here`)
      : error;
  };
