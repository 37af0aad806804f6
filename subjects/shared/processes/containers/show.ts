import { type Instant, instant } from '../../../../src/domain/ids.js';
import { failure, type Result, success } from '../../../../src/domain/result.js';
import { toOneLine } from '../../../../src/domain/text/plain-text.js';
import { redact } from '../../../../src/domain/text/redact.js';
import { getSignalName, parseBootTime, parseProcessStates } from '../kernel.js';
import { NOT_EXITED, type ProcessStatus, type Stop } from '../status.js';

/** The container fields that the status query requests. Docker and Podman use the same names. */
interface Container {
  readonly name: string;
  readonly state: {
    readonly Status: string;
    readonly Pid: number;
    readonly ExitCode: number;
    /** Why the engine could not start the container. Empty if it could. */
    readonly Error?: string;
    readonly OOMKilled?: boolean;
    readonly StartedAt: string;
    readonly FinishedAt: string;
    readonly Health?: {
      readonly Status: string;
      readonly FailingStreak: number;
      readonly Log: readonly { readonly Start: string; readonly ExitCode: number; readonly Output: string }[] | null;
    } | null;
    /** Reported only by newer Podman versions, and omitted when false. */
    readonly StoppedByUser?: boolean;
  };
  readonly restarts: number;
  readonly policy: { readonly Name: string; readonly MaximumRetryCount?: number };
}

/** A host's containers as reported by Docker or Podman, and each process's `ps` state letter, keyed by PID. */
export interface ContainerListing {
  readonly containers: readonly Container[];
  readonly letters: ReadonlyMap<number, string>;
  readonly bootedAtMs: number;
}

export const parseContainers = (output: string): ContainerListing => ({
  containers: output.split('\n').flatMap((line) => parseContainer(line) ?? []),
  letters: parseProcessStates(output),
  bootedAtMs: parseBootTime(output),
});

