import { Context } from '@temporalio/activity';
import type { WatchActivities } from '../workflows/activity-contract.js';
import { getCancellationSignal } from './cancellation.js';
import { startHeartbeat } from './heartbeats.js';
import { StandIns } from './stand-ins.js';
import { getSubjectContext, type SubjectContext } from './subject-context.js';
import { type SamplingDeps, type SubjectMemory, type WatchRun, watchSubject } from './watch-samples.js';

export interface WatchDeps extends SamplingDeps {
  /** If omitted, this worker monitors all services and never hands one over. */
  readonly share?: WatchShare;
  /** The heartbeat timeout that monitors should use. If omitted, each monitor keeps its original timeout. */
  readonly heartbeatMs?: number;
}

export interface WatchShare {
  /** Returns the monitoring queue of the service's owner, if that is another worker. */
  findOtherQueue(subject: string): string | undefined;
  /** Records that this worker is monitoring a service. Waits for its stored state, unless the store is down or hangs. */
  begin(subject: string): Promise<{
    /** True once the service has another owner, or its context has to be opened again. */
    isOver(): boolean;
    end(isCancelled: boolean): Promise<void>;
  }>;
}

const HEARTBEATS_PER_TIMEOUT = 5;
/** Two workers can disagree on an owner for a moment, and must not pass its monitor back and forth in a tight loop. */
const PASS_ON_MS = 1_000;

/**
 * Creates `watch`, the polling activity of the monitor workflow. A new run does not know which checks were failing
 * before, so it reports a failure as cleared only after seeing the target healthy. An ongoing failure is reported with
 * the same deduplication key (fingerprint) and joins its existing ticket.
 */
export function createWatchActivities(deps: WatchDeps): WatchActivities & { readonly standIns: StandIns } {
  const memories = new WeakMap<SubjectContext['observer'], SubjectMemory>();
  const newestAttemptMs = new Map<string, number>();
  const isOwn = (subject: string) => deps.share?.findOtherQueue(subject) === undefined;
  const standIns = new StandIns({ monitor, isOwn, warn: deps.warn });

  async function monitor(subject: string, run: WatchRun): Promise<void> {
    const tenure = await deps.share?.begin(subject);
    try {
      const context = getSubjectContext(deps.subjectContexts, subject);
      const memory = memories.get(context.observer) ?? { histories: {}, uncleared: new Map() };
      memories.set(context.observer, memory);
      await watchSubject(deps, context, memory, { ...run, isOver: () => run.isOver() || (tenure?.isOver() ?? false) });
    } finally {
      await tenure?.end(run.signal.aborted);
    }
  }

  return {
    standIns,
    async watch({ subject }) {
      const { share } = deps;
      const passOn = () => {
        const watchQueue = share?.findOtherQueue(subject);
        return watchQueue ? { watchQueue } : undefined;
      };
      if (passOn()) return Context.current().sleep(PASS_ON_MS).then(passOn);
      // If this worker's heartbeat timeout differs from the monitor workflow's, return the worker's value so that the
      // workflow uses it from now on. The workflow may have been started by an earlier worker with another setting.
      const { heartbeatMs } = deps;
      if (heartbeatMs !== undefined && heartbeatMs !== Context.current().info.heartbeatTimeoutMs)
        return { heartbeatMs };
      // Detect locally whether a newer attempt has replaced this one. Temporal reports that only in the response to the
      // next heartbeat, which can be minutes away.
      const attemptMs = Context.current().info.currentAttemptScheduledTimestampMs;
      newestAttemptMs.set(subject, Math.max(attemptMs, newestAttemptMs.get(subject) ?? 0));
      const isReplaced = () => newestAttemptMs.get(subject) !== attemptMs;
      const stop = startHeartbeat((heartbeatMs ?? 5_000) / HEARTBEATS_PER_TIMEOUT);
      standIns.relieve(subject);
      await monitor(subject, { signal: getCancellationSignal(), isOver: isReplaced, givenOutMs: attemptMs }).finally(
        stop,
      );
      if (isReplaced()) throw new Error('a newer attempt of this monitor activity has taken over');
      return passOn();
    },
  };
}
