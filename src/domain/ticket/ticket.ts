import type { AgentReport } from '../agents/agent-report.js';
import type { Approval, ApprovalRequirement } from '../approval/approval.js';
import type {
  ApprovalFacts,
  ManualStep,
  PolicyDecision,
  Proposal,
  Step,
  StepDraft,
  StepPolicyDecision,
} from '../approval/proposal.js';
import { type TicketChanges, UNREAD_CHANGES } from '../change-log/ticket-changes.js';
import type { Evidence } from '../diagnosis/evidence.js';
import type { Hypothesis } from '../diagnosis/hypothesis.js';
import type { RecalledKnowledge } from '../diagnosis/memory.js';
import type { Objection } from '../diagnosis/objection.js';
import { INITIAL_PROGRESS, type Progress } from '../diagnosis/progress.js';
import type { PastProposal } from '../diagnosis/reasoner-input.js';
import type { EarlierTodos, Todo, TodoNote } from '../diagnosis/todo.js';
import type { ObservedRecovery } from '../drift/recovery.js';
import type { Episodes } from '../episodes/state.js';
import { ALONE, type Place } from '../fleet/members.js';
import type { Instant, ProposalId, TicketId } from '../ids.js';
import type { FileOrigin, ReturnedChange } from '../lasting/origin.js';
import type { GitWait } from '../lasting/publication.js';
import { findWorst, type Severity, type Violation } from '../monitor/violation.js';
import type { SentPages } from '../paging/decide.js';
import type { AppliedRetry, ManualWork, RetryRequest } from './interventions.js';
import type { Limits, TicketUsage } from './limits.js';
import { ZERO_USAGE } from './limits.js';
import type { NoticeKind } from './notification.js';
import type { Phase } from './phases.js';
import { EMPTY_TIMELINE, type Timeline } from './timeline.js';
import type { VerificationResult, VerificationRule } from './verification.js';

