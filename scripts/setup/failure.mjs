/**
 * Setup error codes, each with its suggested fix. They are separate from src/domain/errors.ts because setup runs before
 * anything is built.
 */
export const FAILURES = {
  MEDIC_SETUP_NODE: 'Install the current LTS release of Node and run the command again.',
  MEDIC_SETUP_USAGE: 'Usage: node scripts/setup.mjs [--offline] [--production] [--reinstall].',
  MEDIC_SETUP_NOT_WRITABLE: 'Give your user write permission on that directory, or use a checkout that you own.',
  MEDIC_SETUP_DISK_FULL: 'Free up disk space and run the command again.',
  MEDIC_SETUP_PACKAGES:
    'Read the npm output above, check your network and npm registry setting, and run the command again.',
  MEDIC_SETUP_BUILD:
    'Fix the errors listed above and run the command again. If they are about a package, run `npm run setup -- --reinstall`.',
  MEDIC_SETUP_TEMPORAL:
    'Set TEMPORAL_CLI_PATH to a Temporal CLI binary, or put `temporal` on PATH, and run the command again.',
};

/**
 * A setup error whose one-line message contains the code, the problem and the next step. `code` is a key of {@link
 * FAILURES}.
 */
export class SetupFailure extends Error {
  constructor(code, problem, next) {
    super(`${code}  ${problem} ${next || FAILURES[code]}`);
    this.code = code;
  }
}

const DISK_FULL = /ENOSPC|EDQUOT|no space left on device|disk quota exceeded/i;

/** Returns the failure to throw for a program, and prints its output, unless that only repeats that the disk is full. */
export function failStep(code, problem, output, logger) {
  if (DISK_FULL.test(output)) return new SetupFailure('MEDIC_SETUP_DISK_FULL', `the disk is full: ${problem}`);
  if (output.trim() !== '') logger.detail(output);
  return new SetupFailure(code, problem);
}

/** Turns an error of the file system into a setup failure, and returns any other error unchanged. */
export function explainFileError(error, path = error.path) {
  if (!error.syscall) return error;
  const code = DISK_FULL.test(error.message) ? 'MEDIC_SETUP_DISK_FULL' : 'MEDIC_SETUP_NOT_WRITABLE';
  return new SetupFailure(code, `cannot write to ${path || 'this checkout'} (${error.code}).`);
}
