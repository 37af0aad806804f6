import type { Approval, ApprovalRequirement } from '../src/domain/approval/approval.js';
import type { ApprovalFacts, PolicyDecision, Proposal, StepPolicyDecision } from '../src/domain/approval/proposal.js';
import type { BudgetNotice } from '../src/domain/budget/budget-notice.js';
import type { Ceilings } from '../src/domain/budget/ceilings.js';
import type { Ledger } from '../src/domain/budget/ledger-state.js';
import type { Reservation } from '../src/domain/budget/reservation.js';
import type { OtherTicket } from '../src/domain/diagnosis/reasoner-input.js';
import type {
  ActionRunFilter,
  DispatcherState,
  LeaseRelease,
  LeaseRequest,
  LeaseResponse,
  TicketClosure,
  TicketReopening,
} from '../src/domain/dispatch/dispatcher.js';
import type { Instant, ProposalId, TicketId } from '../src/domain/ids.js';
import type { Report, Violation } from '../src/domain/monitor/violation.js';
import type { Notification } from '../src/domain/ticket/notification.js';
import type {
  AgentRun,
  CarriedTicket,
  NewTicketInput,
  Takeover,
  Ticket,
  TicketSettings,
} from '../src/domain/ticket/ticket.js';
import type { TimelineEvent } from '../src/domain/ticket/timeline.js';
import type { VerificationRule } from '../src/domain/ticket/verification.js';
import type { EscalationLevel, ScheduledWaitEvent } from '../src/domain/ticket/waits.js';

/**
 * What workflows and clients say to each other, and the names of all; what workflows ask of activities is in
 * activity-contract.ts. Types and names only: this file is imported by workflows, activities and clients, and must stay free of
 * code that a workflow may not run.
 */

// ---- workflow ids and types ----

export const getMonitorId = (subject: string): string => `patrol/${subject}`;
export const getDispatcherId = (subject: string): string => `desk/${subject}`;
/** One ledger for each instance. */
export const BUDGET_ID = 'budget/instance';
/** One notification to one target. */
export const getNoticeId = ({ event }: Notification, target: string): string => `notice/${event}/${target}`;
/** Trials of an evaluation, one after the other. */
export const getCampaignId = (name: string): string => `campaign/${name}`;
export const WORKFLOWS = {
  patrol: 'patrol',
  desk: 'desk',
  ticket: 'ticket',
  budget: 'budget',
  notice: 'notice',
  campaign: 'campaign',
} as const;

/** Task queues below the instance's prefix. `watch` has its own, so that a busy worker never blinds the patrol. */
export const getTaskQueues = (prefix: string) => ({ main: prefix, watch: `${prefix}-watch` });

/** Search attributes, all Keyword. */
export const SEARCH_ATTRIBUTES = ['MedicPhase', 'MedicSubject', 'MedicSeverity', 'MedicCause', 'MedicTarget'] as const;

// ---- workflow inputs ----

export interface MonitorInput {
  readonly subject: string;
  /** Task queue of the `watch` activity. */
  readonly watchQueue: string;
  /** After so long without a beat its worker counts as dead. Absent: 5 s. */
  readonly heartbeatMs?: number;
}

export interface DispatcherInput {
  readonly subject: string;
  /** First number to give out when the desk is new: one above what the archive holds. */
  readonly firstNumber: number;
  /** How long a resolved ticket is watched for its recurrence. */
  readonly recurrenceMs: number;
  /** State carried through continue-as-new. */
  readonly carried?: { readonly v: 1; readonly state: DispatcherState };
}

export interface TicketInput {
  readonly filing: NewTicketInput;
  readonly admission: TicketSettings;
  readonly times: TicketTimes;
  /** An agent examines what it was given. Absent: this is an incident of a service. */
  readonly errand?: AgentRun;
  /** State carried through continue-as-new. */
  readonly carried?: { readonly v: 1; readonly ticket: CarriedTicket };
}

/** The budget of an instance begins empty; ceilings come with each reservation. */
export interface BudgetInput {
  /** State carried through continue-as-new. */
  readonly carried?: { readonly v: 1; readonly ledger: Ledger; readonly untold: readonly BudgetNotice[] };
}

export interface CampaignInput {
  readonly name: string;
  /** Each trial in words, in their order. What it is stands in the files of the campaign. */
  readonly trials: readonly string[];
  /** So many at once; absent: one after the other. */
  readonly parallel?: number;
  /** Carried through continue-as-new. */
  readonly ended?: CampaignTally;
}

/** Trials that have ended, by what they came to. */
export interface CampaignTally {
  readonly won: number;
  readonly lost: number;
  /** They say nothing about anybody. */
  readonly void: number;
}

/** What a ticket workflow returns. */
export interface TicketResult {
  readonly ticket: TicketId;
  readonly phase: string;
  readonly proof: Ticket['proof'];
  readonly report: string;
}

/** The waits of one ticket; from the profile and the configuration, recorded at its start. */
export interface TicketTimes {
  readonly proof: VerificationRule;
  readonly stabilityMs: number;
  /** A reminder while a person is awaited. */
  readonly remindMs: number;
  /** An unanswered proposal expires. */
  readonly expireMs: number;
  /** A frozen or held subject is asked again. */
  readonly gateRetryMs: number;
  /** How long a gate may stay shut before a person is told. */
  readonly gateGiveUpMs: number;
  /** Who is told in addition while nobody answers, the earliest first. Absent: nobody. */
  readonly escalation?: readonly EscalationLevel[];
  /** The first turn begins so much later, as many tickets were filed at the same time. Absent: at once. */
  readonly beginAfterMs?: number;
}

// ---- messages ----

