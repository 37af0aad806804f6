import type { Instant } from '../../../src/domain/ids.js';

/** How a process is, by the word of what runs it on its host. Plain data: pictures hold it. */
export interface ProcessStatus {
  readonly state: 'running' | 'paused' | 'exited';
  /** The present end was asked for: not *died*. */
  readonly stoppedByRequest: boolean;
  readonly pid: number | null;
  /** Start of the present or last process. */
  readonly startedAt: Instant;
  readonly finishedAt: Instant | null;
  readonly exitCode: number | null;
  readonly signal: string | null;
  /** Process starts so far; `null`: nobody counts them. */
  readonly starts: number | null;
  /** It ended, and will be started again soon without anybody's doing. */
  readonly startsAgain?: true;
  /** Its data folder holds something. Absent: the host does not tell. */
  readonly hasData?: boolean;
  /** Where it writes its log itself. Absent: nowhere that is known. */
  readonly logFile?: string;
}

/** `running (pid 4711)`, `exited 137, died`, `exited 0, stopped by request`. */
export function statusWords({ state, pid, exitCode, stoppedByRequest }: ProcessStatus): string {
  if (state !== 'exited') return `${state} (pid ${pid ?? '-'})`;
  return `exited ${exitCode ?? '-'}, ${stoppedByRequest ? 'stopped by request' : 'died'}`;
}
