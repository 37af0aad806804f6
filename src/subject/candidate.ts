import type { StepDraft } from '../domain/approval/proposal.js';
import type { Cause } from '../domain/diagnosis/cause.js';
import type { Evidence } from '../domain/diagnosis/evidence.js';
import type { ExpectationKind } from '../domain/diagnosis/expectation.js';
import type { HypothesisStatus, KeyFact } from '../domain/diagnosis/hypothesis.js';
import type { Conclusion } from '../domain/diagnosis/next-step.js';
import type { Probe } from '../domain/diagnosis/probe.js';
import type { Call } from '../domain/diagnosis/query.js';
import type { FactKind } from '../domain/drift/comparison.js';
import type { EvidenceId, Instant, TicketId } from '../domain/ids.js';

export interface CandidateCause<P> {
  readonly cause: Cause;
  /** One sentence that names the node. If the cause is supported, this is the ticket's headline. */
  readonly claim: string;
  /** Queries that could support or refute the cause. A query shared by several causes runs once. */
  readonly queries: readonly Call[];
  assess(facts: Facts<P>): Assessment;
  /** The repair to apply if this cause is confirmed. If omitted, a person has to decide. */
  readonly repair?: RepairPlan;
  /** Steps that end this failure once the change behind it has been reverted, if the service does not recover alone. */
  readonly afterRevert?: Pick<RepairPlan, 'title' | 'steps'>;
  /** What a person can do about this cause. The default is the advice of the cause class. */
  readonly advice?: string;
  /** Set if the team wrote the advice. */
  readonly isOwnAdvice?: true;
  /**
   * True if the condition that this cause describes is needed for now, such as paused scheduling during a data import.
   * No repair is then proposed, not even a playbook.
   */
  readonly isNeeded?: boolean;
  /**
   * Set if the candidate only restates a failing check, without explaining it. Even if the evidence supports such a
   * candidate, a deploy may still be the underlying cause.
   */
  readonly isSymptom?: true;
  /** Set if a symptom's check is a failure mode with its own repair or evidence, and so names a cause. */
  readonly isFailureMode?: true;
  /**
   * Set if this cause also explains the other causes that the evidence supports. Those causes are then not treated as
   * competing explanations.
   */
  readonly explainsOthers?: true;
  /** The cluster state suggests this cause or is too old to deny it, so it is queried whatever past incidents suggest. */
  readonly isSuspected?: true;
  /**
   * The kinds of change on the target, such as `iptables`, that this cause's repair reverts. While the evidence
   * supports this cause, Medic does not report those changes as a separate cause.
   */
  readonly reverts?: readonly FactKind[];
  /** The way the ticket ends if this cause is confirmed and needs no repair. */
  readonly outcome?: CandidateOutcome;
}

export interface CandidateOutcome {
  readonly conclusion: Conclusion;
  /**
   * If `conclusion` is `expected`, the kind of expected condition that the cluster state must show, such as a planned
   * stop.
   */
  readonly expectation?: ExpectationKind;
  /** If `conclusion` is `duplicate`, the ticket that takes over. */
  readonly of?: TicketId;
  readonly why: string;
}

export interface RepairPlan {
  readonly title: string;
  /** The query results that would have refuted this cause. */
  readonly wouldHaveRefuted: string;
  readonly effect: string;
  readonly risk: string;
  /**
   * A query that shows whether the cause is present. It is required if the service has no recovery check for the cause.
   */
  readonly probe?: Probe;
  readonly steps: readonly StepDraft[];
}

export interface Assessment {
  /**
   * If the evidence shows a crash loop, the time of the last crash. Set only if nothing will restart the process. If a
   * person runs `medic retry` after this time, for example after a manual fix, Medic proposes starting the process once
   * more.
   */
  readonly downSince?: Instant;
  readonly status: HypothesisStatus;
  /** Confidence in the cause, from 0 to 1. */
  readonly confidence: number;
  readonly for: readonly EvidenceId[];
  readonly against: readonly EvidenceId[];
  readonly because: string;
  /** Takes the place of the candidate's claim, if the evidence allows a more specific one. */
  readonly claim?: string;
  /** Takes the place of the candidate's advice. */
  readonly advice?: string;
  /** Takes the place of the candidate's repair, if the steps depend on what a query returned. */
  readonly repair?: RepairPlan;
  /** The decisive facts, if the cause is supported. Each must cite evidence that is in `for`. */
  readonly facts?: readonly KeyFact[];
  /**
   * Set if it is too early to confirm or refute the cause, for example because the first heartbeat is not due yet.
   * Medic then waits and checks again instead of giving up.
   */
  readonly tooEarly?: boolean;
  /**
   * Set if the symptom is intermittent. It may disappear for this long and return, so a brief healthy period proves
   * nothing.
   */
  readonly returnsWithinMs?: number;
  /**
   * The query or access that would confirm or refute this hypothesis, if the available data cannot. If no cause is
   * supported, the escalation lists every such candidate with this text.
   */
  readonly decidedBy?: string;
  /**
   * The classes of cause that look the same from outside, and whose symptoms this finding would explain. They are
   * refuted if this cause is supported, and cannot be supported while it is open.
   */
  readonly outranks?: readonly string[];
  /** Set if an edit can explain the logged errors. A YAML failure mode that only has advice then stays open. */
  readonly suspectsEdit?: true;
  /** Set if the hypothesis is open because Medic has no access to the node's host. */
  readonly lacksHostAccess?: true;
}

/** The facts available for assessing a candidate cause. */
export interface Facts<P> {
  readonly state: P;
  readonly stateId: EvidenceId;
  /** Returns the latest full response to a query, or `null` if the query has not been run for this ticket. */
  getResponse(call: Call): QueryResponse | null;
}

export interface QueryResponse {
  readonly evidence: Evidence;
  readonly body: string;
}
