import type { AgentReport } from '../agents/agent-report.js';
import type { Approval, ApprovalNeed } from '../approval/approval.js';
import type { Basis, Proposal, Ruling, Step, StepDraft, StepRuling } from '../approval/proposal.js';
import type { PastProposal } from '../diagnosis/digest.js';
import type { Evidence } from '../diagnosis/evidence.js';
import type { Hypothesis } from '../diagnosis/hypothesis.js';
import type { Recollection } from '../diagnosis/memory.js';
import type { Objection } from '../diagnosis/objection.js';
import { NOTHING_NOTED, type Progress } from '../diagnosis/progress.js';
import type { Instant, ProposalId, TicketId } from '../ids.js';
import { findWorst, type Severity, type Violation } from '../monitor/violation.js';
import type { Limits, Spent } from './limits.js';
import { NOTHING_SPENT } from './limits.js';
import type { Phase } from './phases.js';
import type { ProofResult, ProofRule } from './proof.js';
import { EMPTY_TRAIL, type Trail } from './trail.js';

/** One incident. Everything a ticket workflow remembers; a plain value, carried whole through continue-as-new. */
export interface Ticket {
  readonly id: TicketId;
  readonly subject: string;
  readonly environment: string;
  readonly agent: string;
  readonly openedAt: Instant;
  readonly phase: Phase;
  readonly recurrenceOf: TicketId | null;
  readonly flapping: boolean;
  /** The worst violation's message: what people call this incident. */
  readonly symptom: string;
  readonly severity: Severity;
  readonly violations: readonly Violation[];
  readonly cleared: readonly { readonly violation: Violation; readonly at: Instant }[];
  /** Absent until the first turn or the first change of its symptoms. */
  readonly symptomLog?: SymptomLog;
  /** What was known of it when it was filed. Absent: nothing was looked up. */
  readonly memory?: Recollection;
  readonly turn: number;
  /** Hash of the conversation with the model so far; `null`: there is none. */
  readonly transcript: string | null;
  readonly board: readonly Hypothesis[];
  readonly evidence: readonly Evidence[];
  readonly proposals: readonly PastProposal[];
  readonly pending: Pending | null;
  /** What was sent back to the reasoner, the newest last; the last ten. */
  readonly refusals: readonly string[];
  /** Those of it that stand. Absent in tickets of 0.1. */
  readonly objections?: readonly Objection[];
  readonly hints: readonly { readonly by: string; readonly text: string; readonly at: Instant }[];
  /** Whether its turns still bring something new. */
  readonly progress: Progress;
  /** The subject's closed list of cause classes; empty: it was not recorded. */
  readonly causes: readonly string[];
  readonly limits: Limits;
  readonly spent: Spent;
  /** Time spent waiting for people and for the gate; it does not count against the wall limit. */
  readonly waitedMs: number;
  /** What was broken right before the first act: what is new after it makes it *worse*. */
  readonly brokenBefore: readonly string[];
  /** Steps whose effect is there, for undoing; the last one ran last. */
  readonly applied: readonly Applied[];
  /** What they ran under, once for each plan. Absent: nothing ran, or an older version ran it. */
  readonly permits?: readonly Permit[];
  /** Set at the first act that may have started; from then on a clear is evidence, never an end. */
  readonly firstActAt: Instant | null;
  readonly lastActAt: Instant | null;
  readonly proof: {
    readonly result: ProofResult;
    readonly causeGone: boolean | 'unknown';
    readonly at: Instant;
  } | null;
  readonly brief: string | null;
  /** The person who has it; absent: nobody, it is Medic's. */
  readonly taken?: Taken;
  readonly trail: Trail;
  /** Set where an agent examines what it was given, instead of a service. */
  readonly errand?: Errand;
  /** What it found. Absent: it is not done, or this is an incident. */
  readonly report?: AgentReport;
  /** What a model made of it; absent: none did. */
  readonly explained?: string;
}

/** Which symptoms a ticket has dealt with, so that each one reopens it only once. */
export interface SymptomLog {
  /** By fingerprint: the severity at which a symptom was investigated or reported to a person. */
  readonly handled: Readonly<Record<string, Severity>>;
  /** New or worse symptoms that the current diagnosis does not account for. */
  readonly unhandled: readonly Violation[];
  readonly reopenCount: number;
  /** Diagnoses and query results from before this time describe a different fault. */
  readonly reopenedAt?: Instant;
}

/** One run of an agent. What it was given is the first evidence of the ticket. */
export interface Errand {
  /** Who asked for it and reads the answer; `null`: it was routed there, and nobody waits. */
  readonly askedBy: string | null;
  /** Why no agent has it, but a person. Absent: its agent examines it. */
  readonly unrouted?: string;
  /** The service on which a step of its plan is carried out, and how that is proven there. Absent: none so far. */
  readonly actsOn?: { readonly subject: string; readonly proof: ProofRule };
}

/** Who took a ticket over. */
export interface Taken {
  readonly by: string;
  readonly reason: string;
  readonly at: Instant;
}

/** A step that ran. */
export interface Applied extends Step {
  /** Its place in the plan it belongs to, from 1, and when it ran. Absent: an older version ran it. */
  readonly ran?: { readonly proposal: ProposalId; readonly step: number; readonly at: Instant };
}

/** What a step runs under. It covers taking the step back as well: its inverse stood in the plan, and in the basis. */
export interface Permit extends Pick<Pending, 'basis' | 'rate' | 'approvedBy' | 'approvals' | 'run'> {
  readonly proposal: Pick<Proposal, 'id' | 'number' | 'cause'>;
}