/** The entire state of a ticket workflow. This plain object is passed in full through continue-as-new. */
export interface Ticket {
  readonly id: TicketId;
  readonly subject: string;
  readonly environment: string;
  readonly agent: string;
  readonly openedAt: Instant;
  readonly phase: Phase;
  readonly recurrenceOf: TicketId | null;
  /** The ticket that took over this one's violations. Set only for a duplicate. */
  readonly duplicateOf?: TicketId;
  readonly flapping: boolean;
  /** Omitted for an inquiry or an agent's task, and on a ticket of an earlier version until a symptom returns. */
  readonly episodes?: Episodes;
  /** Where the files of the latest plan that changes any come from. It is not part of the approval's hash. */
  readonly origins?: readonly FileOrigin[];
  /** Set if a change that this or an earlier ticket reverted has come back. The ticket then goes to a person. */
  readonly returned?: ReturnedChange;
  /** The steps of the repair that `returned` has undone. */
  readonly undone?: readonly AppliedStep[];
  /** Omitted if the ticket is never grouped with others. */
  readonly incident?: Place;
  /** The ticket that this one's investigation has found to have its cause, or its plan. It then waits for that one. */
  readonly explainedBy?: TicketId;
  /** The fingerprints of the symptoms that another ticket has, although they are in this one's scope. */
  readonly elsewhere?: readonly string[];
  /** Set only by version 0.3: the service whose outage this ticket is, or was, taken to be a symptom of. */
  readonly upstream?: Upstream;
  /** The page that was not sent, because an alert or another ticket has paged for the same fault. */
  readonly withheldPage?: {
    readonly kind: NoticeKind;
    readonly text: string;
    readonly severity?: Severity;
    readonly isLeftToAlert?: true;
  };
  /** Omitted until the ticket has paged. */
  readonly paged?: SentPages;
  /** The message of the worst violation, used as the incident's title. */
  readonly symptom: string;
  readonly severity: Severity;
  readonly violations: readonly Violation[];
  readonly cleared: readonly { readonly violation: Violation; readonly at: Instant }[];
  /** Omitted until the ticket's first turn or the first change in its symptoms. */
  readonly symptomLog?: SymptomLog;
  /** Related incidents and runbooks, looked up when the ticket was opened. Omitted if no lookup was made. */
  readonly memory?: RecalledKnowledge;
  /** The recent and related changes. Omitted on a ticket of an earlier version. */
  readonly changes?: TicketChanges;
  readonly turn: number;
  /** Hash of the model transcript so far, or `null` if there is none. */
  readonly transcript: string | null;
  readonly hypotheses: readonly Hypothesis[];
  readonly evidence: readonly Evidence[];
  readonly proposals: readonly PastProposal[];
  readonly pending: PendingProposal | null;
  /** The last ten messages explaining why Medic rejected a hypothesis or a suggested step, newest last. */
  readonly refusals: readonly string[];
  /** Feedback for the next turn. Outdated messages are dropped. Missing in tickets stored by Medic 0.1. */
  readonly objections?: readonly Objection[];
  readonly hints: readonly { readonly by: string; readonly text: string; readonly at: Instant }[];
  readonly progress: Progress;
  /** The kinds of cause that Medic knows for this service, such as `process-dead`. Empty if they were not recorded. */
  readonly causes: readonly string[];
  readonly limits: Limits;
  readonly spent: TicketUsage;
  /** Time spent waiting for people or while repairs were blocked. It does not count against the time limit. */
  readonly waitedMs: number;
  /**
   * Fingerprints of the violations that were active just before the first action, or that were later found to
   * be a separate fault. Any other violation may be a side effect of the repair.
   */
  readonly brokenBefore: readonly string[];
  /** Fingerprints of the violations that were active just before the most recent plan with a probe ran. */
  readonly failingBeforePlan?: readonly string[];
  /** Steps that are in effect, in execution order, for rollback. */
  readonly applied: readonly AppliedStep[];
  /** One authorisation per plan in `applied`. Missing if nothing ran or an older version ran the steps. */
  readonly permits?: readonly StepAuthorization[];
  /** Once an action has or may have started, the ticket can close only after Medic verifies the recovery. */
  readonly firstActAt: Instant | null;
  readonly lastActAt: Instant | null;
  readonly proof: {
    readonly result: VerificationResult;
    readonly causeGone: boolean | 'unknown';
    readonly at: Instant;
    /**
     * Set if the repair seems to have worked, but the ticket could not be resolved because an alert had not cleared or a
     * different failure appeared. The repair is verified again once that obstacle is gone.
     */
    readonly blockedBy?: 'alert' | 'new-failure';
    /** Set if evidence ended the verification before its full window had passed. */
    readonly isEarly?: true;
  } | null;
  /** Set while verification waits for a published repair to be merged and synced. */
  readonly gitWait?: GitWait;
  /** When verification first saw the service healthy. It is withdrawn if a later sample is not. */
  readonly restoredAt?: Instant;
  /** Set if the ticket closed because someone had stopped its node, which was still down. */
  readonly isLeftStopped?: true;
  /** The remaining work that was noted so far. A new diagnosis does not discard it. */
  readonly todoNotes?: readonly TodoNote[];
  /** What the ticket put on the list when it last closed. */
  readonly todos?: readonly Todo[];
  /** What was open on the service's list when the investigation began. */
  readonly earlierTodos?: EarlierTodos;
  /** The last proposal that was verified again because the service recovered after the first verification. */
  readonly reverifiedProposal?: number;
  /** The hypothesis behind the last plan that ran, as it stood then. Later turns no longer see its evidence. */
  readonly repairedCause?: Hypothesis;
  readonly retryRequest?: RetryRequest;
  readonly retry?: AppliedRetry;
  /** The latest sign that a person is working on the fault. */
  readonly manualWork?: ManualWork;
  /** When an apparent recovery without a repair last failed verification, so that it is not verified again. */
  readonly failedRecovery?: Instant;
  /** Set if the ticket was resolved by a person's work and not by Medic's repair. */
  readonly fixedBy?: ManualWork;
  /** Set when the ticket closes, if its symptoms cleared without a step of Medic's. */
  readonly recovery?: ObservedRecovery;
  /** Set while the ticket is escalated because the shared storage was lost. It is the transition for its return. */
  readonly awaitsStore?: 'resumed' | 'resumedVerifying';
  readonly brief: string | null;
  /** The user who took over the ticket. Omitted while Medic owns it. */
  readonly taken?: Takeover;
  readonly trail: Timeline;
  /** Set if this ticket is for an agent run, which examines supplied input instead of a service. */
  readonly agentRun?: AgentRun;
  /** The agent's findings. Omitted if it has not finished or the ticket is an incident. */
  readonly report?: AgentReport;
  /** A model's explanation of the agent's findings, if there is one. */
  readonly explained?: string;
}

export interface Upstream {
  readonly service: string;
  /** `null` until the upstream's monitor has opened one. */
  readonly ticket: TicketId | null;
  /** What was observed of it, such as `The only node is down.` */
  readonly impact: string;
  /** `recovering` gives the dependent service time to follow. After that, the wait is `over`. */
  readonly state: 'down' | 'recovering' | 'over';
}

/** Tracks the symptoms that a ticket has handled, so that each one reopens it only once. */
export interface SymptomLog {
  /** The severity at which each symptom was investigated or reported to a person, by fingerprint. */
  readonly handled: Readonly<Record<string, Severity>>;
  /** New or worse symptoms that the current diagnosis does not account for. */
  readonly unhandled: readonly Violation[];
  readonly reopenCount: number;
  /** Time at which the ticket was last reopened. Earlier diagnoses and query results describe a different fault. */
  readonly reopenedAt?: Instant;
}

