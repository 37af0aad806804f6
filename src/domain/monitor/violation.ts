import type { Evidence } from '../diagnosis/evidence.js';
import { readWorkload, type Workload } from '../dispatch/alert-labels.js';
import { CLUSTER, type Instant, type Target } from '../ids.js';
import { shortHash } from '../text/short-hash.js';

/** Urgency of a violation. `info` never opens a ticket. */
export type Severity = 'critical' | 'high' | 'medium' | 'info';

/**
 * A condition that is not a failure yet. A `latent` risk means that the next failure would lose data or would not be
 * repaired. A `deadline` risk turns into a failure if nothing is done in time, like a certificate that is about to
 * expire.
 */
export type Risk = 'latent' | 'deadline';

const SEVERITIES: readonly Severity[] = ['critical', 'high', 'medium', 'info'];

export const isMoreSevere = (a: Severity, b: Severity): boolean => SEVERITIES.indexOf(a) < SEVERITIES.indexOf(b);

export const isUrgent = (severity: Severity): boolean => isMoreSevere(severity, 'medium');

export const sortBySeverity = <T extends { readonly severity: Severity }>(violations: readonly T[]): T[] =>
  [...violations].sort((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));

export const isClusterWide = (target: Target | null): boolean => target === null || target === CLUSTER;

export const ALERT_PREFIX = 'alert:';

/** Checks whether a violation comes from an external alert, and not from one of Medic's health checks. */
export const isAlert = ({ invariant }: Violation): boolean => invariant.startsWith(ALERT_PREFIX);

/** Ends the fingerprint of a check that did not fail, and only tells the rules where to start on a person's question. */
export const ASSUMED_SUFFIX = ':(asked)';

export const isAssumed = ({ fingerprint }: Violation): boolean => fingerprint.endsWith(ASSUMED_SUFFIX);

/** Returns the Kubernetes namespace or object that an alert or a question is about. */
export const findNamedWorkload = ({ workload, alert }: Violation): Workload | null =>
  workload ?? readWorkload(alert?.labels ?? {});

export const findWorst = (violations: readonly Violation[]): Violation | undefined => sortBySeverity(violations)[0];

/** Checks whether the diagnosis rules would investigate a violation before all of `others`. */
export const takesPriority = ({ priority }: Violation, others: readonly Violation[]): boolean =>
  priority !== undefined && others.every((other) => other.priority === undefined || priority < other.priority);

export interface CheckResult {
  readonly invariant: string;
  /** An unknown result does not clear existing violations, and opens a ticket only if it stays unknown. */
  readonly known: boolean;
  readonly broken: readonly CheckFailure[];
  /** Targets that could not be evaluated although others could. The check is unknown for them. */
  readonly unjudged?: readonly Target[];
  /** Targets on which the check's condition is true, but has not yet lasted long enough to count as a failure. */
  readonly pending?: readonly Target[];
  /** Set while nodes are being replaced. A failure that ends meanwhile is not cleared, as the new node may fail too. */
  readonly isSettling?: true;
  /** Targets for which the check is waiting for its first data. */
  readonly waiting?: readonly Target[];
  /** For a cluster-wide check that passed on data that may be cached, the time at which that data was read. */
  readonly passedAt?: Instant;
  /** Set if the check is unknown only because a response was late while this machine was overloaded. */
  readonly late?: true;
  /** Set if the check is unknown only because Medic has no access to a source. This is not a failure. */
  readonly unavailable?: true;
  /** Set if the check is unknown for an expected reason, such as too few samples or a node reported as down. */
  readonly explained?: true;
  /** A check that never had a result cannot have opened the ticket, so it does not block a recovery. */
  readonly neverKnown?: true;
  /** Results with the same timestamp share a cached response and count as one sample. Omitted for fresh data. */
  readonly asOf?: Instant;
}

/** Checks whether every target was evaluated. Only then does an empty `broken` mean that the health check passes. */
export const isFullyEvaluated = ({ known, unjudged = [] }: CheckResult): boolean => known && unjudged.length === 0;

/** Checks whether a result lets Medic conclude that an incident is over. */
export const allowsRecovery = (check: CheckResult): boolean =>
  check.neverKnown === true || (isFullyEvaluated(check) && check.broken.length === 0);

export interface CheckFailure {
  readonly target: Target | null;
  readonly severity: Severity;
  /** One-line description for the user, including the measured values. */
  readonly message: string;
  readonly advice?: string;
  /** Set if the team wrote the advice. Unlike built-in advice, it is shown beside a plan. */
  readonly isOwnAdvice?: true;
  /** The name or URL of the check's runbook. */
  readonly runbook?: string;
  /** A risk gets its own ticket, so that accepting it and closing the ticket suppresses no other violations. */
  readonly risk?: Risk;
  /** Set if the check gets a ticket of its own, for all its targets. Cluster-wide YAML checks may be unrelated, so they do. */
  readonly separate?: true;
  /** For a YAML check, a hash of what it measures. Two checks with the same hash differ only in their thresholds. */
  readonly measure?: string;
  /** Other nodes that are affected by the same event. Their violations are added to the same ticket as this failure. */
  readonly involves?: readonly Target[];
  /** The checks that fail, on any target, as a result of this particular failure. */
  readonly explains?: readonly string[];
  /** Set if the target was dead or did not do its job. The monitor sets it for a node's own checks. */
  readonly isDown?: true;
}

/** Nothing takes the place of a `permanent` node, such as a store, when it is removed. */
export type NodeKind = 'permanent' | 'replaceable';

