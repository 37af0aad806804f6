import type { AgentReport } from '../src/domain/agents/agent-report.js';
import type { DeployCriteria, Objective, ObjectiveMeasurement } from '../src/domain/agents/objective.js';
import type { Approval, ApprovalRequirement, SignaturePurpose, UserMessage } from '../src/domain/approval/approval.js';
import type { Batched } from '../src/domain/approval/batch.js';
import type {
  ApprovalFacts,
  ManualStep,
  PolicyDecision,
  Proposal,
  ProposalDraft,
  Step,
  StepPolicyDecision,
} from '../src/domain/approval/proposal.js';
import type { ServiceNode, TouchedService } from '../src/domain/approval/services.js';
import type { BudgetNotice } from '../src/domain/budget/budget-notice.js';
import type { RelatedChanges } from '../src/domain/change-log/related-changes.js';
import type { PreparedChange } from '../src/domain/changes/prepared.js';
import type { AdviceOption } from '../src/domain/diagnosis/advice.js';
import type { AlertQuestion } from '../src/domain/diagnosis/alert-reading.js';
import type { Cause } from '../src/domain/diagnosis/cause.js';
import type { Evidence } from '../src/domain/diagnosis/evidence.js';
import type { Expectation } from '../src/domain/diagnosis/expectation.js';
import type { PostMortemDraftResult, RecalledKnowledge } from '../src/domain/diagnosis/memory.js';
import type { ReasonerResult } from '../src/domain/diagnosis/next-step.js';
import type { Probe } from '../src/domain/diagnosis/probe.js';
import type { ProbeCheck } from '../src/domain/diagnosis/probe-check.js';
import type { Call } from '../src/domain/diagnosis/query.js';
import type { OtherTicket } from '../src/domain/diagnosis/reasoner-input.js';
import type { EarlierTodos, Todo } from '../src/domain/diagnosis/todo.js';
import type { Labels } from '../src/domain/dispatch/alert-labels.js';
import type { Lease } from '../src/domain/dispatch/dispatcher.js';
import type { LeaseRequest, LeaseResponse } from '../src/domain/dispatch/lease.js';
import type { ObservedRecovery } from '../src/domain/drift/recovery.js';
import type { KnownFault } from '../src/domain/episodes/known-fault.js';
import type { Episodes, FaultComparison } from '../src/domain/episodes/state.js';
import type { Incident } from '../src/domain/fleet/incident.js';
import type { Placement } from '../src/domain/fleet/members.js';
import type { LocalOutline, LocalPresence } from '../src/domain/fleet/presence.js';
import type { SlotRequest } from '../src/domain/fleet/state.js';
import type { EvidenceId, Instant, ProposalId, Target, TicketId } from '../src/domain/ids.js';
import type { FileOrigin, ReturnedChange } from '../src/domain/lasting/origin.js';
import type { PublicationProgress } from '../src/domain/lasting/publication.js';
import type { Impact } from '../src/domain/monitor/health.js';
import type { Verdict } from '../src/domain/monitor/reading.js';
import type { Severity, Violation } from '../src/domain/monitor/violation.js';
import type { PageFacts, PageReason, RecordEntry } from '../src/domain/paging/decide.js';
import type { PageWords } from '../src/domain/paging/facts.js';
import type { Section } from '../src/domain/render/card.js';
import type { StoredReasonerInput, StoredTicket } from '../src/domain/stored-keys.js';
import type { FollowUpInput } from '../src/domain/ticket/follow-up.js';
import type { NoticeKind, Notification } from '../src/domain/ticket/notification.js';
import type { AskedQuestion, QuestionKey, TicketAnswer } from '../src/domain/ticket/question.js';
import type { AppliedStep, TicketSettings, Upstream } from '../src/domain/ticket/ticket.js';
import type { SymptomKey, TicketScope } from '../src/domain/ticket/ticket-scope.js';
import type { Restart } from '../src/domain/ticket/timeline.js';
import type { AwaitedRecovery, VerificationRule, VerificationSample } from '../src/domain/ticket/verification.js';
import type { CampaignTally, Decision, MonitorInput, TicketTimes } from './contract.js';

/**
 * The activity interfaces that workflows call. This file contains only types, shared by workflows, activities and the
 * code that wires them up.
 */

