import { MedicError } from '../../src/domain/errors.js';
import { convertTemporalError } from '../client/refusal.js';
import { EXIT, getExitCode } from './exit-codes.js';

/** Names the unresponsive component. Returns `null` if the command failed for another reason. */
export async function toConnectionError(error: unknown): Promise<MedicError | null> {
  if (error instanceof MedicError) return getExitCode(error.code) === EXIT.connection ? error : null;
  return convertTemporalError(error);
}