/** What an alert says about its own rule. All of it is untrusted text. */
export interface AlertOrigin {
  /** What the alert's `generatorURL` points to. Omitted if it has none. */
  readonly source?: 'prometheus' | 'grafana' | 'other';
  /** The PromQL in that URL. The URL itself is not kept, so that nothing can fetch it. */
  readonly expression?: string;
  /** The runbook's URL or name. */
  readonly runbook?: string;
}

export interface AlertFacts extends AlertOrigin {
  readonly labels: Readonly<Record<string, string>>;
}

/** A health check that kept failing throughout its grace period, or failed again soon after it had recovered. */
export interface Violation extends CheckFailure {
  readonly invariant: string;
  /** Stable identifier for the combination of service, health check and target. */
  readonly fingerprint: string;
  /** Time of the first failing sample. */
  readonly since: Instant;
  /** Index of the first diagnosis rule that covers the violation, if any. Lower values are investigated first. */
  readonly priority?: number;
  /** Fingerprint of the failure that explains this violation. Both belong on one ticket. */
  readonly causedBy?: string;
  /** Time at which the values in `message` were last updated. Omitted if they are the ones first reported. */
  readonly measuredAt?: Instant;
  /** Set if the violation is for a check that has been unknown for too long, rather than one that failed. */
  readonly unknown?: true;
  /** Set on a cleared alert that Medic dropped because of its age, without having seen it end. */
  readonly expired?: true;
  /** The latest start of an alert that has begun anew, although Medic did not see it end. */
  readonly firedAgainAt?: Instant;
  /** Set only by version 0.4, on an alert that kept ending and firing again. */
  readonly isFlapping?: true;
  /** Set if the target was one of the service's nodes when the violation was reported. */
  readonly node?: NodeKind;
  /** The host of that node, if it has one. */
  readonly host?: string;
  /** Set with `isDown` if the host answered, and said that the process was not running. */
  readonly isStopped?: true;
  /** Set on a cleared violation whose node no longer exists. */
  readonly isGone?: true;
  /** An external alert's whole text, for the model. */
  readonly details?: string;
  /** If several alerts share the fingerprint, this describes the first. */
  readonly alert?: AlertFacts;
  /** What a person's question names in Kubernetes. An alert has that in its labels. */
  readonly workload?: Workload;
  /** Details that do not fit in a one-line message. The ticket stores them as evidence and assigns the ID. */
  readonly kept?: Omit<Evidence, 'id'>;
}

/** A violation that is already in the list is replaced only if its severity has increased. */
export function mergeViolations(known: readonly Violation[], added: readonly Violation[]): Violation[] {
  const merged = new Map(known.map((violation) => [violation.fingerprint, violation]));
  for (const violation of added) {
    const before = merged.get(violation.fingerprint);
    if (!before || isMoreSevere(violation.severity, before.severity)) merged.set(violation.fingerprint, violation);
  }
  return [...merged.values()];
}

/** Violations that are only in `updated` are not added. */
export const refreshViolations = (known: readonly Violation[], updated: readonly Violation[]): Violation[] =>
  known.map((violation) => updated.find((one) => one.fingerprint === violation.fingerprint) ?? violation);

/** A fresh observation has the current values, but does not know when a failure began. */
export const keepStarts = (fresh: readonly Violation[], known: readonly Violation[]): Violation[] =>
  fresh.map((one) => ({ ...one, since: known.find((old) => old.fingerprint === one.fingerprint)?.since ?? one.since }));

/** Builds the stable key that the dispatcher (the workflow that opens tickets) uses to deduplicate violations. */
export const fingerprint = (subject: string, checkName: string, target: Target | null): string =>
  `${subject}:${checkName}:${target ?? '-'}`;

/** A symptom's name in a diagnosis. It is short, because the outage lasts while a model writes it. */
export const toSymptomId = ({ fingerprint }: Pick<Violation, 'fingerprint'>): string =>
  `s${shortHash(fingerprint).slice(0, 6)}`;

/** Formats a violation as its health check and target, for example `store-up tikv-0`. */
export const formatViolationName = ({ invariant, target }: Pick<Violation, 'invariant' | 'target'>): string =>
  target === null ? invariant : `${invariant} ${target}`;

/** Always carries the monitor's complete current state, so a lost or duplicated report does no lasting harm. */
export interface Report {
  readonly subject: string;
  /** Increases with each report from one monitoring activity (`watch`). A new activity restarts the sequence. */
  readonly seq: number;
  readonly watch: string;
  readonly at: Instant;
  /** When Temporal assigned the activity. The one assigned later wins, regardless of the workers' clocks. */
  readonly givenOutMs?: number;
  /** All violations that are past their grace period. */
  readonly active: readonly Violation[];
  /** Fingerprints of violations that are within their grace period, or are recovering but not yet cleared. */
  readonly suspect: readonly string[];
  /**
   * Health checks that have had a known result for enough consecutive samples to confirm a recovery. A violation of one
   * of these checks is cleared if it is in neither `active` nor `suspect`.
   */
  readonly judged: readonly string[];
  /** Number of checks that had a result for every target in this one sample. */
  readonly evaluated?: number;
  /** The nodes that exist. Omitted from a report that only repeats the last one. */
  readonly nodes?: readonly Target[];
  /** Fingerprints of ended violations. Set only in reports about external alerts, which clear nothing else. */
  readonly cleared?: readonly string[];
  /** The alerts in `cleared` that were dropped because of their age, and were not seen to end. */
  readonly expired?: readonly string[];
}

/** Leaves out the long texts, which a query does not need and a workflow's history would store again. */
export const withoutDetails = ({ details: _details, kept: _kept, ...violation }: Violation): Violation => violation;
