import { formatErrorLine, MedicError } from './errors.js';

/**
 * One row of `medic doctor` output. The state `unreachable` results in exit code 4, and `fix` in exit code 3. The other
 * states do not count as failures, because they may be intentional.
 */
export interface Finding {
  readonly check: string;
  readonly state: 'ok' | 'fix' | 'unreachable' | 'not running' | 'absent' | 'busy';
  /** A description of what the check found. For the state `fix`, it includes the suggested remedy. */
  readonly seen: string;
  /** Statements to copy and run. They are printed below the table, with their line breaks. */
  readonly script?: string;
  /** Shows it without `--all`, although it is not a problem. */
  readonly isProminent?: boolean;
}

export const ok = (check: string, seen: string): Finding => ({ check, state: 'ok', seen });
export const fix = (check: string, seen: string): Finding => ({ check, state: 'fix', seen });
export const unreachable = (check: string, seen: string): Finding => ({ check, state: 'unreachable', seen });

/** Runs `runCheck` and reports its result as `ok`. If it throws, reports the error as `fix`. */
export async function runDoctorCheck(name: string, runCheck: () => string | Promise<string>): Promise<Finding> {
  try {
    return ok(name, await runCheck());
  } catch (error) {
    return fix(name, formatFindingError(error));
  }
}

export const formatFindingError = (error: unknown): string =>
  error instanceof MedicError ? formatErrorLine(error) : String(error);
