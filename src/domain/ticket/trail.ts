import type { AgentReport } from '../agents/agent-report.js';
import type { Proposal, Ruling } from '../approval/proposal.js';
import type { Cause } from '../diagnosis/cause.js';
import type { Evidence } from '../diagnosis/evidence.js';
import type { Hypothesis } from '../diagnosis/hypothesis.js';
import type { Recollection } from '../diagnosis/memory.js';
import type { Conclusion } from '../diagnosis/next-step.js';
import type { EvidenceId, HypothesisId, Instant, TicketId } from '../ids.js';
import type { Violation } from '../monitor/violation.js';
import type { Move, Phase } from './phases.js';
import type { ProofResult, ProofSample } from './proof.js';

/** What happened, one event each, in the order in which it happened. The only record that screens and reports read. */
export type TrailEvent = { readonly seq: number; readonly at: Instant } & Happening;

export type Happening =
  | {
      readonly type: 'filed';
      readonly ticket: TicketId;
      readonly violations: readonly Violation[];
      readonly recurrenceOf: TicketId | null;
    }
  /** What earlier incidents and runbooks tell of it. */
  | {
      readonly type: 'recalled';
      readonly memory: Recollection;
      /** Why nothing could be looked up. Absent: it could. */
      readonly failure?: string;
    }
  | { readonly type: 'moved'; readonly from: Phase; readonly to: Phase; readonly why: Move; readonly because: string }
  | { readonly type: 'sighted'; readonly violations: readonly Violation[] }
  | { readonly type: 'cleared'; readonly violations: readonly Violation[] }
  | { readonly type: 'turn'; readonly turn: number; readonly run: string }
  /** The turn is done again, in this run. */
  | { readonly type: 'reset'; readonly turn: number; readonly run: string }
  | {
      readonly type: 'picture';
      readonly evidence: EvidenceId;
      readonly lines: readonly string[];
      /** How clients were served; absent: nobody told. */
      readonly clients?: string;
    }
  /** An agent examined what it was given. */
  | { readonly type: 'examined'; readonly evidence: Evidence; readonly report: AgentReport }
  | { readonly type: 'looked'; readonly why: string; readonly evidence: readonly Evidence[] }
  /** The reasoner lets time pass. */
  | { readonly type: 'waited'; readonly why: string; readonly until: Instant }
  | {
      readonly type: 'thought';
      readonly reasoner: string;
      readonly model: string | null;
      readonly board: readonly Hypothesis[];
      readonly next: string;
      readonly usd: number;
      /** What a person should know about how it came about. */
      readonly notes?: readonly string[];
      /** `system@1 on-call-triage@2` */
      readonly prompt?: string;
    }
  | {
      readonly type: 'returned';
      /** What went back to the reasoner; absent: a proposal. */
      readonly about?: 'hypothesis' | 'conclusion' | 'repetition';
      readonly missing: readonly string[];
    }
  | { readonly type: 'proposed'; readonly proposal: Proposal }
  | {
      readonly type: 'ruled';
      readonly proposal: number;
      readonly ruling: Ruling;
      readonly steps: readonly { readonly commands: readonly string[]; readonly ruling: Ruling }[];
      readonly basisHash: string;
      readonly margin: string;
    }
  | {
      readonly type: 'asked';
      readonly proposal: number;
      readonly question: string;
      readonly expiresAt: Instant | null;
      /** Who has to say yes, in words. */
      readonly needs?: string;
      /** What changed since a person last saw this plan, one line each; absent: it was not seen before. */
      readonly changes?: readonly string[];
    }
  | {
      readonly type: 'decided';
      readonly proposal: number;
      readonly answer: 'approve' | 'deny';
      readonly by: string;
      readonly note: string;
      /** Absent in histories from before answers were signed. */
      readonly signed?: boolean;
      /** Of approvals, where more than one is needed. */
      readonly count?: { readonly have: number; readonly need: number };
    }
  /** An answer that did not count, and why. */
  | {
      readonly type: 'unauthorised';
      readonly proposal: number;
      readonly answer: string;
      readonly by: string;
      readonly code: string;
      readonly reason: string;
    }
  /** A person answered with other steps, which became a proposal of their own. */
  | {
      readonly type: 'amended';
      readonly proposal: number;
      readonly to: number;
      readonly by: string;
      readonly note: string;
      /** Absent in histories from before amendments were signed. */
      readonly signed?: boolean;
    }
  /** A person has it: Medic watches, proposes nothing and does nothing. */
  | { readonly type: 'taken'; readonly by: string; readonly reason: string }
  /** Nobody answered for so long that more people were told. */
  | { readonly type: 'told'; readonly who: readonly string[]; readonly waitingFor: string }
  | { readonly type: 'stale'; readonly message: string; readonly reason: string }
  | { readonly type: 'hint'; readonly by: string; readonly text: string }
  | { readonly type: 'gate'; readonly granted: boolean; readonly reason: string }
  | {
      readonly type: 'acted';
      readonly proposal: number;
      readonly step: number;
      readonly command: string;
      readonly outcome: 'ok' | 'failed' | 'refused' | 'unknown';
      readonly exit: number | null;
      readonly journal: string;
      readonly reason: string;
    }
  | { readonly type: 'settled'; readonly journal: string; readonly done: boolean; readonly reason: string }
  | { readonly type: 'sampled'; readonly sample: ProofSample; readonly inRow: number; readonly needed: number }
  | {
      readonly type: 'confirmed';
      readonly hypothesis: HypothesisId;
      readonly cause: Cause;
      readonly evidence: readonly EvidenceId[];
    }
  | { readonly type: 'proof'; readonly result: ProofResult; readonly reason: string; readonly overMs: number }
  /** A step that ran was taken back, or was to be. */
  | {
      readonly type: 'undid';
      /** Absent in histories of 0.1. */
      readonly proposal?: number;
      readonly step: number;
      readonly command: string;
      readonly outcome: string;
      /** Absent: nothing was run for it. */
      readonly journal?: string;
    }
  | {
      readonly type: 'concluded';
      readonly conclusion: Conclusion;
      readonly why: string;
      readonly evidence: readonly EvidenceId[];
    }
  | { readonly type: 'reminded'; readonly waitingFor: string }
  | { readonly type: 'escalated'; readonly reason: string; readonly brief: string }
  | { readonly type: 'closed'; readonly phase: Phase; readonly by: string; readonly note: string }
  | { readonly type: 'archived'; readonly report: string }
  /** A post-mortem was drafted, or why none was. */
  | { readonly type: 'drafted'; readonly file: string | null; readonly note: string };