/** The file or event that the agent examines is stored as the ticket's first piece of evidence. */
export interface AgentRun {
  /** The user who reads the result, or `null` if an event was routed to the agent and no one is waiting. */
  readonly askedBy: string | null;
  /** The reason that the input went to a person instead of an agent. Omitted if an agent examines it. */
  readonly unrouted?: string;
  /** Where Medic carries out a step of the agent's plan, and how to verify it. Omitted until there is one. */
  readonly actsOn?: { readonly subject: string; readonly proof: VerificationRule };
}

export interface Takeover {
  readonly by: string;
  readonly reason: string;
  readonly at: Instant;
}

export interface AppliedStep extends Step {
  /** The step's proposal, its 1-based position and the time that it ran. Missing if an older version ran it. */
  readonly ran?: { readonly proposal: ProposalId; readonly step: number; readonly at: Instant };
}

/** The authorisation to run a step. It also covers the step's rollback, which was approved as part of the same plan. */
export interface StepAuthorization
  extends Pick<PendingProposal, 'approvalFacts' | 'rate' | 'approvedBy' | 'approvals' | 'run'> {
  readonly proposal: Pick<Proposal, 'id' | 'number' | 'cause'>;
}

/** The proposal that is being evaluated, awaiting approval or running. */
export interface PendingProposal {
  readonly proposal: Proposal;
  /** The steps as originally requested, kept so that the policy can evaluate them again if the cluster changes. */
  readonly drafts: readonly StepDraft[];
  /** The checks whose failure on the plan's node is to be expected until the plan has run. */
  readonly expectedChecks?: readonly string[];
  /** `null` until policy has evaluated the proposal. */
  readonly ruling: PolicyDecision | null;
  readonly approvalFacts: ApprovalFacts;
  readonly basisHash: string;
  /** The rate limit of the plan's pre-approval. It is enforced when the ticket asks for a lease. */
  readonly rate: { readonly times: number; readonly withinMs: number } | null;
  readonly expiresAt: Instant | null;
  readonly approvedBy: string | null;
  /**
   * The workflow run that its approvals are signed for. This field and the following ones are missing in workflow
   * histories from older versions of Medic, which did not validate approvals.
   */
  readonly run?: string;
  readonly need?: ApprovalRequirement;
  readonly approvals?: readonly Approval[];
  /** Accepted approval signatures cannot be reused, even if approval is requested again. */
  readonly usedSignatures?: readonly string[];
  /** How often policy had to evaluate the plan again, because conditions changed after its approval. */
  readonly rejudged: number;
  /** Number of steps that ran before the plan stopped, if any. Only the remaining steps are stored here. */
  readonly ran?: number;
  /** The commands of each step and the policy decision on them. Omitted until policy has evaluated the proposal. */
  readonly steps?: readonly StepPolicyDecision[];
  /** Describes the replica group that is closest to losing quorum. Omitted until policy has evaluated it. */
  readonly margin?: string;
  /** What the ticket hands over if the policy refuses the plan. */
  readonly manualSteps?: readonly ManualStep[];
  /** Changes since a user last saw the plan. Omitted if it has not been seen or nothing changed. */
  readonly changes?: readonly string[];
  /** The original plan that this proposal amends. It is kept until policy has evaluated the amendment. */
  readonly amends?: PendingProposal;
  /** Why the fleet's gate did not let this pre-approved plan run unattended. */
  readonly stoppedBy?: string;
  /** Set if a person submitted this plan for an escalated ticket and the policy has not evaluated it yet. */
  readonly isNewOwnPlan?: true;
}

export interface NewTicketInput {
  readonly id: TicketId;
  readonly subject: string;
  readonly at: Instant;
  readonly violations: readonly Violation[];
  readonly recurrenceOf: TicketId | null;
  /** True if this target had too many tickets in the last hour. The ticket is escalated with no attempt at a repair. */
  readonly flapping: boolean;
  readonly episodes?: Episodes;
  readonly returned?: ReturnedChange;
  readonly elsewhere?: Ticket['elsewhere'];
}

