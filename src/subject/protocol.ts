import type { ApprovalFact, Inverse, StepDraft } from '../domain/approval/proposal.js';
import type { Cause } from '../domain/diagnosis/cause.js';
import type { Evidence } from '../domain/diagnosis/evidence.js';
import type { Expectation, ExpectationKind } from '../domain/diagnosis/expectation.js';
import type { HypothesisStatus } from '../domain/diagnosis/hypothesis.js';
import type { NonDefaultSetting } from '../domain/diagnosis/memory.js';
import type { Conclusion } from '../domain/diagnosis/next-step.js';
import type { Call, HttpCall } from '../domain/diagnosis/query.js';
import type { EvidenceId, Target } from '../domain/ids.js';
import type { Verdict } from '../domain/monitor/reading.js';
import type { CheckResult, Violation } from '../domain/monitor/violation.js';
import type { Capacity, CommandClassifier, HttpClassifier } from '../policy/classifier.js';
import type { QuorumState } from '../policy/quorum-state.js';

/**
 * A system that Medic manages. This interface holds everything that Medic needs to know about it, so a new subject
 * needs no changes outside its own folders.
 *
 * `P` is the type of its cluster state. All members are pure. Side effects belong in `SubjectObserver`.
 */
export interface Subject<P> {
  readonly name: string;
  readonly invariants: readonly HealthCheck<P>[];
  /** The complete list of cause classes, excluding `other`. */
  readonly causes: readonly CauseClass<P>[];
  /**
   * Cause classes whose symptoms resemble a lack of capacity elsewhere. A query must refute each of them before a
   * healthy component is restarted, moved or scaled up. If omitted, there are none.
   */
  readonly upstream?: readonly string[];
  readonly actions: readonly Action<P>[];
  readonly commandClassifiers: readonly CommandClassifier[];
  readonly httpClassifiers: readonly HttpClassifier[];
  readonly rules: readonly DiagnosisRule<P>[];
  /** Version that changes whenever the rules do. A turn evaluated with the same version gives the same result. */
  readonly rulesVersion: string;
  /** Returns the groups and members for the quorum check. Requires a cluster state of tier `placement`. */
  quorum(state: P): QuorumState;
  /**
   * Returns the approval facts that identify a target: its name, ID, address and process start time. A different
   * process under the same name is a different target. Facts that change by themselves in a healthy system do not
   * belong here.
   */
  identity(state: P, target: Target): readonly ApprovalFact[];
  /**
   * Returns the queries that an on-call engineer would run first for these violations, most informative first. At most
   * eight are run. They run before the first reasoner call, so no model turn is spent requesting them. If omitted,
   * there are none.
   */
  firstLooks?(violations: readonly Violation[], state: P): readonly Call[];
  /** Lists conditions in the cluster state that look wrong but are expected. If omitted, there are none. */
  expectations?(state: P): readonly Expectation[];
  /**
   * Returns a target's playbook parameters, such as its `host`, `unit` and `address`. Unknown values are left out. If
   * omitted, only the target's name is available.
   */
  parametersOf?(state: P, target: Target): Readonly<Record<string, string>>;
  /**
   * The installation's playbooks. Their steps are listed among the actions as `NAME/1`, `NAME/2` and so on. If omitted,
   * there are none.
   */
  readonly playbooks?: readonly Playbook[];
  /**
   * Summarises in one line how clients are being served compared with normal. `null` or omitted if there is no such
   * data.
   */
  clients?(state: P): string | null;
  /**
   * Lists the checks that a user may mean when asking about a member that passes all checks. The rules then investigate
   * as if that check had failed. The first is used if no keyword matches. If omitted, there are none.
   */
  doubts?(state: P, target: Target): readonly CheckAlias[];
  /**
   * Signals in monitoring systems that indicate the subject's causes. They are used only if such a system is connected.
   * If omitted, there are none.
   */
  readonly signs?: readonly MetricSignal[];
  /** Names of external tools that can be queried like the service's own APIs. If omitted, there are none. */
  readonly tools?: readonly string[];
  /** Queries that reveal the service's non-default settings. Omitted if the service does not report them. */
  readonly shippedSettings?: DefaultSettingsCheck;
  /** Lists the sources that gave no data in this sample, the most important first. */
  missingSources?(state: P): readonly MissingSource[];
  /** Summarises the cluster state in at most 12 lines, for the reasoner input, the timeline and the CLI. */
  summary(state: P): readonly string[];
  /**
   * Summarises a response in one line for the reasoner input, the timeline and the CLI, for example `tikv-2 exited 137,
   * died`. Called only for successful responses (exit 0 or HTTP 2xx). If `null` or omitted, the response's first line
   * is used.
   */
  describeAnswer?(call: Call, body: string): string | null;
  /**
   * Redacts customer data from a response before it is shown or stored. Omitted if responses contain no customer data.
   */
  maskAnswer?(call: Call, body: string): string;
  /**
   * Extracts the important lines of a long response, most informative first. About 1 KiB is shown. Called under the
   * same conditions as `describeAnswer`. If `null` or omitted, the first and last lines are used.
   */
  condenseAnswer?(call: Call, body: string): string | null;
  /**
   * Lists host commands that report process status, as shown to a model, such as `labctl inspect NODE`. Called again
   * for each reasoner call. If omitted, there are none.
   */
  hostLooks?(): readonly string[];
  /** Background that a model needs about this kind of system, in addition to the agent's runbook. */
  readonly promptContext: string;
}