/** State and queries hold this many events at most; the archive and the history hold all. */
export const MAX_TRAIL = 600;
/** And no more characters of JSON than this: Temporal carries 2 MiB, and the trail is not all of a ticket. */
const MAX_CHARACTERS = 600_000;

/** The bounded trail of one ticket. */
export interface Trail {
  readonly events: readonly TrailEvent[];
  /** Number of the next event, counted from 1. */
  readonly nextSeq: number;
}

export const EMPTY_TRAIL: Trail = { events: [], nextSeq: 1 };

/** Adds one event; the oldest go when the trail is full. */
export function extend(trail: Trail, at: Instant, happening: Happening): { trail: Trail; event: TrailEvent } {
  const event: TrailEvent = { seq: trail.nextSeq, at, ...happening };
  const before = isOneOfMany(trail, happening) ? trail.events.slice(0, -1) : trail.events;
  return { trail: { events: newest([...before, event]), nextSeq: trail.nextSeq + 1 }, event };
}

/** Of reminders in a row the first and the last stay: a year of them would leave no room for what happened. */
const isOneOfMany = ({ events }: Trail, { type }: Happening): boolean =>
  type === 'reminded' && events.length > 1 && events.slice(-2).every((event) => event.type === type);

function newest(events: readonly TrailEvent[]): readonly TrailEvent[] {
  let from = Math.max(0, events.length - MAX_TRAIL);
  let excess = events.slice(from).reduce((sum, event) => sum + lengthOf(event), -MAX_CHARACTERS);
  for (; excess > 0 && from < events.length - 1; from += 1) excess -= lengthOf(events[from] as TrailEvent);
  return from === 0 ? events : events.slice(from);
}

const lengths = new WeakMap<TrailEvent, number>();

/** An event never changes, so it is measured once. */
function lengthOf(event: TrailEvent): number {
  const known = lengths.get(event) ?? JSON.stringify(event).length;
  lengths.set(event, known);
  return known;
}