/** Update `decide` (and the signal of the same name for tools that can only signal). */
export interface Decision {
  readonly proposal: ProposalId;
  readonly answer: 'approve' | 'deny';
  readonly by: string;
  readonly note: string;
  readonly basisHash: string;
  /** Until when it may be acted on; a signed answer always says so. */
  readonly expiresAt?: Instant;
  /** Over all of the above, and whatever else is said here (`src/domain/approval/approval.ts`). Absent: anonymous. */
  readonly signature?: string;
}

export interface Hint {
  readonly by: string;
  readonly text: string;
}

/** Signals `abort`, `close` and `take`. */
export interface StopSignal {
  readonly by: string;
  readonly reason: string;
  /** Of `abort`: a running command is ended at once. Absent: it is let to end, and nothing begins after it. */
  readonly kill?: boolean;
  /** Of `abort`: what was done is taken back first. Absent: it stays as it is. */
  readonly undo?: boolean;
}

/** Signal `sighting` from the desk: symptoms that are new or more severe, and those that cleared. */
export interface ViolationUpdate {
  readonly at: Instant;
  readonly added: readonly Violation[];
  readonly cleared: readonly Violation[];
}

/** Signal `closed` from a ticket to its desk. */
export type TicketClosed = TicketClosure;

export const MESSAGES = {
  decide: 'decide',
  amend: 'amend',
  take: 'take',
  hint: 'hint',
  abort: 'abort',
  close: 'close',
  sighting: 'sighting',
  report: 'report',
  closed: 'closed',
  reopened: 'reopened',
  lease: 'lease',
  release: 'release',
  freeze: 'freeze',
  unfreeze: 'unfreeze',
  maintain: 'maintain',
  endMaintenance: 'endMaintenance',
  reserve: 'reserve',
  settle: 'settle',
} as const;

/** Signal to the desk: a closed ticket was reset and runs again. */
export type TicketReopened = TicketReopening;

export const QUERIES = {
  status: 'status',
  board: 'board',
  trail: 'trail',
  ticket: 'ticket',
  desk: 'desk',
  ledger: 'ledger',
} as const;

/** Query `status`: one row of `medic tickets`, and what `show` begins with. */
export interface TicketStatus {
  readonly ticket: TicketId;
  readonly subject: string;
  readonly phase: string;
  readonly severity: string;
  readonly symptom: string;
  /** Set when `symptom` has recovered on an open ticket: the worst active symptom, or `recovered: ...` if none is left. */
  readonly current?: string;
  /** What earlier incidents and runbooks tell of it, a line each; absent: nothing. */
  readonly known?: readonly string[];
  readonly openedAt: Instant;
  readonly belief: { readonly cause: string; readonly confidence: number } | null;
  readonly waitsFor: string;
  readonly pending: {
    readonly proposal: Proposal;
    readonly ruling: PolicyDecision | null;
    readonly basis: ApprovalFacts;
    readonly basisHash: string;
    readonly expiresAt: Instant | null;
    /** The run that a signed answer has to name. */
    readonly run: string;
    /** Who has to say yes. */
    readonly need: ApprovalRequirement | null;
    /** Approvals that count so far, where more than one is needed. */
    readonly approvals: readonly Approval[];
    /** What each step would run, flattened. */
    readonly steps?: readonly StepPolicyDecision[];
    /** Description of the group with the smallest quorum margin. */
    readonly margin?: string;
    /** What changed since a person last saw it. */
    readonly changes?: readonly string[];
  } | null;
  /** What happens, and when, if nobody answers. Absent: nobody is awaited. */
  readonly ahead?: readonly ScheduledWaitEvent[];
  /** The person who has it. */
  readonly taken?: Takeover;
  readonly violations: readonly Violation[];
  readonly spent: Ticket['spent'];
  readonly proof: Ticket['proof'];
  readonly brief: string | null;
  /** It is the run of an agent, and of no subject. */
  readonly isErrand?: true;
}

/** One row of `medic tickets`, which stands with the workflow as memo `row`. */
export interface TicketRow
  extends Pick<TicketStatus, 'ticket' | 'phase' | 'symptom' | 'openedAt' | 'belief' | 'waitsFor' | 'current'> {
  readonly pending: { readonly expiresAt: Instant | null } | null;
}

/** What lists show of a desk, as memo `holds`: whether somebody holds anything back, so that it is worth asking. */
export interface DispatcherHolds {
  readonly back: boolean;
}

/** Names of memos. */
export const MEMO_KEYS = { ticket: 'row', desk: 'holds' } as const;

/** Query `trail(after)`: the events with a higher sequence number. */
export type TimelineQueryResult = readonly TimelineEvent[];

/**
 * Sinks: the story as it happens. Registered as no-ops where nobody listens. `began`: when the trouble did, as whoever listens may
 * have come in the middle of it.
 */
export type NarrativeSinks = {
  story: { event(ticket: TicketId, event: TimelineEvent, began: Instant): void };
};

/** What activities ask of a desk; carried out by a Temporal client. */
export interface DispatcherPort {
  report(report: Report): Promise<void>;
  lease(request: LeaseRequest): Promise<LeaseResponse>;
  release(input: { readonly subject: string } & LeaseRelease): Promise<void>;
  /** Runs of an action on a target within the time, over all tickets. */
  recentRuns(of: ActionRunFilter & { readonly subject: string }): Promise<number>;
  /** Tickets of the subject whose workflow runs; none when the desk does not answer. */
  openTickets(subject: string): Promise<readonly OtherTicket[]>;
}

/** Update `reserve`: what is asked for, and the ceilings of the present configuration, which are in force at once. */
export interface ReserveRequest {
  readonly reservation: Reservation;
  readonly ceilings: Ceilings;
}
