import type { Target } from '../domain/ids.js';
import type { Verdict } from '../domain/monitor/reading.js';
import type { CheckResult } from '../domain/monitor/violation.js';

export interface HealthCheck<P> {
  readonly name: string;
  readonly title: string;
  /**
   * With `files`, a violation opens a ticket. With `evidence`, it is only shown and passed to the reasoner. Use
   * `evidence` until the check has raised no false alarms on a healthy lab under load.
   */
  readonly use: 'files' | 'evidence';
  /** Set if only a configuration change can fail this check, so an unrelated repair is never blamed. */
  readonly configOnly?: true;
  /**
   * Medic can do without this check. If its source has never worked, that is a coverage gap. A check without this flag is a core check,
   * which opens a ticket whenever it stays unknown.
   */
  readonly optional?: true;
  /** A violation of this check explains why other checks are unknown, so those open no second ticket. Critical violations always do. */
  readonly explainsUnknown?: true;
  check(state: P): CheckResult;
}

export interface CauseClass<P> {
  readonly class: string;
  readonly title: string;
  /** Verifies a repair with every source that Medic has access to: the service's API, its ports and its hosts. */
  isGone(state: P, target: Target): CheckVerdict;
}

/** A verdict with a one-line reason. */
export interface CheckVerdict {
  readonly verdict: Verdict;
  readonly reason: string;
}