/** The settings that govern a ticket. They are read once at its start and recorded. */
export interface TicketSettings {
  /** Such as `redis`. Missing in tickets from older versions, which used the service's name as its type. */
  readonly type?: string;
  readonly environment: string;
  readonly agent: string;
  readonly limits: Limits;
  readonly causes: readonly string[];
  /** Set if the gate groups the ticket into incidents, which it does not for an inquiry or an agent's task. */
  readonly joinsIncidents?: true;
  /** Set if the ticket reads the change log. Missing in tickets from older versions. */
  readonly listsChanges?: true;
  /** The task queue of the service's owner at that time. Set only if there may be several workers. */
  readonly ownerQueue?: string;
  /** The deployment-specific parts of the model's prompt. Missing in tickets from older versions. */
  readonly promptInputs?: PromptInputs;
  /** Settings for displaying the ticket in the Temporal UI. Missing in tickets from older versions. */
  readonly temporalUi?: {
    /** The command that runs Medic, such as `medic`. */
    readonly command: string;
    /** The options that every command needs to find this instance, such as ` --home /srv/medic`. */
    readonly options?: string;
    /** The address of a ticket's web page, up to the ticket's ID. Omitted if Medic serves no page. */
    readonly ticketsUrl?: string;
    /** True if the namespace has the search attribute that says why a ticket needs a person. */
    readonly hasNeedsAttribute: boolean;
  };
}

/** The parts of a model's prompt that depend on the deployment. Replays of the ticket build their prompt from them. */
export interface PromptInputs {
  readonly hosts: readonly string[];
  /** The command lines that the model is shown for querying hosts. */
  readonly hostQueries: readonly string[];
  readonly tools: readonly string[];
  readonly playbooks: readonly {
    readonly name: string;
    readonly cures: readonly string[];
    readonly title?: string;
    readonly outline?: readonly string[];
  }[];
  /** Deployment-specific text that is appended to the built-in description of the service in the model's prompt. */
  readonly extraContext: string;
  /** Set if no host allows more than this. */
  readonly stepAccess?: 'read' | 'restart';
}

export const listPromptPlaybooks = ({
  playbooks = [],
}: Partial<Pick<PromptInputs, 'playbooks'>>): PromptInputs['playbooks'] =>
  playbooks.map(({ name, cures, title, outline }) => ({ name, cures, title, outline }));

export function openTicket(input: NewTicketInput, admission: TicketSettings): Ticket {
  const worst = findWorst(input.violations);
  return {
    id: input.id,
    subject: input.subject,
    environment: admission.environment,
    agent: admission.agent,
    openedAt: input.at,
    phase: 'filed',
    recurrenceOf: input.recurrenceOf,
    flapping: input.flapping,
    ...(input.episodes && { episodes: input.episodes }),
    ...(input.returned && { returned: input.returned, origins: [input.returned] }),
    ...(input.elsewhere && { elsewhere: input.elsewhere }),
    ...(admission.joinsIncidents && { incident: ALONE }),
    ...(admission.listsChanges && { changes: UNREAD_CHANGES }),
    symptom: worst?.message ?? 'no symptom was given',
    severity: worst?.severity ?? 'info',
    violations: input.violations,
    cleared: [],
    turn: 0,
    transcript: null,
    hypotheses: [],
    evidence: [],
    proposals: [],
    pending: null,
    refusals: [],
    hints: [],
    progress: INITIAL_PROGRESS,
    // Ticket settings in older workflow histories have no list of causes.
    causes: admission.causes ?? [],
    limits: admission.limits,
    spent: ZERO_USAGE,
    waitedMs: 0,
    brokenBefore: [],
    applied: [],
    firstActAt: null,
    lastActAt: null,
    proof: null,
    brief: null,
    trail: EMPTY_TIMELINE,
  };
}

export const listAllViolations = (ticket: Pick<Ticket, 'violations' | 'cleared'>): readonly Violation[] => [
  ...ticket.violations,
  ...ticket.cleared.map(({ violation }) => violation),
];

/** The start of the ticket's earliest violation, whether active or cleared. */
export const getIncidentStart = ({ violations, cleared, openedAt }: Ticket): Instant =>
  listAllViolations({ violations, cleared })
    .map(({ since }) => since)
    .sort()[0] ?? openedAt;

/** Like `getIncidentStart`, but for the latest episode. */
export function getSymptomStart(ticket: Ticket): Instant {
  const { episodes, violations } = ticket;
  if (!episodes || (episodes.restartedAt.length === 0 && episodes.count === 1)) return getIncidentStart(ticket);
  return violations.map(({ since }) => since).sort()[0] ?? episodes.since;
}

export const getTicketTarget = (ticket: Ticket): string | null =>
  listAllViolations(ticket).find(({ target }) => target !== null)?.target ?? null;

/** Returns the cause class that past incidents suggest, unless anything in this ticket contradicts it. */
export function getExpectedCause({ memory, hypotheses, proposals, refusals }: Ticket): string | null {
  const likely = memory?.likely;
  if (likely === undefined || proposals.length > 0 || refusals.length > 0) return null;
  const same = hypotheses.filter(({ cause }) => cause.class === likely);
  return same.length > 0 && same.every(({ status }) => status === 'refuted') ? null : likely;
}
