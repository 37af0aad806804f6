import { MedicError } from '../../src/domain/errors.js';
import { EXIT, getExitCode } from './exit-codes.js';

/**
 * Converts a command's error to one that names the unresponsive component. Returns `null` if the command failed for
 * another reason.
 */
export async function toConnectionError(error: unknown): Promise<MedicError | null> {
  if (error instanceof MedicError) return getExitCode(error.code) === EXIT.connection ? error : null;
  return convertTemporalError(error);
}

/**
 * Matches Temporal errors that indicate an unresponsive worker: either no worker is polling, or the last workflow task
 * failed.
 */
const WORKER_DOWN_PATTERN =
  /no poller seen|worker may be down|unable to query workflow due to workflow task in failed state/i;

/** Converts the errors that Temporal's client throws when the server or the worker is unavailable. */
async function convertTemporalError(error: unknown): Promise<MedicError | null> {
  const { isGrpcCancelledError, isGrpcDeadlineError, isGrpcServiceError } = await import('@temporalio/client');
  const cause = error instanceof Error ? (error.cause ?? error) : error;
  // A call that times out fails with a deadline or a cancellation error, depending on whether the client or the server
  // notices first.
  if (isGrpcDeadlineError(cause) || isGrpcCancelledError(cause))
    return new MedicError('MEDIC_WORKER_SILENT', 'no worker responded in time');
  if (!isGrpcServiceError(cause)) return null;
  const isOfWorker = WORKER_DOWN_PATTERN.test(cause.message);
  return new MedicError(
    isOfWorker ? 'MEDIC_WORKER_SILENT' : 'MEDIC_TEMPORAL_UNREACHABLE',
    cause.details || cause.message,
  );
}