/** The monitor's sampling activity. It runs for a long time, sends heartbeats and has its own task queue. */
export interface WatchActivities {
  /**
   * Polls the service until the activity is cancelled or has taken its configured number of samples. Sends health check
   * results to the workflow that opens tickets, both periodically and when they change. If the worker's configured
   * heartbeat timeout differs from this activity's, returns the configured one for later `watch` activities to use.
   */
  watch(input: {
    readonly subject: string;
  }): Promise<Partial<Pick<MonitorInput, 'heartbeatMs' | 'watchQueue'>> | undefined>;
}

export interface RelayedWebhook {
  /** The name under which one worker owns the handling of alerts. */
  readonly subject: string;
  /** The webhook's content, in the evidence store. */
  readonly sha256: string;
}

export interface WebhookActivities {
  /** Returns the answer for the webhook's sender. */
  receiveWebhook(input: RelayedWebhook): Promise<object>;
}

/** The activity whose heartbeats show that a worker is alive. It completes when the worker shuts down. */
export interface HeartbeatActivities {
  sendHeartbeats(): Promise<void>;
}

export interface Recurrence {
  /** Omitted if only the fault is known to be back. */
  readonly returned?: ReturnedChange;
  /** The closed ticket that the fault reopens, if any. */
  readonly resolved?: StoredTicket;
}

export interface BookkeepingActivities {
  admit(input: {
    readonly subject: string;
    readonly ticket: TicketId;
    /** Omitted for an inquiry, and by versions up to 0.4. */
    readonly symptoms?: readonly Violation[];
    /** The latest ticket that had one of the symptoms. */
    readonly earlier?: TicketId;
  }): Promise<
    TicketSettings & { readonly times: TicketTimes; readonly recurrence?: Recurrence; readonly episodes?: Episodes }
  >;
  openTurn(input: { readonly ticket: TicketId; readonly turn: number }): Promise<TurnOpened>;
  archive(input: { readonly ticket: StoredTicket; readonly report: string }): Promise<{ readonly path: string }>;
}

export interface GateRequest extends Omit<LeaseRequest, 'run' | 'key' | 'isLockedByGate' | 'disturbs'>, StepRef {
  /** Set if the plan reaches beyond the ticket's service. */
  readonly across?: {
    readonly owner: string;
    /** The nodes that this step may interrupt. */
    readonly disturbed: readonly ServiceNode[];
    /** The nodes of this step and of those that follow it. */
    readonly remaining: readonly ServiceNode[];
    /** Replaces `plan.places`, because each service has its own names for them. */
    readonly places: readonly ServiceNode[];
  };
  /** `places` are the nodes and hosts that the plan changes. Omitted by older versions. */
  readonly plan?: Pick<SlotRequest, 'unattended' | 'verifyMs' | 'isCritical' | 'since'> & {
    readonly places: readonly string[];
  };
}

export interface GateActivities {
  /** Asks for permission to run one step: locks on the service and its hosts, and one of the fleet's repair slots. */
  gate(input: GateRequest): Promise<LeaseResponse>;
  /**
   * Releases the ticket's locks, but not its slot. If the permitted step definitely never started, pass it as `unused`,
   * so that it does not count towards the rate limit.
   */
  release(input: ActionScope & { readonly unused?: StepRef; readonly others?: readonly string[] }): Promise<void>;
  leaveGate(input: { readonly ticket: TicketId }): Promise<void>;
  suspend(input: {
    readonly ticket: TicketId;
    readonly actions: readonly string[];
    readonly reason: string;
  }): Promise<void>;
  listEndedTickets(tickets: readonly TicketId[]): Promise<readonly TicketId[]>;
}

export interface NotifyActivities {
  /** Queues a notification for every recipient. Delivery runs separately, and the ticket does not wait for it. */
  notify(input: TicketNotice): Promise<NoticeAnswer | undefined>;
}

export interface NoticeAnswer {
  /** The ticket that has paged for the same fault. This one's page was withheld. */
  readonly coveredBy?: TicketId;
  /** Set if the page was withheld because an alert has told people. */
  readonly isLeftToAlert?: true;
  /** Set if the page was withheld because the ticket's own earlier page has. */
  readonly isAlreadyTold?: true;
  /** Why the page was sent. */
  readonly reason?: PageReason | 'gate-lost';
  /** Says how the ticket is related to other services. */
  readonly related?: string;
}

