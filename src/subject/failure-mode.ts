import type { Cause } from '../domain/diagnosis/cause.js';
import type { Call } from '../domain/diagnosis/query.js';
import type { Target } from '../domain/ids.js';
import type { Violation } from '../domain/monitor/violation.js';
import type { NamedAction } from './action.js';
import type { Assessment, CandidateCause, Facts } from './candidate.js';
import type { CauseVerdict, HealthCheck } from './health-check.js';
import type { Members } from './members.js';

/** One way in which a service fails: its symptom, evidence, cause, repair and proof. All its functions are pure. */
export interface FailureMode<P> {
  /** The name of the cause, such as `process-dead`. Tickets, playbooks and policies refer to it. */
  readonly id: string;
  readonly title: string;
  /** What a person can do about this cause if Medic does not repair it. */
  readonly advice?: string;
  /** A health check that this mode brings with it. Its failure is a symptom with the same name as the check. */
  readonly check?: HealthCheck<P>;
  /** Set if the mode is defined in YAML, so that the `checks` API can explain it. */
  readonly isCheck?: true;
  /** The other symptoms that this mode can be behind. With `any`, it is considered last on every ticket. */
  readonly explains?: readonly string[] | 'any';
  /**
   * Returns the hypotheses to test, with their queries and repair, or none if the mode cannot apply. Without it, only
   * a model can name this cause.
   *
   * @param explain - Given only to a mode that explains `any` symptom.
   */
  diagnose?(inquiry: Inquiry<P>, explain?: Explain<P>): ModeCandidate<P> | readonly ModeCandidate<P>[];
  /** The actions that the repair uses. Declaring an action is what offers it to the model. */
  readonly actions?: readonly NamedAction<P>[];
  /** The name of a playbook that repairs this cause, whether or not its `cures` lists it. */
  readonly playbook?: string;
  /** Checks whether the cause is gone after a repair, using every source that Medic has access to. */
  isGone(state: P, target: Target): CauseVerdict;
  /**
   * Set if this cause can make another, healthy component look overloaded. A query must rule it out before a healthy
   * component is restarted, moved or scaled up.
   */
  readonly isUpstream?: true;
  /** Set if `isGone` observes the cause directly, so that verification need not watch for the full window. */
  readonly isClearCut?: true;
  /** Metrics and alerts that are evidence of this cause. They are used if such a monitoring system is connected. */
  readonly signals?: readonly MetricSignal[];
}

/** The symptom whose hypotheses rule out the `isUpstream` causes, for a repair that a YAML check brings with it. */
export const UPSTREAM_SYMPTOM = 'upstream-fault';

/** A hypothesis whose cause defaults to the failure mode on the inquiry's target. */
export type ModeCandidate<P> = Omit<CandidateCause<P>, 'cause'> & { readonly cause?: Cause };

/** A pattern of failing checks that starts a diagnosis. A ticket follows the first symptom that matches. */
export interface Symptom<P> {
  readonly name: string;
  /** Returns the node or component to investigate, or `null` if the violations do not show this symptom. */
  matches(violations: readonly Violation[]): Target | null;
  /**
   * Lists other symptoms, or other targets, whose failure modes are considered before this symptom's own. A name that
   * no `Symptom` has is allowed: it simply selects the modes that explain it. A lead is followed only once.
   */
  leadsTo?(inquiry: Inquiry<P>): readonly Lead[];
  /** The symptoms that `leadsTo` can return, so that `medic check modes` can list them without a cluster state. */
  readonly canLeadTo?: readonly string[];
  /** Lists hypotheses that belong to no failure mode, such as that the problem was only brief. */
  alternatives?(inquiry: Inquiry<P>): readonly CandidateCause<P>[];
}

export interface Lead {
  readonly symptom: string;
  readonly target: Target;
}

/** Lists the hypotheses for another symptom of the same ticket. */
export type Explain<P> = (lead: Lead) => readonly CandidateCause<P>[];

export interface Inquiry<P> extends Lead {
  readonly service: DiagnosedService<P>;
  /** It selects hypotheses and fills in their queries. A hypothesis is assessed on the `Facts` that it is given later. */
  readonly state: P;
  readonly violations: readonly Violation[];
  /** The hypotheses that were listed before this mode was asked. */
  readonly rivals: readonly CandidateCause<P>[];
}

export type TicketFacts<P> = Pick<Inquiry<P>, 'service' | 'state' | 'violations'>;

/** The part of a service's definition that a diagnosis can use. */
export interface DiagnosedService<P> extends Members<P> {
  readonly name: string;
  readonly checks: readonly HealthCheck<P>[];
  /** In order of priority. */
  readonly symptoms: readonly Symptom<P>[];
  readonly modes: readonly FailureMode<P>[];
  readonly contributions: readonly HypothesisRefinements<P>[];
}

/** How a contribution can affect the hypotheses of other contributions' modes. */
export interface HypothesisRefinements<P> {
  /** Returns hypotheses to take the place of those for the matched symptom, or `null` to leave them. */
  overrule?(inquiry: Inquiry<P>, explain: Explain<P>): readonly CandidateCause<P>[] | null;
  /** Returns a hypothesis with this contribution's evidence weighed in, which can overturn the hypothesis's own. */
  refineCandidate?(candidate: CandidateCause<P>, ticket: TicketFacts<P>): CandidateCause<P>;
  /** Names what to compare with its healthy state, if the first known target is not a node on a host. */
  chooseCompared?(
    service: Pick<Members<P>, 'describeNodes'>,
    state: P,
    targets: readonly (Target | null)[],
  ): Target | undefined;
  /** Offers weaker evidence for a hypothesis, which is used only if its own evidence leaves it open. */
  findFallback?(candidate: CandidateCause<P>, ticket: TicketFacts<P>): Fallback<P> | null;
}

export interface Fallback<P> {
  readonly queries: readonly Call[];
  assess(open: Assessment, facts: Facts<P>): Assessment;
}

/**
 * A PromQL query and a list of alerts that are evidence of a cause. The signal is present if the query exceeds its
 * threshold or one of the alerts fires.
 */
export interface MetricSignal {
  /**
   * A PromQL expression. `{{host}}` is replaced with the address of the target's host, escaped for a regular
   * expression.
   */
  readonly query?: string;
  /** The signal is present if any value exceeds this threshold. */
  readonly above?: number;
  /** Label printed before the value, such as `ms that a write takes:`. */
  readonly label: string;
  /** Set if a value at or below the threshold refutes the cause. */
  readonly refutes?: true;
  /** Names of alerts that indicate the cause when their `instance` label is on the target's host. */
  readonly alerts?: readonly string[];
}
