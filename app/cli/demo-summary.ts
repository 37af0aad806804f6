import type { ExpectedOutcome, FaultPresence } from '../../chaos/protocol.js';
import type { Instant, TicketId } from '../../src/domain/ids.js';
import type { ProfileName } from '../../src/domain/profile.js';
import type { TimelineEvent } from '../../src/domain/ticket/timeline.js';
import type { VerificationResult } from '../../src/domain/ticket/verification.js';
import type { TicketStatus } from '../../workflows/contract.js';
import { measureTimes } from '../eval/outcome.js';

/** `other` means that none of the named outcomes applies. */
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

export interface DemoFacts extends Pick<DemoSummary, 'fault' | 'faultTruth' | 'profile'> {
  readonly rightEnd: ExpectedOutcome;
  readonly confirmedAt: Instant;
  readonly status: TicketStatus | null;
  readonly events: readonly TimelineEvent[];
}

export function summariseDemo(facts: DemoFacts): DemoSummary {
  const { fault, confirmedAt, events, status, faultTruth, profile } = facts;
  const end = classifyOutcome(facts);
  const times = measureTimes(events, confirmedAt);
  const { looks = 0, acts = 0, turns = 0 } = status?.spent ?? {};
  return {
    fault,
    ticket: status?.ticket ?? null,
    phase: status?.phase ?? 'none',
    end,
    right: isExpectedOutcome(end, facts),
    proof: status?.proof?.result ?? 'unknown',
    causeGone: status?.proof?.causeGone ?? 'unknown',
    faultTruth,
    ...times,
    repairMs: end === 'repaired' ? times.repairMs : null,
    looks,
    acts,
    reasoner: events.findLast((event) => event.type === 'thought')?.reasoner ?? 'none',
    turns,
    profile,
  };
}

function classifyOutcome({ status, faultTruth }: DemoFacts): DemoOutcome {
  if (status?.phase === 'escalated') return 'escalated';
  if (faultTruth !== 'gone') return 'other';
  if (!status) return 'no-ticket';
  if (status.phase === 'resolved' && status.proof?.result === 'healthy') return 'repaired';
  return ['self-cleared', 'no-fault'].includes(status.phase) && status.spent.acts === 0 ? 'self-cleared' : 'other';
}

/** An escalation passes only if the real cause is rated as more likely than not. A wrong one would mislead a person. */
function isExpectedOutcome(end: DemoOutcome, { rightEnd, status }: DemoFacts): boolean {
  if (end !== rightEnd.kind) return end === 'no-ticket' && rightEnd.kind === 'self-cleared';
  if (rightEnd.kind !== 'escalated') return true;
  const { cause = '', confidence = 0 } = status?.belief ?? {};
  return confidence > 0.5 && `${cause}/`.startsWith(`${rightEnd.cause}/`);
}