export interface IncidentActivities {
  /**
   * Places a ticket in its incident. With `looksAhead`, `expected` names a service whose checks have begun to fail, and
   * whose ticket would be the better one to investigate from.
   */
  joinIncident(
    input: (LocalPresence | LocalOutline) & { readonly looksAhead: boolean },
  ): Promise<Placement & { readonly expected?: string }>;
  /** Only tickets that version 0.3 opened call this. They are now told to go on by themselves. */
  findUpstream(input: { readonly subject: string; readonly since: Instant }): Promise<Omit<Upstream, 'state'> | null>;
}

/** These are retried only a few times, so that an unreadable folder does not hold up a ticket. */
export interface MemoryActivities {
  recall(input: {
    readonly ticket: TicketId;
    readonly openedAt?: Instant;
    readonly violations: readonly Violation[];
    readonly effects?: readonly TicketId[];
  }): Promise<RecalledKnowledge & { readonly earlierTodos?: EarlierTodos }>;
  /** Reads what preceded a recovery, and drafts the post-mortem and a playbook. Manual edits to a draft are kept. */
  learn(input: { readonly ticket: StoredTicket }): Promise<
    PostMortemDraftResult & {
      readonly playbook?: PostMortemDraftResult;
      readonly recovery?: ObservedRecovery;
      readonly todos?: readonly Todo[];
    }
  >;
}

/** Long-running activities that create a service, inject a fault and have it repaired. */
export interface TrialActivities {
  /** Runs a trial. A recorded result is reused, so repeated calls run the trial only once. `number` starts at 1. */
  runTrial(input: { readonly campaign: string; readonly number: number }): Promise<keyof CampaignTally>;
}

export interface TicketNotice {
  readonly ticket: TicketId;
  readonly todo?: readonly Todo[];
  readonly kind: NoticeKind;
  readonly text: string;
  /** The ticket's severity. Missing in histories stored by Medic 0.1. */
  readonly severity?: Severity;
  /** Targets to notify, whatever they subscribe to. If omitted, the subscribers of this kind are notified. */
  readonly to?: readonly string[];
  /** Omitted by older versions and for an agent's task. Such a notice is always sent. */
  readonly incident?: Incident;
  /** Set if the notice may page. */
  readonly page?: {
    readonly facts: PageFacts;
    /** By the workflow's clock, on which its entries expire. */
    readonly at: Instant;
    /** The entries that the ticket can see for itself. */
    readonly record: readonly RecordEntry[];
    /** Omitted if no other service's page may stand for this one. */
    readonly words?: PageWords;
  };
  /** Set if this page was withheld before, and the ticket has already said so. */
  readonly isRepeat?: boolean;
  /** Only a ticket run that began on version 0.5 or earlier sets this and `earlierPage`. */
  readonly alertCover?: 'paged' | 'routed';
  readonly earlierPage?: 'same-fault' | 'attended' | 'denied';
  readonly findings?: Notification['findings'];
}

export interface TurnOpened {
  readonly run: string;
  /** The service's other open tickets. Empty if the workflow that opens tickets does not respond. */
  readonly others: readonly OtherTicket[];
}

/** `knownRestart` is the run whose reset the ticket has already recorded, if any. */
export interface RestartQuestion {
  readonly knownRestart?: string;
}

/** `restart` is set if a reset started the current run, and the ticket has not recorded that yet. */
export interface RestartAnswer {
  readonly restart?: Restart;
}

export interface ApprovalRun {
  /** The workflow run that a plan's approvals are signed for. Omitted in histories stored by Medic 0.1. */
  readonly run?: string;
  /** The later run to which `run` has led through continue-as-new alone. */
  readonly continuedIn?: string;
}

