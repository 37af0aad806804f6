import type { Instant, Target } from '../domain/ids.js';
import type { Gauge } from '../domain/monitor/health.js';
import type { Risk, Severity } from '../domain/monitor/violation.js';

export { CLUSTER } from '../domain/ids.js';

/** `pending` means that the condition is true, but has not yet lasted for the check's `for` duration. */
export const VERDICTS = ['passing', 'pending', 'failing', 'unknown'] as const;

export interface CheckOnTarget {
  readonly id: string;
  readonly target: Target;
}

/** The results of a service's YAML checks in one sample. The cluster state stores them under the key `checks`. */
export interface ChecksState {
  /** The role of each node that was checked, by node name. */
  readonly nodes: Readonly<Record<Target, string>>;
  readonly results: readonly RecordedCheck[];
  /** The failure modes that have a `symptom`. They open no ticket, and have results only in a ticket's samples. */
  readonly modes?: readonly RecordedCheck[];
  /** The values that the checks compared, those of failing checks first. */
  readonly gauges?: readonly Gauge[];
  /** The user's overrides for health checks that are written in code rather than YAML. */
  readonly tuned?: readonly RecordedTuning[];
  /** The configuration errors that caused checks or sources to be skipped. */
  readonly mistakes?: readonly string[];
  readonly reach?: Reach;
}

/** The team's sources and the file systems that the checks read, and what they leave out. */
export interface Reach {
  readonly sources: readonly string[];
  readonly fileSystems: readonly string[];
  readonly gaps: readonly ReachGap[];
}

export interface ReachGap {
  readonly name: string;
  readonly reason: string;
  /** Set for a source that Medic tries to read, and learns nothing from. */
  readonly isUnread?: true;
}

/** Lists only the targets that did not pass, so the check passed on every other node that it applies to. */
export interface RecordedCheck {
  readonly id: string;
  readonly severity: Severity;
  readonly scope?: 'cluster';
  /** The node roles that the check applies to. If omitted, it applies to every node. */
  readonly roles?: readonly string[];
  /** The check's title, with its placeholders not yet filled in. */
  readonly title?: string;
  readonly hasRepair?: true;
  /** The playbook that the check names or contains. */
  readonly repair?: string;
  readonly symptom?: readonly string[];
  /** For a failure mode with a `symptom`, the only targets on which it was evaluated. */
  readonly targets?: readonly Target[];
  /** Set for such a mode if its sources could not be read again in time, so that it may apply although it passed. */
  readonly isOutdated?: true;
  readonly risk?: Risk;
  /** The IDs of other checks that also fail as a consequence of the problem that this check detects. */
  readonly explains?: readonly string[];
  /** The IDs of checks whose repairs must not run while this check fails. */
  readonly blocks?: readonly string[];
  readonly oneTicket?: true;
  /** While the check fails, a hash of the values that it compares with thresholds. */
  readonly measure?: string;
  /** For a cluster-wide check that passed and has an `explains` list, the time at which its data was read. */
  readonly passedAt?: Instant;
  /** Targets that fail a check for a risk and were never seen to pass it. They open no ticket. */
  readonly preexisting?: readonly RecordedFailure[];
  readonly failing?: readonly RecordedFailure[];
  /** Targets on which the check's condition has been true for less than the `for` duration. */
  readonly pending?: readonly RecordedFailure[];
  readonly unknown?: readonly RecordedUnknown[];
  /** A target on which the check was failing when its data went missing is listed in `unknown` instead. */
  readonly uncovered?: RecordedGap;
}

/** The targets for which a built-in check has no data. The missing data neither opens a ticket nor keeps one open. */
export interface RecordedGap {
  /** The targets that have no data. If omitted, none of the check's targets has data. */
  readonly targets?: readonly Target[];
  /** Why the first target has no data. It is omitted if Medic is only waiting for samples, or if the nodes are down. */
  readonly reason?: string;
  /** Replaces `reason` for a check that every service has. Many do not apply, so `medic status` leaves them out. */
  readonly basicReason?: string;
}

export const isUncovered = ({ uncovered }: RecordedCheck, target: Target): boolean =>
  uncovered !== undefined && (uncovered.targets?.includes(target) ?? true);

export interface RecordedFailure {
  readonly target: Target;
  /** The check's title. For a built-in check, it is followed by the values of the `show` expressions. */
  readonly message: string;
  /** The title alone, if `message` has more. */
  readonly title?: string;
  /** The values that made the check fail, plus the check's condition if it is short enough to quote. */
  readonly reason?: string;
  readonly advice?: string;
  /** Set if the team wrote the advice. */
  readonly isOwnAdvice?: true;
  readonly runbook?: string;
  /** What the failure means for clients. */
  readonly impact?: string;
  /** The known values of the check's `evidence`, redacted. */
  readonly evidence?: Readonly<Record<string, string>>;
  /** Set if the condition has been true ever since Medic started, so it may have been true for much longer. */
  readonly sinceStart?: true;
}

export interface RecordedUnknown {
  readonly target: Target;
  readonly reason: string;
  /**
   * The reason that the verdict is unknown:
   * - `waiting`: a read is in progress, or a time window has too few samples.
   * - `explained`: a check written in code rather than YAML already fails on the node that the data comes from.
   * - `missing`: any other reason.
   */
  readonly kind: 'waiting' | 'explained' | 'missing';
  /** The name of the source that could not be read, if that is why the verdict is unknown. */
  readonly source?: string;
  /** Set if the check has never had a result for this node or cluster. */
  readonly neverKnown?: true;
}

export interface RecordedTuning {
  readonly id: string;
  readonly enabled?: boolean;
  readonly severity?: Severity;
  /** Targets that have been failing for less than the `for` duration. */
  readonly pending?: readonly (Target | null)[];
  /** Set if the check has been failing ever since Medic started. */
  readonly sinceStart?: true;
}

export const getChecksState = (state: unknown): ChecksState | undefined =>
  (state as { readonly checks?: ChecksState } | null | undefined)?.checks;

/** Returns the evidence of the first check or failure mode that is selected and whose condition is true on the target. */
export function findEvidence(state: unknown, target: Target, isSelected: (check: RecordedCheck) => boolean) {
  const { results = [], modes = [] } = getChecksState(state) ?? {};
  return [...modes, ...results]
    .filter(isSelected)
    .flatMap(({ failing = [], pending = [] }) => [...failing, ...pending])
    .find((failure) => failure.target === target && failure.evidence)?.evidence;
}

/**
 * Returns the verdict of each YAML check that applies to a node. The list is empty if the state has no such checks. A
 * check whose condition is true, but has not yet lasted for its `for` duration, is unknown.
 */
export function getCheckOutcomes(state: unknown, node: Target) {
  const { results = [], nodes = {} } = getChecksState(state) ?? {};
  const role = nodes[node];
  if (role === undefined) return [];
  const has = (...lists: (readonly { readonly target: Target }[] | undefined)[]) =>
    lists.some((list) => list?.some(({ target }) => target === node));
  return results
    .filter((check) => check.scope !== 'cluster' && (check.roles?.includes(role) ?? true) && !isUncovered(check, node))
    .map(({ id, severity, failing, preexisting, pending, unknown }) => {
      const verdict = has(failing, preexisting) ? 'failing' : has(pending, unknown) ? 'unknown' : 'passing';
      return { id, severity, verdict } as const;
    });
}
