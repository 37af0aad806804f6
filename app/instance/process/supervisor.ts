import { setTimeout as pause } from 'node:timers/promises';
import { MedicError } from '../../../src/domain/errors.js';
import { getBackoffMs } from '../../../src/util/backoff.js';
import { type Child, type ChildSpec, type ExitStatus, startChild } from './child.js';
import { isForeignListener } from './listener.js';

const POLL_MS = 100;

/** A status change of a child process, such as a crash or a restart. A requested stop is not reported. */
export type ChildEvent = {
  readonly name: string;
} /** The child's program is being downloaded. It starts once that is done. */ & (
  | { readonly what: 'fetching'; readonly words: string }
  | ({ readonly what: 'died' | 'gave-up' } & ExitStatus)
  /** The child is up again. `afterMs` is the time since its last exit, and the code and signal are from that exit. */
  | ({ readonly what: 'restarted' } & ExitStatus)
);

export interface BackOff {
  /** Delay before the first restart. The delay doubles each time the child exits again soon after starting. */
  readonly firstMs: number;
  readonly maxMs: number;
  /** A child that ran for this long counts as stable, and its backoff is reset. */
  readonly steadyMs: number;
  /** Maximum number of consecutive restarts before giving up. */
  readonly restarts: number;
}

/** The supervisor gives up after about half a minute of consecutive restarts. */
export const BACK_OFF: BackOff = { firstMs: 200, maxMs: 10_000, steadyMs: 30_000, restarts: 8 };

/** A readiness check for a child. */
export interface Readiness {
  /** Called repeatedly. It must return promptly, because no timeout interrupts it. */
  readonly isUp: () => Promise<boolean>;
  readonly withinMs: number;
  /** The loopback port that `isUp` queries. The child is not ready while another program listens on it. */
  readonly port?: number;
}

export interface Supervisor {
  /**
   * Starts a child process early, so that it loads its code while other children start. The child gets the extra
   * argument `--preload`, and must then pause in `waitForRelease`. It continues when the same spec is passed to
   * `start`.
   *
   * @throws `AbortError` after `stop`.
   */
  readonly preload: (spec: ChildSpec) => void;
  /**
   * Starts a child, and restarts it whenever it exits.
   *
   * @throws MedicError `MEDIC_PROCESS_NOT_READY` if the child exits or times out during its first start. It is no
   *   longer running in that case.
   * @throws `AbortError` after `stop`, so that Ctrl-C during startup cannot leave a late child running.
   */
  readonly start: (spec: ChildSpec, readiness?: Readiness) => Promise<void>;
  /** Stops all children in reverse start order, and returns once all their process groups are gone. */
  readonly stop: () => Promise<void>;
  /** Returns the PIDs of the running process group leaders, by name. */
  readonly processes: () => Record<string, number>;
}

interface Slot {
  readonly spec: ChildSpec;
  /** The child's readiness check. If `undefined`, the child is ready as soon as it is running. */
  readonly readiness: Readiness | undefined;
  child: Child;
}

/** Creates a supervisor for child processes. `report` receives every unexpected exit and every restart. */
export function createSupervisor({
  report,
  backOff = BACK_OFF,
}: {
  report: (event: ChildEvent) => void;
  backOff?: BackOff;
}): Supervisor {
  const slots: Slot[] = [];
  const stopping = new AbortController();
  const preloaded = new Map<ChildSpec, Child>();

  function preload(spec: ChildSpec): void {
    stopping.signal.throwIfAborted();
    preloaded.set(spec, startChild({ ...spec, args: [...spec.args, '--preload'] }));
  }

  async function start(spec: ChildSpec, readiness?: Readiness): Promise<void> {
    stopping.signal.throwIfAborted();
    const waiting = preloaded.get(spec);
    preloaded.delete(spec);
    waiting?.release();
    const slot: Slot = { spec, readiness, child: waiting ?? startChild(spec) };
    slots.push(slot);
    if (readiness) await waitForFirstStart(slot, readiness);
    void keepAlive(slot);
  }

  async function keepAlive(slot: Slot): Promise<void> {
    for (let restarts = 0; ; restarts += 1) {
      const exitStatus = await slot.child.ended;
      if (stopping.signal.aborted) return;
      report({ name: slot.spec.name, what: 'died', ...exitStatus });
      if (exitStatus.afterMs >= backOff.steadyMs) restarts = 0;
      if (restarts >= backOff.restarts) return report({ name: slot.spec.name, what: 'gave-up', ...exitStatus });
      await restart(slot, { ending: exitStatus, delayMs: getBackoffMs(restarts, backOff) });
    }
  }

  async function restart(slot: Slot, { ending, delayMs }: { ending: ExitStatus; delayMs: number }): Promise<void> {
    const diedMs = performance.now();
    await pause(delayMs, undefined, { signal: stopping.signal }).catch(() => undefined);
    if (stopping.signal.aborted) return;
    slot.child = startChild(slot.spec);
    // There is no timeout after a restart, because a child that seems hung may be working through a backlog.
    if (slot.readiness && (await waitForReadiness(slot.child, slot.readiness)) !== 'up') return;
    const afterMs = Math.round(performance.now() - diedMs);
    report({ name: slot.spec.name, what: 'restarted', ...ending, afterMs });
  }

  async function stop(): Promise<void> {
    stopping.abort();
    for (const child of preloaded.values()) await child.stop();
    for (const { child } of [...slots].reverse()) await child.stop();
  }

  const processes = () => {
    const running = slots.filter(({ child }) => child.isRunning());
    return Object.fromEntries(running.map(({ spec, child }) => [spec.name, child.pid ?? 0]));
  };

  return { preload, start, stop, processes };
}

async function waitForFirstStart({ spec, child }: Slot, readiness: Readiness): Promise<void> {
  const { withinMs } = readiness;
  const became = await waitForReadiness(child, readiness, withinMs);
  if (became === 'up') return;
  if (became !== 'late')
    throw notReadyError(spec, `exited (${became.signal ?? `exit ${became.code}`}) before it was ready`);
  await child.stop();
  throw notReadyError(spec, `was not ready within ${withinMs / 1000} s`);
}

async function waitForReadiness(
  child: Child,
  { isUp, port }: Readiness,
  withinMs = Number.POSITIVE_INFINITY,
): Promise<'up' | 'late' | ExitStatus> {
  const deadlineMs = performance.now() + withinMs;
  let exitStatus: ExitStatus | undefined;
  void child.ended.then((end) => {
    exitStatus = end;
  });
  const isOtherProgram = () => port !== undefined && isForeignListener({ port, group: child.pid ?? -1 });
  while (!(await isUp()) || isOtherProgram()) {
    if (exitStatus) return exitStatus;
    if (performance.now() > deadlineMs) return 'late';
    await Promise.race([pause(POLL_MS), child.ended]);
  }
  return 'up';
}

function notReadyError({ name, logFile }: ChildSpec, problem: string): MedicError {
  return new MedicError('MEDIC_PROCESS_NOT_READY', `${name} ${problem}; see its log at ${logFile}`);
}