/** Read-only activities, retried while there is no response. */
export interface QueryActivities {
  /**
   * Collects the cluster state. `about` lists the ticket's targets, and violations on other targets are left out. Older
   * versions omit `about` and get all violations. `expects` is the cause class to investigate first, if any.
   */
  lookAtPicture(
    input: RestartQuestion & {
      readonly ticket: TicketId;
      readonly id: EvidenceId;
      readonly about?: readonly Target[];
      readonly checks?: TicketScope['checks'];
      readonly onlyChecks?: TicketScope['onlyChecks'];
      readonly elsewhere?: TicketScope['elsewhere'];
      readonly expects?: string;
      /** Allows the use of what was read while the monitor was confirming the failure. */
      readonly isFirstTurn?: boolean;
      /** The ticket's firing alerts. They choose the initial queries too, since no check may be failing. */
      readonly alerts?: readonly Violation[];
    },
  ): Promise<StateObservation>;
  /** A comparison marks the errors that were last logged before `errorsFrom` as older. */
  look(input: {
    readonly ticket: TicketId;
    readonly id: EvidenceId;
    readonly call: Call;
    readonly errorsFrom?: Instant;
    /** When the previous incident with this symptom ended. */
    readonly previousEnd?: Instant;
  }): Promise<Evidence>;
  sample(
    input: ActionScope & {
      readonly cause: Proposal['cause'];
      readonly since: Instant;
      /**
       * The ticket's targets and the violations that were present before the repair. Older versions omit this, in which
       * case every violation counts against the repair.
       */
      readonly concern?: TicketScope;
      /** The ticket's symptoms that the monitor has not seen clear. A sample is healthy only if it sees them pass. */
      readonly symptoms?: readonly SymptomKey[];
      /** The repair's probe, and the evidence ID for its result. */
      readonly probe?: Probe & { readonly id: EvidenceId };
      /** Fingerprints of the violations that were present just before the repair ran. Used together with `probe`. */
      readonly failingBeforePlan?: readonly string[];
      /** The hash of the evidence that holds the target's last comparison. Used together with `probe`. */
      readonly comparisonBeforePlan?: string;
      /** The paths that a rollback is about to restore. Asks for `isRollbackFutile`. Used together with `probe`. */
      readonly changedPaths?: readonly string[];
      /** Set for a recovery without a repair by Medic. Only the ticket's own violations are then considered. */
      readonly withoutRepair?: true;
      readonly awaits?: AwaitedRecovery;
      readonly alerts?: readonly AlertQuestion[];
      /** The other services that the repair has touched. Their earlier problems are in `concern.before`. */
      readonly touched?: readonly TouchedService[];
    },
  ): Promise<VerificationSample & { readonly probed?: Evidence; readonly violations?: readonly Violation[] }>;
  /** Lists the nodes and other targets that a maintenance window can cover. Empty if they cannot be listed now. */
  targets(input: { readonly subject: string }): Promise<readonly string[]>;
  /**
   * Finds out what happened to an action whose outcome is unknown. `isGivenUp` means that the worker running the action
   * was lost. In that case the action's journal entry is closed, so that the action cannot start later if it has not
   * started yet.
   */
  settle(input: StepRef & Batched & { readonly plan: Step; readonly isGivenUp?: true }): Promise<StepReconciliation>;
}

export interface FaultQuestion {
  readonly ticket: TicketId;
  readonly known: KnownFault;
  readonly symptoms: readonly Violation[];
  /** Errors that were last logged before this time are not current. */
  readonly errorsFrom: Instant;
  /** False if the symptoms never went away. */
  readonly hasReturned: boolean;
  /** The steps of an open ticket, which something may have undone. */
  readonly applied: readonly AppliedStep[];
}

export interface FaultAnswer extends FaultComparison {
  /** Set if the fault is the same because a change that the ticket reverted is back. */
  readonly returned?: ReturnedChange;
  /** Set if the plan's probe, or else the cause's failure mode, shows the cause now. */
  readonly isCauseShown?: true;
}

export interface EpisodeActivities {
  compareFault(question: FaultQuestion & RestartQuestion): Promise<FaultAnswer & RestartAnswer>;
}

export interface ChangesQuestion {
  readonly ticket: TicketId;
  readonly symptomAt: Instant;
  /** Their labels name services and hosts. */
  readonly violations: readonly Violation[];
  /** Asks for evidence too. It leaves out what the stored comparisons with these hashes show. */
  readonly forModel?: { readonly comparisons: readonly string[] };
}

export interface ChangeActivities {
  listChanges(
    question: ChangesQuestion,
  ): Promise<{ readonly changes: RelatedChanges; readonly evidence?: Omit<Evidence, 'id'> }>;
}

export interface ProbeActivities {
  /** Runs the probe on `target` and on a healthy peer. `ids` are the evidence IDs for the two results. */
  checkProbe(input: {
    readonly ticket: TicketId;
    readonly probe: Probe;
    readonly target: Target;
    /** The target's service, if it is not the ticket's own. */
    readonly service?: string;
    readonly ids: readonly [EvidenceId, EvidenceId];
  }): Promise<ProbeCheck>;
}

