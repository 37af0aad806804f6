import type { AgentReport } from '../src/domain/agents/agent-report.js';
import type { DeployCriteria, Objective, ObjectiveMeasurement } from '../src/domain/agents/objective.js';
import type { Approval, ApprovalRequirement, SignaturePurpose, UserMessage } from '../src/domain/approval/approval.js';
import type {
  ApprovalFacts,
  PolicyDecision,
  Proposal,
  ProposalDraft,
  Step,
  StepPolicyDecision,
} from '../src/domain/approval/proposal.js';
import type { BudgetNotice } from '../src/domain/budget/budget-notice.js';
import type { Cause } from '../src/domain/diagnosis/cause.js';
import type { Evidence } from '../src/domain/diagnosis/evidence.js';
import type { Expectation } from '../src/domain/diagnosis/expectation.js';
import type { PostMortemDraftResult, RecalledKnowledge } from '../src/domain/diagnosis/memory.js';
import type { ReasonerResult } from '../src/domain/diagnosis/next-step.js';
import type { Call } from '../src/domain/diagnosis/query.js';
import type { OtherTicket, ReasonerInput } from '../src/domain/diagnosis/reasoner-input.js';
import type { Lease, LeaseRequest, LeaseResponse } from '../src/domain/dispatch/dispatcher.js';
import type { EvidenceId, Instant, ProposalId, Target, TicketId } from '../src/domain/ids.js';
import type { Verdict } from '../src/domain/monitor/reading.js';
import type { Severity, Violation } from '../src/domain/monitor/violation.js';
import type { Section } from '../src/domain/render/card.js';
import type { NoticeKind, Notification } from '../src/domain/ticket/notification.js';
import type { Ticket, TicketSettings } from '../src/domain/ticket/ticket.js';
import type { TicketScope } from '../src/domain/ticket/ticket-scope.js';
import type { VerificationRule, VerificationSample } from '../src/domain/ticket/verification.js';
import type { CampaignTally, Decision, TicketTimes } from './contract.js';

/** What workflows ask of activities. Types only, for workflows, activities and their assembly. */

/** `watch`: one long heartbeating activity, on its own task queue. */
export interface WatchActivities {
  /** Samples until it is cancelled or `rounds` samples were taken; reports to the desk on change and each minute. */
  watch(input: { readonly subject: string }): Promise<void>;
}

/** Short, retried: configuration and bookkeeping. */
export interface BookkeepingActivities {
  admit(input: {
    readonly subject: string;
    readonly ticket: TicketId;
  }): Promise<TicketSettings & { readonly times: TicketTimes }>;
  openTurn(input: { readonly ticket: TicketId; readonly turn: number }): Promise<TurnOpened>;
  gate(input: Omit<LeaseRequest, 'run' | 'key'> & StepRef): Promise<LeaseResponse>;
  /** `unused`: the step that the lease was for, when nothing of it ran for certain. */
  release(input: ActionScope & { readonly unused?: StepRef }): Promise<void>;
  archive(input: { readonly ticket: Ticket; readonly report: string }): Promise<{ readonly path: string }>;
  /** Leaves word for everybody who is to be told; they are told beside the ticket, which does not wait for it. */
  notify(input: TicketNotice): Promise<void>;
}

/** The knowledge of the people: tried a few times, as no ticket waits for a folder. */
export interface MemoryActivities {
  recall(input: { readonly ticket: TicketId; readonly violations: readonly Violation[] }): Promise<RecalledKnowledge>;
  /** Drafts the post-mortem of a ticket that ended. What people wrote into an earlier draft stays. */
  learn(input: { readonly ticket: Ticket }): Promise<PostMortemDraftResult>;
}

/** A service made, broken and mended; for as long as that takes. */
export interface TrialActivities {
  /** What is recorded of a trial stays: it is run once, however often it is asked for. `number`: from 1 on. */
  runTrial(input: { readonly campaign: string; readonly number: number }): Promise<keyof CampaignTally>;
}

export interface TicketNotice {
  readonly ticket: TicketId;
  readonly kind: NoticeKind;
  readonly text: string;
  /** Missing in histories from version 0.1. */
  readonly severity?: Severity;
  /** Names of targets that are told whatever they listen to, and nobody else. Absent: whoever listens to the kind. */
  readonly to?: readonly string[];
}

export interface TurnOpened {
  readonly run: string;
  /** The other open tickets of the subject; none when the desk does not answer. */
  readonly others: readonly OtherTicket[];
}

