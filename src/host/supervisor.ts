import type { CommandOutcome } from './host.js';

/** Resource limits for a command and all its child processes combined. A command that exceeds them is terminated. */
export interface ResourceLimits {
  readonly memoryMib: number;
  readonly processes: number;
}

export interface SupervisedCommand {
  readonly command: string;
  readonly timeoutMs: number;
  /** Delay between SIGTERM and SIGKILL. */
  readonly killAfterMs: number;
  readonly ceiling: ResourceLimits;
}

/** Lists the inputs of scripts/supervisor.sh, which runs and ends one command on the host, even if the caller is gone. */
export const listSupervisorInputs = ({ command, timeoutMs, killAfterMs, ceiling }: SupervisedCommand) => ({
  command,
  timeout_ms: Math.ceil(timeoutMs),
  kill_after_ms: Math.ceil(killAfterMs),
  max_memory_mib: ceiling.memoryMib,
  max_processes: ceiling.processes,
});

/** Bash reports a signal as 128 plus its number, and `why` shows whether Medic sent the signal. */
export function parseSupervisorExit({
  code,
  why,
}: {
  readonly code: number;
  readonly why: string | undefined;
}): Pick<CommandOutcome, 'exitCode' | 'signal' | 'timedOut' | 'canceled' | 'exceeded'> {
  const signal = why === 'exited' ? null : code === 143 ? 'SIGTERM' : code === 137 ? 'SIGKILL' : null;
  return {
    exitCode: signal !== null || Number.isNaN(code) ? null : code,
    signal,
    timedOut: why === 'deadline',
    canceled: why === 'canceled',
    exceeded: why === 'memory' || why === 'processes' ? why : null,
  };
}