export interface StateObservation extends RestartAnswer {
  readonly run: string;
  readonly evidence: Evidence;
  readonly lines: readonly string[];
  /** One-line summary of the client metrics. Omitted if there is no source for them. */
  readonly clients?: string;
  /** Missing in histories from Medic 0.2. */
  readonly impact?: Impact;
  /** Violations present in this cluster state, with no grace period applied. */
  readonly broken: readonly Violation[];
  readonly unknown: readonly string[];
  /** Conditions in the cluster state that look wrong but that Medic recognizes as expected, such as a planned stop. */
  readonly expected: readonly Expectation[];
  /** Why the service does not do its job, such as `no primary is up`. Omitted if it does, and up to Medic 0.3. */
  readonly outage?: string;
  /** One line on what is and is not watched. Omitted up to Medic 0.3. */
  readonly watched?: string;
  /** The ticket's targets that are not among the service's nodes. Omitted up to Medic 0.3. */
  readonly absent?: readonly Target[];
  /** One line for each of the nearest services. Only a model is given them. */
  readonly neighbours?: readonly string[];
  /** The first queries to run for these violations. Omitted in histories stored by Medic 0.1. */
  readonly firstLooks?: readonly Call[];
  /** Set if a model reasons, which need not wait for slow queries. Omitted up to Medic 0.3. */
  readonly asksEarly?: true;
}

/** Pure computation on stored data, which is safe to retry. */
export interface ExamineActivities {
  /** Runs an agent's tools on its input. `material` is the hash under which the input is stored as evidence. */
  examine(input: {
    readonly agent: string;
    readonly id: EvidenceId;
    readonly material: string;
    readonly measured?: readonly MeasuredEvidence[];
  }): Promise<ExaminationResult>;
}

export interface MeasuredEvidence extends Omit<ObjectiveMeasurement, 'answer'> {
  readonly sha256?: string;
}

/** Read-only activities, retried while there is no response. */
export interface MeasureActivities {
  /**
   * Returns the service objectives against which a deploy is measured, or `null` if there is nothing to measure.
   * `material` is the hash of the agent input that describes the deploy.
   */
  yardstick(input: { readonly material: string }): Promise<DeployCriteria | null>;
  measure(
    input: Omit<DeployCriteria, 'objectives'> & { readonly id: EvidenceId; readonly objective: Objective },
  ): Promise<Evidence>;
}

export interface ExaminationResult {
  readonly run: string;
  readonly evidence: Evidence;
  readonly report: AgentReport;
}

export interface ReasonerActivities {
  think(input: { readonly digest: StoredReasonerInput; readonly pictureSha: string }): Promise<ReasonerResult>;
}

export interface QuestionBrief {
  readonly input: FollowUpInput;
  /** The part of the cluster state that concerns the ticket. */
  readonly scope: Pick<TicketScope, 'checks' | 'onlyChecks'> & { readonly about: readonly Target[] };
  readonly ownerQueue?: string;
}

/** None of these sends the ticket a message. */
export interface QuestionActivities {
  /** Fails, with a reason for the person who asked, if the question cannot be put to a model. */
  openQuestion(question: AskedQuestion): Promise<QuestionBrief>;
  saveAnswer(input: { readonly question: QuestionKey; readonly answer: TicketAnswer }): Promise<void>;
  /** Posts the stored answer in the Slack thread in which the question was asked. */
  postAnswer(question: QuestionKey): Promise<void>;
}

export interface PolicyActivities {
  /** Expands a draft proposal into steps, and checks them against the current policy and cluster state. */
  judge(input: PolicyEvaluationInput): Promise<PolicyEvaluation>;
}

export interface PlaybookActivities {
  /** Returns the service's playbook that an agent may run for this cause, or `null` if there is none. */
  playbookFor(input: {
    readonly subject: string;
    readonly agent: string;
    readonly cause: Cause;
  }): Promise<PlaybookMatch | null>;
}

export interface PlaybookMatch extends Pick<ProposalDraft, 'title' | 'effect' | 'risk'> {
  readonly name: string;
  readonly wouldHaveRefuted: string;
  readonly proof: VerificationRule;
}

