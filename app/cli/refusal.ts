import { ERRORS, type ErrorCode, MedicError } from '../../src/domain/errors.js';

/*
 * Converts Temporal client errors to Medic errors. The client is imported only here and in sessions with a running
 * instance. Loading it takes half a second, which commands that only read the archive can skip.
 */

/** Rethrows a workflow's rejection as a `MedicError`, and any other error unchanged. */
export async function throwRefusal(error: unknown): Promise<never> {
  const { ApplicationFailure, WorkflowUpdateFailedError } = await import('@temporalio/client');
  if (!(error instanceof WorkflowUpdateFailedError) || !(error.cause instanceof ApplicationFailure)) throw error;
  const { type, message } = error.cause;
  throw type && type in ERRORS ? new MedicError(type as ErrorCode, message) : error;
}

/** Rethrows a missing dispatcher workflow as an unknown subject, and any other error unchanged. */
export const throwUnknownSubject =
  (subject: string) =>
  async (error: unknown): Promise<never> => {
    const { WorkflowNotFoundError } = await import('@temporalio/client');
    throw error instanceof WorkflowNotFoundError
      ? new MedicError('MEDIC_SUBJECT_UNKNOWN', `no subject named ${subject} is monitored here`)
      : error;
  };