/** Read-only: retried while nothing answers. */
export interface QueryActivities {
  /**
   * `about`: targets of the ticket; what is broken elsewhere is left out. Absent, as older versions ask: all is told. `expects`: the
   * class of cause that is looked into first; absent: none is.
   */
  lookAtPicture(input: {
    readonly ticket: TicketId;
    readonly id: EvidenceId;
    readonly about?: readonly Target[];
    readonly expects?: string;
  }): Promise<StateObservation>;
  look(input: { readonly ticket: TicketId; readonly id: EvidenceId; readonly call: Call }): Promise<Evidence>;
  /** One proof sample. */
  sample(
    input: ActionScope & {
      readonly cause: Proposal['cause'];
      readonly since: Instant;
      /** Absent, as older versions ask: everything speaks against a repair. */
      readonly concern?: TicketScope;
    },
  ): Promise<VerificationSample>;
  /** Names that a maintenance window may be on; empty when they cannot be told now. */
  targets(input: { readonly subject: string }): Promise<readonly string[]>;
  /** What became of an act whose outcome is unknown. `isGivenUp`: its worker was lost, and what has not begun by now never will. */
  settle(input: StepRef & { readonly plan: Step; readonly isGivenUp?: true }): Promise<StepReconciliation>;
}

export interface StateObservation {
  readonly run: string;
  readonly evidence: Evidence;
  readonly lines: readonly string[];
  /** How clients of the service are served, in a line; absent: nobody tells. */
  readonly clients?: string;
  /** Violations that hold in this very picture, without any grace. */
  readonly broken: readonly Violation[];
  /** Invariants that could not be judged. */
  readonly unknown: readonly string[];
  /** What code recognised in it as being as it should be. */
  readonly expected: readonly Expectation[];
  /** What is asked first about what is broken in it. Absent in histories of 0.1. */
  readonly firstLooks?: readonly Call[];
}

/** Pure code on what is kept: harmless to repeat. */
export interface ExamineActivities {
  /** Has the tools of an agent examine what it was given. `material`: hash of that evidence. */
  examine(input: {
    readonly agent: string;
    readonly id: EvidenceId;
    readonly material: string;
    /** What was measured for it. Absent: nothing was. */
    readonly measured?: readonly MeasuredEvidence[];
  }): Promise<ExaminationResult>;
}

/** An answer of Prometheus, by the hash under which it is kept. */
export interface MeasuredEvidence extends Omit<ObjectiveMeasurement, 'answer'> {
  readonly sha256?: string;
}

/** Read-only: retried while nothing answers. */
export interface MeasureActivities {
  /** What the deploy is held against of which the material tells; `null`: nothing is to be measured. */
  yardstick(input: { readonly material: string }): Promise<DeployCriteria | null>;
  /** How one objective was kept within that time. */
  measure(
    input: Omit<DeployCriteria, 'objectives'> & { readonly id: EvidenceId; readonly objective: Objective },
  ): Promise<Evidence>;
}

export interface ExaminationResult {
  readonly run: string;
  /** The whole report. */
  readonly evidence: Evidence;
  readonly report: AgentReport;
}

export interface ReasonerActivities {
  think(input: { readonly digest: ReasonerInput; readonly pictureSha: string }): Promise<ReasonerResult>;
}

export interface PolicyActivities {
  /** Expands a draft into steps and rules on it with current policy and fresh facts. */
  judge(input: PolicyEvaluationInput): Promise<PolicyEvaluation>;
}

export interface PlaybookActivities {
  /** The playbook of a service that an agent may have run for this cause; `null`: there is none. */
  playbookFor(input: {
    readonly subject: string;
    readonly agent: string;
    readonly cause: Cause;
  }): Promise<PlaybookMatch | null>;
}

export interface PlaybookMatch extends Pick<ProposalDraft, 'title' | 'effect' | 'risk'> {
  readonly name: string;
  readonly wouldHaveRefuted: string;
  /** How a repair of this service is proven. */
  readonly proof: VerificationRule;
}

export interface PolicyEvaluationInput extends ActionScope {
  readonly agent: string;
  readonly phase: string;
  readonly proposal: Omit<Proposal, 'steps'>;
  readonly drafts: ProposalDraft['steps'];
  /** What the decision card says before the plan. Absent: asked by 0.1. */
  readonly why?: readonly Section[];
  /** Why a person has to decide this time, whatever policy pre-approves. Absent: nothing speaks for that. */
  readonly askFirst?: string;
}

export interface PolicyEvaluation {
  readonly proposal: Proposal;
  readonly ruling: PolicyDecision;
  readonly steps: readonly StepPolicyDecision[];
  readonly basis: ApprovalFacts;
  readonly basisHash: string;
  /** Describes the group with the smallest quorum margin, for display. */
  readonly margin: string;
  /** Fingerprints that were broken in the facts it was ruled on. */
  readonly broken: readonly string[];
  readonly rate: { readonly times: number; readonly withinMs: number } | null;
  /** Classes of causes that must have been refuted first: it adds, moves or restarts capacity. Else empty. */
  readonly upstream: readonly string[];
  /** The run in which it was judged: it tells a reset. Absent in histories of 0.1, as is the next. */
  readonly run?: string;
  /** Who has to approve it. */
  readonly need?: ApprovalRequirement;
  /** The steps one by one, where a playbook was asked for. Absent: they are as they were asked for. */
  readonly drafts?: ProposalDraft['steps'];
}