export interface PolicyEvaluationInput extends ActionScope, RestartQuestion {
  readonly agent: string;
  readonly phase: string;
  readonly proposal: Omit<Proposal, 'steps'>;
  readonly drafts: ProposalDraft['steps'];
  /** Sections that the approval card shows before the plan. Omitted by version 0.1. */
  readonly why?: readonly Section[];
  /** Reason why an operator must approve this time, even if policy pre-approves the action. */
  readonly askFirst?: string;
  /** Set if earlier steps of the plan have run. */
  readonly isUnderway?: true;
  /** The plan's changes that are already applied. Set if `drafts` holds only the remaining steps. */
  readonly applied?: readonly PreparedChange[];
  /** The changes of the ticket's other plans that are still in effect, oldest first. Omitted if there are none. */
  readonly appliedBefore?: readonly PreparedChange[];
  /** For alerts of no service, the labels that name their environments and clusters. */
  readonly alertScopes?: readonly Labels[];
}

export interface HandoverActivities {
  /** Returns the options with the policy's verdict on each step, and the plan that each could become. */
  checkHandover(input: HandoverCheckInput): Promise<readonly AdviceOption[]>;
}

export interface HandoverCheckInput
  extends ActionScope,
    Pick<PolicyEvaluationInput, 'agent' | 'appliedBefore' | 'alertScopes'> {
  readonly cause: Cause;
  readonly options: readonly AdviceOption[];
}

export interface PolicyEvaluation extends RestartAnswer {
  /** Where the files that the plan changes come from. Omitted if that is not known. */
  readonly origins?: readonly FileOrigin[];
  readonly proposal: Proposal;
  readonly ruling: PolicyDecision;
  readonly steps: readonly StepPolicyDecision[];
  readonly basis: ApprovalFacts;
  readonly basisHash: string;
  /** Describes the replica group that is closest to losing its quorum, for display. */
  readonly margin: string;
  /** Fingerprints of the violations that were present when the decision was made. */
  readonly broken: readonly string[];
  /** Like `broken`, for the other services that the plan touches. Omitted if it touches none. */
  readonly problemsElsewhere?: readonly string[];
  /** The checks whose failure on the plan's node is to be expected until the plan has run. */
  readonly expectedChecks?: readonly string[];
  readonly rate: { readonly times: number; readonly withinMs: number } | null;
  /**
   * Underlying causes that could also explain the symptoms, and that must be refuted before a plan adds, moves or
   * restarts nodes or their data. Empty for other plans.
   */
  readonly upstream: readonly string[];
  /**
   * The workflow run that made the policy decision, used to detect a Temporal workflow reset. This field and `need` are
   * omitted in histories stored by Medic 0.1.
   */
  readonly run?: string;
  readonly need?: ApprovalRequirement;
  /** The individual steps, if the request named a playbook. If omitted, the steps are as requested. */
  readonly drafts?: ProposalDraft['steps'];
  /** Set if the policy may refuse the plan, but a person could carry it out. */
  readonly manualSteps?: readonly ManualStep[];
}

/** Validates approvals and requests against the current configuration. Retried until it returns a result. */
export interface AuthoriseActivities {
  authorise(input: AuthoriseInput): Promise<Authorisation>;
  authoriseRequest(input: RequestInput): Promise<RequestAuthorisation>;
}

/** A request to amend a proposal, lift a freeze or end a maintenance window. */
export interface RequestInput {
  readonly purpose: Exclude<SignaturePurpose, 'decision'>;
  readonly subject: string;
  /** Signed with the request: the ticket's run ID for a plan edit, or the ID of the freeze or window to end. */
  readonly run: string;
  readonly request: UserMessage;
}

export type RequestAuthorisation =
  /** `signed` is true if the request was signed by the person it names. */
  { readonly kind: 'counts'; readonly signed: boolean } | Extract<Authorisation, { kind: 'refused' }>;

export interface AuthoriseInput extends ApprovalRun {
  readonly ticket: TicketId;
  readonly proposal: Proposal;
  readonly ruling: PolicyDecision['kind'];
  readonly basisHash: string;
  /** The facts on which the approval is based. Omitted by older versions. */
  readonly basis?: ApprovalFacts;
  readonly decision: Decision;
  readonly approvals: readonly Approval[];
}

