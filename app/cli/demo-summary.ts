import type { ExpectedOutcome, FaultPresence } from '../../chaos/protocol.js';
import { type Instant, msBetween, type TicketId } from '../../src/domain/ids.js';
import type { ProfileName } from '../../src/domain/profile.js';
import type { TimelineEvent } from '../../src/domain/ticket/timeline.js';
import type { VerificationResult } from '../../src/domain/ticket/verification.js';
import type { TicketStatus } from '../../workflows/contract.js';

/**
 * The outcome of the demo, based on the ticket and on whether the fault injector finds the fault gone. `other` means
 * that none of the named outcomes applies.
 */
export type DemoOutcome = ExpectedOutcome['kind'] | 'other';

/**
 * The output of `demo --summary FILE`. Times are in ms since the fault was confirmed, or `null` if that stage was not
 * reached.
 */
export interface DemoSummary {
  readonly fault: string;
  /** The ticket's ID, or `null` if no ticket was opened, in which case `phase` is `none`. */
  readonly ticket: TicketId | null;
  readonly phase: string;
  readonly end: DemoOutcome;
  /** True if `end` is the expected outcome for the fault. */
  readonly right: boolean;
  readonly proof: VerificationResult;
  readonly causeGone: boolean | 'unknown';
  /** Whether the fault is still present, according to the fault injector rather than Medic. */
  readonly faultTruth: FaultPresence;
  readonly detectMs: number | null;
  /** Time of the last action in a verified repair. */
  readonly repairMs: number | null;
  readonly provenMs: number | null;
  readonly looks: number;
  readonly acts: number;
  readonly reasoner: string;
  readonly turns: number;
  readonly profile: ProfileName;
}

/** The fault that was injected. */
export interface DemoFault {
  readonly fault: string;
  readonly rightEnd: ExpectedOutcome;
  readonly faultTruth: FaultPresence;
  readonly profile: ProfileName;
}

export interface DemoFacts extends DemoFault {
  readonly ticket: TicketId;
  readonly phase: string;
  readonly confirmedAt: Instant;
  readonly events: readonly TimelineEvent[];
  readonly status: TicketStatus;
}

export function summariseDemo(facts: DemoFacts): DemoSummary {
  const { fault, ticket, phase, confirmedAt, events, status, faultTruth, profile } = facts;
  const since = (event: TimelineEvent | undefined) => (event ? msBetween(confirmedAt, event.at) : null);
  const reasonerEvent = events.findLast((event) => event.type === 'thought');
  return {
    fault,
    ticket,
    phase,
    end: classifyOutcome(facts),
    right: isExpectedOutcome(classifyOutcome(facts), facts),
    proof: status.proof?.result ?? 'unknown',
    causeGone: status.proof?.causeGone ?? 'unknown',
    faultTruth,
    detectMs: since(events.find((event) => event.type === 'filed')),
    repairMs:
      classifyOutcome(facts) === 'repaired'
        ? since(events.findLast((event) => event.type === 'acted' && event.outcome === 'ok'))
        : null,
    provenMs: since(events.findLast((event) => event.type === 'proof' && event.result === 'healthy')),
    looks: status.spent.looks,
    acts: status.spent.acts,
    reasoner: reasonerEvent?.type === 'thought' ? reasonerEvent.reasoner : 'none',
    turns: status.spent.turns,
    profile,
  };
}

/** Summarises a demo in which no ticket was opened. */
export const summariseNoTicketDemo = ({ fault, rightEnd, faultTruth, profile }: DemoFault): DemoSummary => ({
  fault,
  ticket: null,
  phase: 'none',
  proof: 'unknown',
  causeGone: 'unknown',
  faultTruth,
  end: faultTruth === 'gone' ? 'no-ticket' : 'other',
  right: faultTruth === 'gone' && (rightEnd.kind === 'no-ticket' || rightEnd.kind === 'self-cleared'),
  detectMs: null,
  repairMs: null,
  provenMs: null,
  looks: 0,
  acts: 0,
  reasoner: 'none',
  turns: 0,
  profile,
});

/** Checks whether the demo had the expected outcome. */
export const hasDemoPassed = ({ right }: DemoSummary): boolean => right;

function classifyOutcome({ phase, status, faultTruth }: DemoFacts): DemoOutcome {
  const isGone = faultTruth === 'gone';
  if (phase === 'escalated') return 'escalated';
  if (phase === 'resolved' && status.proof?.result === 'healthy' && isGone) return 'repaired';
  const clearedAlone = phase === 'self-cleared' || phase === 'no-fault';
  return clearedAlone && status.spent.acts === 0 && isGone ? 'self-cleared' : 'other';
}

/**
 * Checks whether the demo ended with the expected outcome. An escalation passes only if the leading hypothesis is the
 * real cause, because a wrong hypothesis would mislead the operator.
 */
function isExpectedOutcome(end: DemoOutcome, { rightEnd, status }: DemoFacts): boolean {
  if (end !== rightEnd.kind) return false;
  return rightEnd.kind !== 'escalated' || isLikelyCause(status.belief, rightEnd.cause);
}

/** Checks whether the model or the rules rated this cause as more likely than not. */
const isLikelyCause = (belief: TicketStatus['belief'], cause: string): boolean =>
  belief !== null && belief.confidence > 0.5 && (belief.cause === cause || belief.cause.startsWith(`${cause}/`));