/** A source of data that could not be read. */
export interface MissingSource {
  /** For example `the status port of tikv-2`. */
  readonly name: string;
  readonly reason: string;
  /** Medic has no access to the source, as opposed to a source that failed. */
  readonly unavailable: boolean;
}

/** A health check and the keywords that users refer to it by. */
export interface CheckAlias {
  /** Name of a health check. */
  readonly invariant: string;
  /** Lower-case keywords. If omitted, no keyword is needed. */
  readonly words?: readonly string[];
}

/** A PromQL query or alert that indicates a cause. Either is sufficient. */
export interface MetricSignal {
  /** The cause class. */
  readonly cause: string;
  /**
   * A PromQL expression. `{{host}}` is replaced with the address of the target's host, escaped for a regular
   * expression.
   */
  readonly query?: string;
  /** The signal is present if any value exceeds this threshold. */
  readonly above?: number;
  /** Label printed before the value, such as `ms that a write takes:`. */
  readonly says: string;
  /** Set if a value at or below the threshold refutes the cause. */
  readonly refutes?: true;
  /** Names of alerts that indicate the cause when their `instance` is on that host. */
  readonly alerts?: readonly string[];
}

/** Read-only queries for a service's settings, and a function that finds non-default values in the responses. */
export interface DefaultSettingsCheck {
  readonly asks: readonly HttpCall[];
  /**
   * Lists the settings that differ from their defaults.
   *
   * @param answers - Parsed JSON responses, in the order of `asks`.
   */
  compare(answers: readonly unknown[]): readonly Omit<NonDefaultSetting, 'history'>[];
}

/**
 * Level of detail of an observation. `vitals` has the cheap facts collected in every sample. `placement` adds data
 * placement and readings from hosts that are not polled continuously, and is used only for tickets.
 */
export type ObservationTier = 'vitals' | 'placement';

/** The observer, which is the part of a subject that has side effects. */
export interface SubjectObserver<P> {
  /**
   * Reads the cluster state. Never throws if the cluster is not responding, because missing readings are part of the
   * state.
   *
   * @param proving - Set if the sample verifies that this cause is gone. Hosts that are irrelevant to it can be
   *   skipped.
   */
  observe(tier: ObservationTier, signal?: AbortSignal, proving?: Cause): Promise<P>;
  /** Sends an HTTP call that is read-only or that policy has allowed. The endpoint comes from the inventory. */
  http(call: Extract<Call, { kind: 'http' }>, signal?: AbortSignal): Promise<HttpResult>;
  close(): Promise<void>;
}

/**
 * The result of an HTTP call. If there was no response, `status` is `null` and `failure` gives the reason, such as
 * `connect ECONNREFUSED` or `no answer within 900 ms`.
 */
export interface HttpResult {
  readonly status: number | null;
  readonly body: string;
  readonly failure?: string;
  /** Set if the request was certainly not delivered, because every connection was refused. */
  readonly sent?: false;
  /** The member that responded. */
  readonly node: string | null;
}