export type Authorisation =
  /** The decision is a denial, or there are now enough approvals. `approvals` lists the valid ones. */
  | { readonly kind: 'counts'; readonly approvals: readonly Approval[] }
  | {
      readonly kind: 'more';
      readonly approvals: readonly Approval[];
      readonly need: ApprovalRequirement;
      readonly waitsFor?: readonly string[];
    }
  /** The approver's decision is not accepted. `code` comes from the error registry. */
  | { readonly kind: 'refused'; readonly code: string; readonly reason: string }
  /** The ticket's workflow was reset after it requested approval, so it must request approval again. */
  | { readonly kind: 'reset'; readonly reason: string };

/** Mutating activities, which are never retried. */
export interface ActionActivities {
  act(input: ActionInput): Promise<ActionOutcome>;
}

export interface ActionScope {
  readonly ticket: TicketId;
  /** The service that an agent acts on. Defaults to the service named in the ticket ID. */
  readonly subject?: string;
}

/** Attempts at a step are recorded under these fields and the workflow run ID, so that none runs twice. */
export interface StepRef extends ActionScope {
  readonly proposal: ProposalId;
  readonly step: number;
  /** The attempt number. The attempts to roll the step back are `undo`, `undo2` and so on. */
  readonly try: number | 'undo' | `undo${number}`;
  /** If an action's next steps run together with this one, their targets. Each counts towards its own rate limit. */
  readonly nextTargets?: readonly Step['target'][];
}

export interface ActionInput extends ApprovalRun, StepRef, Batched {
  readonly agent: string;
  readonly cause: Proposal['cause'];
  readonly plan: Step;
  readonly lease: Lease;
  readonly basis: ApprovalFacts;
  /** Who approved the action, or `null` if policy pre-approves it. */
  readonly approvedBy: string | null;
  /**
   * The approvals for the action, which are validated again before it runs. Omitted in histories stored by Medic 0.1,
   * which count as one anonymous approval.
   */
  readonly approvals?: readonly Approval[];
  /** True if the ticket still had symptoms when the plan's first step ran, so that a recovery is the plan's doing. */
  readonly beganWithSymptoms?: boolean;
  /** The plan's query for its cause. While it shows, the approval outlasts a restart and a gap in the symptoms. */
  readonly probe?: Probe;
  /** For a rollback, the time of the original step. Approvals that were valid then also cover the rollback. */
  readonly undoes?: Instant;
}

export type ActionOutcome =
  | {
      readonly outcome: 'ok' | 'failed';
      readonly exit: number | null;
      readonly journal: string;
      readonly reason: string;
      readonly tail: string;
      /** Set if nothing ran, because the plan's earlier steps had reached this step's goal. */
      readonly isSkipped?: true;
      /** The full output, if it is longer than `tail`. */
      readonly printed?: Omit<Evidence, 'id'>;
    }
  /**
   * Nothing ran. The policy refused the step, the situation changed after approval, the ticket lost its permission to
   * change the service, or the step's precondition was not met.
   */
  | {
      readonly outcome: 'refused';
      readonly journal: string;
      readonly reason: string;
      readonly changes: readonly string[];
    };

export interface StepReconciliation {
  readonly journal: string;
  /** The step's state in the journal of commands run on the host. */
  readonly entry: 'none' | 'running' | 'finished';
  readonly exit: number | null;
  /** Whether the step's effect is present. */
  readonly done: Verdict;
  readonly reason: string;
  /** Set for a step that publishes a patch. */
  readonly progress?: PublicationProgress;
}

export interface BudgetActivities {
  /** Notifies an operator about the model budget. May send a duplicate if the worker dies right after sending. */
  tellBudget(notice: BudgetNotice): Promise<void>;
}

export interface NoticeInput {
  readonly notification: Notification;
  /** Name of a notification target in medic.yaml. */
  readonly target: string;
}

export interface DeliverActivities {
  deliver(input: NoticeInput): Promise<string>;
}

export type MainActivities = BookkeepingActivities &
  GateActivities &
  NotifyActivities &
  IncidentActivities &
  BudgetActivities &
  DeliverActivities &
  QueryActivities &
  ProbeActivities &
  EpisodeActivities &
  ChangeActivities &
  ExamineActivities &
  MeasureActivities &
  PlaybookActivities &
  MemoryActivities &
  ReasonerActivities &
  PolicyActivities &
  HandoverActivities &
  AuthoriseActivities &
  ActionActivities;