/** The proposal that is being ruled on, waits for an answer, or runs. */
export interface Pending {
  readonly proposal: Proposal;
  /** The steps as they were asked for, to judge them anew when the facts changed. */
  readonly drafts: readonly StepDraft[];
  /** `null` until it is judged. */
  readonly ruling: Ruling | null;
  readonly basis: Basis;
  readonly basisHash: string;
  /** Rate of the pre-approval it rests on, for the gate. */
  readonly rate: { readonly times: number; readonly withinMs: number } | null;
  readonly expiresAt: Instant | null;
  readonly approvedBy: string | null;
  /** The run in which it was judged. Like the rest below absent in histories from before approvals were weighed. */
  readonly run?: string;
  readonly need?: ApprovalNeed;
  /** Those that count so far. */
  readonly approvals?: readonly Approval[];
  /** Signatures that have counted: each does once, also when the proposal is asked again. */
  readonly usedSignatures?: readonly string[];
  /** How often its facts had changed when it was to run. */
  readonly rejudged: number;
  /** Steps of the plan that ran before it stopped; only what is left of it stands here. Absent: none. */
  readonly ran?: number;
  /** What each step would run, flattened; absent until it is judged. */
  readonly steps?: readonly StepRuling[];
  /** The tightest group in words; absent until it is judged. */
  readonly margin?: string;
  /** What changed since a person last saw it; absent: it was not seen, or nothing did. */
  readonly changes?: readonly string[];
  /** The plan that a person amended, until the amendment is ruled on. */
  readonly amends?: Pending;
}

/** What the desk hands over when it files a ticket. */
export interface Filing {
  readonly id: TicketId;
  readonly subject: string;
  readonly at: Instant;
  readonly violations: readonly Violation[];
  readonly recurrenceOf: TicketId | null;
  /** Too many tickets for this target within the hour: a person looks, nothing is tried again. */
  readonly flapping: boolean;
}

/** Under which rules it is treated: read once, at its start, and recorded. */
export interface Admission {
  /** Kind of its service, `redis`. Absent in tickets of older versions: the subject was named for it. */
  readonly type?: string;
  readonly environment: string;
  readonly agent: string;
  readonly limits: Limits;
  /** The subject's closed list of cause classes. */
  readonly causes: readonly string[];
  /** Absent in tickets of older versions. */
  readonly promptInputs?: PromptInputs;
}

/** The parts of a model's prompt that depend on the deployment. Replays of the ticket build their prompt from them. */
export interface PromptInputs {
  readonly hosts: readonly string[];
  /** The command lines that the model is shown for querying hosts. */
  readonly hostQueries: readonly string[];
  readonly tools: readonly string[];
  readonly playbooks: readonly { readonly name: string; readonly cures: readonly string[] }[];
  /** The text that follows the built-in description of the service. */
  readonly extraContext: string;
}

export function openTicket(filing: Filing, admission: Admission): Ticket {
  const worst = findWorst(filing.violations);
  return {
    id: filing.id,
    subject: filing.subject,
    environment: admission.environment,
    agent: admission.agent,
    openedAt: filing.at,
    phase: 'filed',
    recurrenceOf: filing.recurrenceOf,
    flapping: filing.flapping,
    symptom: worst?.message ?? 'no violation was given',
    severity: worst?.severity ?? 'info',
    violations: filing.violations,
    cleared: [],
    turn: 0,
    transcript: null,
    board: [],
    evidence: [],
    proposals: [],
    pending: null,
    refusals: [],
    hints: [],
    progress: NOTHING_NOTED,
    // An admission of an older history has no list.
    causes: admission.causes ?? [],
    limits: admission.limits,
    spent: NOTHING_SPENT,
    waitedMs: 0,
    brokenBefore: [],
    applied: [],
    firstActAt: null,
    lastActAt: null,
    proof: null,
    brief: null,
    trail: EMPTY_TRAIL,
  };
}

/** A ticket as it comes through continue-as-new; one of an older version has no progress and no list of causes. */
export type CarriedTicket = Omit<Ticket, 'progress' | 'causes'> & Partial<Pick<Ticket, 'progress' | 'causes'>>;

export const resumeTicket = (carried: CarriedTicket): Ticket => ({ progress: NOTHING_NOTED, causes: [], ...carried });

/** All that it ever had: what holds, then what cleared. */
export const everyViolation = ({
  violations,
  cleared,
}: Pick<Ticket, 'violations' | 'cleared'>): readonly Violation[] => [
  ...violations,
  ...cleared.map(({ violation }) => violation),
];

/** When the trouble began: with the earliest of its violations, cleared ones too. */
export const beganAt = ({ violations, cleared, openedAt }: Ticket): Instant =>
  everyViolation({ violations, cleared })
    .map(({ since }) => since)
    .sort()[0] ?? openedAt;

/** Target of its violations, for search attributes and the desk; `null` while all are untargeted. */
export const targetOf = (ticket: Ticket): string | null =>
  everyViolation(ticket).find(({ target }) => target !== null)?.target ?? null;

/**
 * The class of the cause that it most likely has by what is remembered, while nothing that was seen or tried in this ticket speaks
 * against it; `null`: everything is looked into alike.
 */
export function expectedCause({ memory, board, proposals, refusals }: Ticket): string | null {
  const likely = memory?.likely;
  if (likely === undefined || proposals.length > 0 || refusals.length > 0) return null;
  const same = board.filter(({ cause }) => cause.class === likely);
  return same.length > 0 && same.every(({ status }) => status === 'refuted') ? null : likely;
}