export interface HealthCheck<P> {
  readonly name: string;
  readonly title: string;
  /**
   * With `files`, a violation opens a ticket. With `evidence`, it is only shown and passed to the reasoner. Use
   * `evidence` until the check has raised no false alarms on a healthy lab under load.
   */
  readonly use: 'files' | 'evidence';
  /** Set if only a configuration change can fail this check, so an unrelated repair is never blamed. */
  readonly ordered?: true;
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

export interface Action<P> {
  readonly name: string;
  /** Describes the action, for example `start the store tikv-2`. */
  describe(target: Target): string;
  /** The cause classes that the action repairs. */
  readonly cures: readonly string[];
  /** Returns `yes` if the action may run. Checked during the policy decision and again just before running. */
  precondition(state: P, target: Target): CheckVerdict;
  /**
   * Returns a reason to require approval this time even if policy pre-approves the action, or `null` if there is none.
   * If omitted, pre-approval always applies.
   *
   * @param runs - Number of times Medic recently ran the action on this target.
   */
  askFirst?(state: P, target: Target, runs: number): string | null;
  /**
   * Builds the call. The cluster state only supplies values for it, such as IDs and previous settings. The precondition
   * decides whether it may run.
   */
  call(target: Target, state: P): Call;
  inverse(state: P, target: Target): Inverse;
  /** Checks whether the action has taken effect. Used to determine the outcome of an interrupted action. */
  isDone(state: P, target: Target): CheckVerdict;
  readonly timeoutMs: number;
  /** Set if the action adds, moves or restarts capacity. */
  readonly capacity?: Capacity;
  /** Set if the action is a playbook step. */
  readonly ofPlaybook?: PlaybookStep<P>;
}

/** The extra properties that a playbook step has compared with other actions. */
export interface PlaybookStep<P> {
  /** Hash of everything that the playbook runs. Policy approves exactly that content. */
  readonly sha256: string;
  /** True if the effect is not visible in the cluster state, so the command's exit status decides the outcome. */
  readonly endTells: boolean;
  /** True if the step is a read-only check rather than an action. */
  readonly isCheck: boolean;
  /** Builds a dry-run call that shows what the step would change. */
  preview?(target: Target, state: P): Call;
}

/** A repair plan for certain causes, defined in a file of the installation. */
export interface Playbook extends Omit<RepairPlan, 'steps'> {
  readonly name: string;
  /** The cause classes that the playbook repairs. */
  readonly cures: readonly string[];
  readonly steps: number;
  readonly sha256: string;
  /**
   * True for a built-in playbook, which is used if the catalogue has no repair. A user's own playbook takes precedence.
   */
  readonly isShipped: boolean;
}

/**
 * A rule by which the rules reasoner recognises one kind of problem. Rules are data and pure functions, and the engine
 * is generic.
 */
export interface DiagnosisRule<P> {
  readonly name: string;
  /** Returns the target that the rule would explain, or `null` if the rule does not apply to these violations. */
  matches(violations: readonly Violation[]): Target | null;
  /**
   * Lists all candidate causes, most likely first. Each can be refuted by its queries. The cluster state only supplies
   * names and IDs for the queries, and must not be used to assess the causes.
   */
  suspects(target: Target, state: P): readonly CandidateCause<P>[];
}

export interface CandidateCause<P> {
  readonly cause: Cause;
  readonly claim: string;
  /** Queries that could support or refute the cause. A query shared by several causes runs once. */
  readonly looks: readonly Call[];
  assess(facts: Facts<P>): Assessment;
  /** The repair to apply if this cause is confirmed. If omitted, a person has to decide. */
  readonly cure?: RepairPlan;
  /** True if the current state is needed for now, so that no playbook changes it either. */
  readonly isNeeded?: boolean;
  /** The way the ticket ends if this cause is confirmed and needs no repair. */
  readonly ending?: CandidateOutcome;
}

export interface CandidateOutcome {
  readonly conclusion: Conclusion;
  /** For the conclusion `expected`, the expected condition that the cluster state must show. */
  readonly expectation?: ExpectationKind;
  readonly why: string;
}

export interface RepairPlan {
  readonly title: string;
  /** The query results that would have refuted this cause. */
  readonly wouldHaveRefuted: string;
  readonly effect: string;
  readonly risk: string;
  readonly steps: readonly StepDraft[];
}

export interface Assessment {
  readonly status: HypothesisStatus;
  /** A value from 0 to 1. */
  readonly confidence: number;
  readonly for: readonly EvidenceId[];
  readonly against: readonly EvidenceId[];
  readonly because: string;
  /**
   * Set if only waiting can decide, for example when a first heartbeat is not due yet. The reasoner then checks again
   * instead of giving up.
   */
  readonly tooEarly?: boolean;
  /**
   * Set if the symptom is intermittent. It may disappear for this long and return, so a brief healthy period proves
   * nothing.
   */
  readonly returnsWithinMs?: number;
  /**
   * The query or access that would decide an open hypothesis that the available signals cannot. If no cause is
   * supported, the escalation lists every such candidate with this text.
   */
  readonly decidedBy?: string;
}

/** The facts available for assessing a candidate cause. */
export interface Facts<P> {
  readonly picture: P;
  /** Evidence ID of that cluster state. */
  readonly pictureId: EvidenceId;
  /** Returns this ticket's latest response to a call, with its full body, or `null` if the call has not been made. */
  answer(call: Call): QueryResponse | null;
}

export interface QueryResponse {
  readonly evidence: Evidence;
  readonly body: string;
}