/** Whose answers count, with the configuration of this moment. Retried until there is an answer. */
export interface AuthoriseActivities {
  authorise(input: AuthoriseInput): Promise<Authorisation>;
  authoriseRequest(input: RequestInput): Promise<RequestAuthorisation>;
}

/** An amendment, or a wish to open what was frozen or maintained. */
export interface RequestInput {
  readonly purpose: Exclude<SignaturePurpose, 'decision'>;
  readonly subject: string;
  /** What it is about, as it was signed. */
  readonly run: string;
  readonly request: UserMessage;
}

export type RequestAuthorisation =
  /** `signed`: by the person whom it names. */
  { readonly kind: 'counts'; readonly signed: boolean } | Extract<Authorisation, { kind: 'refused' }>;

export interface AuthoriseInput {
  readonly ticket: TicketId;
  readonly proposal: Proposal;
  readonly ruling: PolicyDecision['kind'];
  readonly basisHash: string;
  /** Absent: asked by an older version. */
  readonly basis?: ApprovalFacts;
  /** The run in which it was judged; absent: by an older version. */
  readonly run?: string;
  readonly decision: Decision;
  /** Those that counted so far. */
  readonly approvals: readonly Approval[];
}

export type Authorisation =
  /** A no, or enough approvals: those that count now. */
  | { readonly kind: 'counts'; readonly approvals: readonly Approval[] }
  /** A yes that counts, and is not enough. */
  | { readonly kind: 'more'; readonly approvals: readonly Approval[]; readonly need: ApprovalRequirement }
  /** It does not count. `code` is of the error registry. */
  | { readonly kind: 'refused'; readonly code: string; readonly reason: string }
  /** The ticket was reset since it asked: it has to ask again. */
  | { readonly kind: 'reset'; readonly reason: string };

/** Mutating: one attempt, ever. */
export interface ActionActivities {
  act(input: ActionInput): Promise<ActionOutcome>;
}

/** Who acts, and where. */
export interface ActionScope {
  readonly ticket: TicketId;
  /** The service that an agent acts on. Absent: that of the ticket. */
  readonly subject?: string;
}

/** Names one step of one proposal in one try; the journal key is made of it and of the run. */
export interface StepRef extends ActionScope {
  readonly proposal: ProposalId;
  readonly step: number;
  /** `undo`: the step that takes it back. */
  readonly try: number | 'undo';
}

export interface ActionInput extends StepRef {
  readonly agent: string;
  readonly cause: Proposal['cause'];
  readonly plan: Step;
  readonly lease: Lease;
  readonly basis: ApprovalFacts;
  /** `null`: it rests on a pre-approval. */
  readonly approvedBy: string | null;
  /** The answers it rests on, weighed again before it runs. Absent in histories of 0.1: one anonymous answer then. */
  readonly approvals?: readonly Approval[];
  /** The run in which it was approved. Absent in histories of 0.1. */
  readonly run?: string;
  /** Of a step that takes another one back: when that one ran. The approvals that held then cover this one, too. */
  readonly undoes?: Instant;
}

export type ActionOutcome =
  | {
      readonly outcome: 'ok' | 'failed';
      readonly exit: number | null;
      readonly journal: string;
      readonly reason: string;
      readonly tail: string;
      /** What it printed, when that is more than `tail`. */
      readonly printed?: Omit<Evidence, 'id'>;
    }
  /** Nothing ran: policy, basis, lease or precondition forbade it. */
  | {
      readonly outcome: 'refused';
      readonly journal: string;
      readonly reason: string;
      readonly changes: readonly string[];
    };

export interface StepReconciliation {
  readonly journal: string;
  /** What the host's journal says. */
  readonly entry: 'none' | 'running' | 'finished';
  readonly exit: number | null;
  /** Is the step's effect there? */
  readonly done: Verdict;
  readonly reason: string;
}

/** Bookkeeping of the budget: short, retried. */
export interface BudgetActivities {
  /** Tells a person. Each notice is told once, unless the worker dies right after it. */
  tellBudget(notice: BudgetNotice): Promise<void>;
}

export interface NoticeInput {
  readonly notification: Notification;
  /** Name of a target in medic.yaml. */
  readonly target: string;
}

/** Over the network, to systems that are not ours. */
export interface DeliverActivities {
  /** @returns what became of it, in words */
  deliver(input: NoticeInput): Promise<string>;
}
