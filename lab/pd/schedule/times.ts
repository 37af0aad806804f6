import type { ClusterTimes } from '../../../subjects/tikv/profiles.js';
import { listChangedPeers, type Step } from './step.js';

/**
 * Raft tick interval of a real PD. If the lab runs with a shorter tick, PD's scheduling intervals shrink in proportion.
 */
const REAL_TICK_MS = 500;

/** PD's scheduling timings in milliseconds (PD: `operator_controller.go`, `schedule_controller.go`, `step.go`). */
export interface ScheduleTimes {
  /** Interval between scheduling rounds. */
  readonly roundMs: number;
  /** Maximum backoff of a scheduler that finds no work. */
  readonly longestRestMs: number;
  /**
   * Resend interval for steps that a store should complete immediately. Steps that add a learner or remove a peer use
   * {@link repeatSlowMs}.
   */
  readonly repeatFastMs: number;
  readonly repeatSlowMs: number;
  /** Retention time for the records of ended operators. */
  readonly recordMs: number;
  /**
   * Number of real milliseconds that count as one minute in this timing profile. Used for store limits, which are rates
   * per minute.
   */
  readonly limitMinuteMs: number;
  /** Time after which a store that was slow can receive leaders again (PD: `recovery-duration`, 1800 s). */
  readonly recoveryMs: number;
  /** Number of real milliseconds that count as one second in the simulated PD. */
  readonly secondMs: number;
}

export function getScheduleTimings({ pdTickMs }: Pick<ClusterTimes, 'pdTickMs'>): ScheduleTimes {
  const secondMs = (1_000 * pdTickMs) / REAL_TICK_MS;
  return {
    roundMs: pdTickMs,
    longestRestMs: 5 * secondMs,
    repeatFastMs: 2 * secondMs,
    repeatSlowMs: 5 * secondMs,
    recordMs: 600 * secondMs,
    limitMinuteMs: 60 * secondMs,
    recoveryMs: 1_800 * secondMs,
    secondMs,
  };
}

/**
 * Returns the timeout of a step (PD: `fastStepWaitDuration`, `slowStepWaitDuration`). Regions over 100 MiB get more
 * time.
 */
export function stepTimeoutMs(step: Step, { sizeMib, secondMs }: { sizeMib: number; secondMs: number }): number {
  const fast = Math.max(60, Math.trunc(0.6 * sizeMib));
  switch (step.kind) {
    case 'add-learner':
      return Math.max(600, 6 * sizeMib) * secondMs;
    case 'enter-joint':
    case 'leave-joint':
      return fast * (listChangedPeers(step).length + 1) * secondMs;
    case 'transfer-leader':
    case 'promote-learner':
    case 'remove-peer':
      return fast * secondMs;
  }
}
