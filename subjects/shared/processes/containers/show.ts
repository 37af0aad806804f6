import { type Instant, instant } from '../../../../src/domain/ids.js';
import { lettersIn, signalNumbered } from '../kernel.js';
import type { ProcessStatus } from '../status.js';

/** What the question asks for, by the names of Docker, which are those of Podman. */
interface Container {
  readonly name: string;
  readonly state: {
    readonly Status: string;
    readonly Pid: number;
    readonly ExitCode: number;
    readonly OOMKilled?: boolean;
    readonly StartedAt: string;
    readonly FinishedAt: string;
    /** Of newer versions of Podman; absent where it is not so, too. */
    readonly StoppedByUser?: boolean;
  };
  readonly restarts: number;
  readonly policy: { readonly Name: string; readonly MaximumRetryCount?: number };
}

/** What an engine told of containers, after a line of `ps` for each process. */
export interface Told {
  readonly containers: readonly Container[];
  readonly letters: ReadonlyMap<number, string>;
}

export const containersIn = (output: string): Told => ({
  containers: output.split('\n').flatMap((line) => containerIn(line) ?? []),
  letters: lettersIn(output),
});

function containerIn(line: string): Container | null {
  if (!line.startsWith('{"name":')) return null;
  try {
    const { state, policy, ...rest } = JSON.parse(line) as Partial<Container>;
    if (typeof state?.Status !== 'string' || typeof policy?.Name !== 'string') return null;
    return { name: String(rest.name).replace(/^\//, ''), state, policy, restarts: Number(rest.restarts) || 0 };
  } catch {
    return null;
  }
}

/** An engine writes the year 1 for what never was. */
function timeIn(text: string): Instant | null {
  const at = Date.parse(text);
  return at > 0 ? instant(at) : null;
}

/** A text says why nothing is known of it. */
export function statusOfContainer({ containers, letters }: Told, name: string): ProcessStatus | string {
  const container = containers.find((one) => one.name === name);
  if (!container) return `there is no container ${name}`;
  const { Status, Pid, ExitCode } = container.state;
  const startedAt = timeIn(container.state.StartedAt);
  if (startedAt === null) return 'its container was never started';
  const ran = { startedAt, starts: 1 + container.restarts };
  if (Status === 'running' || Status === 'paused') {
    const state = Status === 'paused' || letters.get(Pid)?.startsWith('T') ? 'paused' : 'running';
    return { ...ran, state, pid: Pid, stoppedByRequest: false, finishedAt: null, exitCode: null, signal: null };
  }
  if (!ENDED.includes(Status)) return `its container is ${Status}`;
  return {
    ...{ ...ran, state: 'exited', pid: null, finishedAt: timeIn(container.state.FinishedAt) },
    ...{ exitCode: ExitCode, signal: ExitCode > 128 ? signalNumbered(ExitCode - 128) : null },
    stoppedByRequest: Status !== 'restarting' && wasStopped(container),
    ...(Status === 'restarting' ? { startsAgain: true } : {}),
  };
}

/** `stopped`: of Podman, before it has cleaned up. */
const ENDED: readonly string[] = ['exited', 'stopped', 'restarting'];

const TERMINATED = 128 + 15;

/** What an engine would start again and does not was stopped by somebody; without that only the exit code tells. */
function wasStopped({ state, restarts, policy }: Container): boolean {
  if (state.StoppedByUser) return true;
  if (state.OOMKilled) return false;
  if (state.ExitCode === 0 || state.ExitCode === TERMINATED) return true;
  const most = policy.MaximumRetryCount ?? 0;
  const hasGivenUp = most > 0 && restarts >= most;
  return /^(always|unless-stopped|on-failure)$/.test(policy.Name) && !hasGivenUp;
}
