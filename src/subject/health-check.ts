import type { Target } from '../domain/ids.js';
import type { Verdict } from '../domain/monitor/reading.js';
import type { CheckResult } from '../domain/monitor/violation.js';

export interface HealthCheck<P> {
  readonly name: string;
  readonly title: string;
  /** The exact condition, for the generated reference, if the title does not tell it. */
  readonly failsWhen?: string;
  /**
   * What happens when this check fails. With `files`, Medic opens a ticket. With `evidence`, the failure is only
   * displayed and used in diagnosis. Keep a new check on `evidence` until it has been shown to raise no false alarms on
   * a healthy test cluster under load.
   */
  readonly use: 'files' | 'evidence';
  /**
   * Set if only a configuration change can make this check fail. Medic then never blames a failure of this check on an
   * unrelated repair.
   */
  readonly configOnly?: true;
  /** Set if the check reads a score that trails its cause, so that it can begin to fail after a successful repair. */
  readonly lags?: true;
  /** Set if blocked traffic between nodes makes this check fail. A plan to unblock the node then outlasts its failure. */
  readonly needsNetwork?: true;
  /**
   * Set if Medic can work without this check. If its data source has never worked, Medic lists the source as
   * unavailable and opens no ticket. A check without this flag is a core check, which opens a ticket whenever it stays
   * unknown.
   */
  readonly optional?: true;
  /** Why the check's source is unavailable, if that is never for lack of access. */
  readonly unavailableReason?: string;
  /**
   * Set if a violation of this check explains why other checks are unknown, so that those checks do not open a second
   * ticket. Critical violations are always treated this way.
   */
  readonly explainsUnknown?: true;
  /**
   * The names of other checks that fail as a result of this one. While this check fails on a node, violations of those
   * checks on the same node or on the whole cluster join this check's ticket. While this check fails for the whole
   * cluster, all violations of those checks join its ticket.
   */
  readonly explains?: readonly string[];
  /** Set if this check tests what clients get. No repair is verified while it fails, even if another ticket has the failure. */
  readonly provesService?: true;
  /** Set if the severity comes from a YAML file. Medic then does not raise it during an outage. */
  readonly hasOwnSeverity?: true;
  check(state: P): CheckResult;
  /**
   * Returns whether this health check's failure on a target is definite, meaning that slowness cannot explain it. A
   * refused connection is definite, and a timeout is not. The monitor confirms a definite failure at once.
   */
  isDefinite?(state: P, target: Target): boolean;
}

/** A verdict with a one-line reason. */
export interface CheckVerdict {
  readonly verdict: Verdict;
  readonly reason: string;
}

/** Whether a cause is gone after a repair. */
export interface CauseVerdict extends CheckVerdict {
  /** Set if the correction is in place, but cannot reach the node without a further step. */
  readonly needsFurtherStep?: true;
}

/**
 * Uses a health check as the proof that a cause is gone.
 *
 * @param isCovered - False if the check does not look at the target, so that its silence proves nothing.
 */
export function verifyCheck<P>(check: HealthCheck<P>, state: P, target: Target, isCovered: boolean): CheckVerdict {
  const { known, broken, unjudged = [] } = check.check(state);
  const failure = broken.find((one) => (one.target ?? 'cluster') === target);
  if (failure) return { verdict: 'no', reason: failure.message };
  return known && isCovered && !unjudged.includes(target)
    ? { verdict: 'yes', reason: `${target}: ${check.title}` }
    : { verdict: 'unknown', reason: `${target}: it is not known whether ${check.title}` };
}