function parseContainer(line: string): Container | null {
  if (!line.startsWith('{"name":')) return null;
  try {
    const { state, policy, ...rest } = JSON.parse(line) as Partial<Container>;
    if (typeof state?.Status !== 'string' || typeof policy?.Name !== 'string') return null;
    return { name: String(rest.name).replace(/^\//, ''), state, policy, restarts: Number(rest.restarts) || 0 };
  } catch {
    return null;
  }
}

/** Parses an engine timestamp. Engines report the year 1 for an event that never happened. */
function parseTimestamp(text: string): Instant | null {
  const at = Date.parse(text);
  return at > 0 ? instant(at) : null;
}

export function getContainerStatus(listing: ContainerListing, name: string): Result<ProcessStatus> {
  const { containers, letters, bootedAtMs } = listing;
  const container = containers.find((one) => one.name === name);
  if (!container) return failure(`container ${name} does not exist`);
  const { Status, Pid, ExitCode } = container.state;
  const startedAt = parseTimestamp(container.state.StartedAt);
  const failedStart = getFailedStart(container);
  if (failedStart) return success(failedStart);
  if (startedAt === null) return failure("the node's container was never started");
  const ran = { startedAt, starts: 1 + container.restarts };
  if (Status === 'running' || Status === 'paused') {
    const state = Status === 'paused' || letters.get(Pid)?.startsWith('T') ? 'paused' : 'running';
    return success({ ...ran, state, pid: Pid, ...NOT_EXITED, ...(state === 'running' && getHealth(container)) });
  }
  if (!EXITED_STATES.includes(Status)) return failure(`the node's container is in the ${Status} state`);
  const looksStopped = Status !== 'restarting' && wasStopped(container);
  // A shutdown stops a container just as a person does, and Podman starts it again only through podman-restart.service.
  const isDownSinceBoot = looksStopped && Date.parse(startedAt) < bootedAtMs;
  return success({
    ...ran,
    state: 'exited',
    pid: null,
    finishedAt: parseTimestamp(container.state.FinishedAt),
    exitCode: ExitCode,
    signal: ExitCode > 128 && ExitCode < LOST_EXIT_CODE ? getSignalName(ExitCode - 128) : null,
    stoppedByRequest: looksStopped && !isDownSinceBoot,
    ...(['', 'no'].includes(container.policy.Name) && { lacksRestartPolicy: true }),
    ...(isDownSinceBoot && { isDownSinceBoot }),
    ...(Status === 'restarting' ? { startsAgain: true } : {}),
  });
}

function getHealth({ state: { Health, StartedAt } }: Container): Pick<ProcessStatus, 'health'> {
  if (Health?.Status === 'healthy') return { health: { state: 'healthy', output: '', hasPassed: true } };
  if (Health?.Status !== 'starting' && Health?.Status !== 'unhealthy') return {};
  const [last, previous] = (Health.Log ?? []).toReversed();
  const text = toOneLine(redact(last?.Output.trim() ?? '', { known: [] }).text, MAX_ERROR_CHARS);
  const lastMs = Date.parse(last?.Start ?? '');
  // The engine keeps only five results, so the start of the failures is estimated, with a margin.
  const failingMs = (lastMs - Date.parse(previous?.Start ?? '')) * (Health.FailingStreak + 1);
  const output = text || `no output, exit code ${last?.ExitCode ?? 'unknown'}`;
  return { health: { state: Health.Status, output, hasPassed: lastMs - failingMs > Date.parse(StartedAt) } };
}

/** A running container keeps the time of its last exit. That exit was a crash if the engine has counted a restart. */
export const listContainerStops = ({ containers }: ContainerListing): readonly Stop[] =>
  containers.flatMap((container): Stop | [] => {
    const { name, state, restarts } = container;
    const atMs = Date.parse(state.FinishedAt);
    if (state.Status === 'running') return restarts === 0 ? { name, atMs, backAtMs: Date.parse(state.StartedAt) } : [];
    // A container that ignores SIGTERM is killed.
    const isOrderly = wasStopped(container) || (state.ExitCode === SIGKILL_EXIT_CODE && !state.OOMKilled);
    return state.Status !== 'restarting' && isOrderly ? { name, atMs, ranMs: atMs - Date.parse(state.StartedAt) } : [];
  });

/** The exit codes for an error in the engine, and for a command that cannot be run or found. */
const isEngineExitCode = (code: number): boolean => code >= 125 && code <= 128;

const MAX_ERROR_CHARS = 400;

/** After a failed start, the engine keeps the previous run's times, or the `created` state if it never ran. */
function getFailedStart({ state, restarts }: Container): ProcessStatus | null {
  const { Status, ExitCode, Error: error = '' } = state;
  const startedAt = parseTimestamp(state.StartedAt);
  const hasRun = startedAt !== null && Status !== 'created';
  const hasFailed = error !== '' || (!hasRun && isEngineExitCode(ExitCode));
  if (!hasFailed || !['created', ...EXITED_STATES].includes(Status)) return null;
  return {
    state: 'exited',
    stoppedByRequest: false,
    failedToStart: true,
    ...(error !== '' && { startError: toOneLine(error, MAX_ERROR_CHARS) }),
    pid: null,
    startedAt: startedAt ?? instant(0),
    finishedAt: parseTimestamp(state.FinishedAt) ?? instant(0),
    exitCode: ExitCode,
    signal: null,
    starts: 1 + restarts,
    ...(Status === 'restarting' && { startsAgain: true }),
  };
}

/** States of a container that has exited. Podman reports `stopped` until it has cleaned up. */
const EXITED_STATES: readonly string[] = ['exited', 'stopped', 'restarting'];

const SIGKILL_EXIT_CODE = 128 + 9;
const SIGTERM_EXIT_CODE = 128 + 15;
/** Docker records this code for a container that it lost, as in a power cut. Podman records -1. */
const LOST_EXIT_CODE = 255;

/**
 * Checks whether a container was stopped deliberately. A stop counts as deliberate if the container's restart policy
 * should have restarted it and did not, unless the engine itself failed. Without a restart policy, the only sign is an exit code that indicates a clean
 * exit or SIGTERM.
 */
function wasStopped({ state, restarts, policy }: Container): boolean {
  if (state.StoppedByUser) return true;
  if (state.OOMKilled) return false;
  if (state.ExitCode === 0 || state.ExitCode === SIGTERM_EXIT_CODE) return true;
  if (isEngineExitCode(state.ExitCode) || state.ExitCode === LOST_EXIT_CODE || state.ExitCode < 0) return false;
  // Podman applies the restart policy only after it has cleaned up.
  if (state.Status === 'stopped') return false;
  const maxRetries = policy.MaximumRetryCount ?? 0;
  const hasGivenUp = maxRetries > 0 && restarts >= maxRetries;
  return /^(always|unless-stopped|on-failure)$/.test(policy.Name) && !hasGivenUp;
}
