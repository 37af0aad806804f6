import { buildShellScript } from '../util/shell-file.js';
import { listSupervisorInputs, type SupervisedCommand } from './supervisor.js';

/** Exit code meaning that nothing was run, because another script had already claimed (reserved) the journal entry. */
export const EXIT_CLAIMED = 91;
/** Exit code meaning that the journal could not be written and nothing was run. */
export const EXIT_UNWRITABLE = 73;

export const MAX_LISTED_PROCESSES = 10;

export interface WrapperInput extends SupervisedCommand {
  /** The journal entry's folder on the host. */
  readonly entry: string;
  readonly outBytes: number;
  readonly ignoresDetached?: boolean;
}

interface ReaderInput {
  readonly entry: string;
  readonly headBytes: number;
  readonly tailBytes: number;
}

/**
 * Builds the wrapper script, which runs on the host. It claims (reserves) the command's journal entry so that no other
 * worker can run the command, then runs it and records the result. A journal entry is a folder that records one
 * command's start, output and result.
 */
export const buildWrapperScript = (input: WrapperInput): string =>
  buildShellScript('src/host/scripts/journal/run.sh', {
    entry: input.entry,
    max_output_kib: Math.ceil(input.outBytes / 1024),
    ignores_detached: input.ignoresDetached ?? false,
    max_listed: MAX_LISTED_PROCESSES,
    exit_claimed: EXIT_CLAIMED,
    exit_unwritable: EXIT_UNWRITABLE,
    ...listSupervisorInputs(input),
  });

/** Like `buildWrapperScript`, and prints the finished entry, which saves logging in again to read it. */
export const buildReportingWrapperScript = (input: WrapperInput & ReaderInput): string =>
  `${buildWrapperScript(input)}\n${buildReaderScript(input)}`;

/** Builds the script that prints a journal entry and reports whether its command is still running. */
export const buildReaderScript = ({ entry, headBytes, tailBytes }: ReaderInput): string =>
  buildShellScript('src/host/scripts/journal/read.sh', { entry, head_bytes: headBytes, tail_bytes: tailBytes });

/**
 * Builds the script that blocks a command that has not started yet, so that a stalled or disconnected worker cannot run
 * it later. The script then prints the command's entry in the journal (the host's record of commands).
 */
export function buildCloserScript(input: ReaderInput): string {
  const close = buildShellScript('src/host/scripts/journal/close.sh', { entry: input.entry });
  return `(${close}\n)\n${buildReaderScript(input)}`;
}

/** Builds the script that cancels a command, and waits up to `waitMs` for its result to be recorded. */
export const buildStopperScript = ({ entry, waitMs }: { readonly entry: string; readonly waitMs: number }): string =>
  buildShellScript('src/host/scripts/journal/stop.sh', {
    entry,
    wait_tenths: Math.ceil(waitMs / 100),
    exit_unwritable: EXIT_UNWRITABLE,
  });
