import type { Instant, Target, TicketId } from '../ids.js';
import type { Severity } from '../monitor/violation.js';

/** When, where and how a ticket fails. */
export interface Outline {
  readonly ticket: TicketId;
  readonly environment: string;
  readonly since: Instant;
  readonly severity: Severity;
  readonly symptom: string;
  /** Its most telling symptom: a node that is `down`, another failing `check`, a `risk`, or only an `alert`. */
  readonly sign: 'down' | 'check' | 'risk' | 'alert';
  /** Set if a process was seen not to run. A node is also `down` if its whole host is. */
  readonly isStopped?: true;
  readonly checks: readonly string[];
  readonly nodes: readonly Target[];
  /**
   * The first two have no diagnosis yet. A `directed` ticket waits for no other, because a person has told Medic to
   * investigate it, or it has already run a plan.
   */
  readonly stage: 'open' | 'directed' | 'planned' | 'handed-over';
  /** The nodes that its plan changes, as `SERVICE/NODE`. */
  readonly planned: readonly string[];
  /** The title of the plan that has run and is still in effect. */
  readonly repair?: string;
  /** When the latest of its firing alerts that page began, or `null` if it has none. Omitted by version 0.4. */
  readonly pagedAt?: Instant | null;
  readonly hasRecovered: boolean;
  /** The service's stability window, which is normally a minute. Every wait is a multiple of it. */
  readonly unitMs: number;
}

/** What a ticket says of itself, so that the gate can place it in an incident. */
export interface Presence extends Outline {
  /** The most severe first, without the known consequences of others. */
  readonly symptoms: readonly SharedSymptom[];
  /** Set if they did not all fit. Nobody else can then have explained them all. */
  readonly hasFurtherSymptoms?: true;
  readonly diagnosis?: SharedDiagnosis;
  /** Set while a plan waits, runs or is being verified, or has been handed over because it did not last. */
  readonly plan?: SharedPlan;
  /** The ticket that this one's own investigation has found to have its cause, or its plan. */
  readonly explainedBy?: TicketId;
}

export interface SharedDiagnosis {
  readonly at: Instant;
  /** Omitted if none was found. */
  readonly cause?: string;
  /** The IDs of symptoms. */
  readonly explains: readonly string[];
  /** The rules name no symptoms. Their failure mode explains its known consequences and dependants instead. */
  readonly isByRules?: true;
}

export interface SharedPlan {
  readonly title: string;
  /** A hash of each step's change and place. */
  readonly changes: readonly string[];
  /** True if it needs no further approval. */
  readonly isPermitted: boolean;
  /** Set while nobody has been asked about it, so that another ticket's plan can take its place. */
  readonly isNew?: true;
}

/** A ticket, and where its service stands in the estate. */
export interface Linkable extends Outline {
  readonly machines: readonly string[];
  /** The services that its own depends on, directly or not, nearest first. */
  readonly upstream: readonly string[];
  /** True if the service's type relates its own checks, so that two tickets for them are two faults. */
  readonly relatesOwnChecks: boolean;
}

export interface Applicant extends Presence, Linkable {}

/** Closest first. A `peer` is another node of the service with the same symptom. With `time`, they only began together. */
export const LINKS = ['service', 'peer', 'upstream', 'downstream', 'host', 'time'] as const;
export type Link = (typeof LINKS)[number];

/** A standing symptom, as other tickets see it. */
export interface SharedSymptom {
  /** From `toSymptomId`. */
  readonly id: string;
  readonly severity: Severity;
  readonly message: string;
  readonly since: Instant;
}

/** An open ticket that may be part of the same incident. Whether it is, the diagnosis decides. */
export interface RelatedTicket {
  readonly ticket: TicketId;
  /** What it is to the ticket that reads this. */
  readonly link: Link;
  readonly symptoms: readonly SharedSymptom[];
  /** The claim of its diagnosis, once it has one. */
  readonly cause?: string;
  /** The title of its plan, while that waits, runs or is being verified. */
  readonly plan?: string;
}

export interface Wait {
  /** The ticket that this one waits behind, which may be an effect too. These references never form a cycle. */
  readonly behind: TicketId;
  /** Set once a diagnosis has explained the symptoms. Until then, the two tickets only share an investigation. */
  readonly isExplained?: true;
  /** The ticket that investigates. It and the fields below are kept after it has closed. */
  readonly lead: TicketId;
  readonly repair?: string;
  readonly recoveredAt?: Instant;
}

export interface Member extends Applicant {
  /** Set while the ticket is an effect. */
  readonly wait?: Wait;
  /** When it stops waiting for a diagnosis that it shares. */
  readonly lookBy: Instant;
  readonly recoveredAt?: Instant;
  /** When the ticket of an alert was allowed to begin its investigation. */
  readonly turnAt?: Instant;
}

export interface Effect extends Pick<Outline, 'ticket' | 'severity' | 'symptom' | 'pagedAt'> {
  /** A `separate` ticket has left the incident without recovering. */
  readonly state: 'waiting' | 'recovered' | 'separate';
  /** Set if all of its symptoms are alerts. */
  readonly isAlert?: true;
  /** The cause that its own investigation found, before it joined. */
  readonly finding?: string;
}

/** A ticket's place in its incident. */
export interface Place {
  /** Set for an effect. It gets its own investigation at `until`, which an explained one has once its lead has recovered. */
  readonly lead?: Pick<Wait, 'repair' | 'isExplained'> & { readonly ticket: TicketId; readonly until?: Instant };
  /** Set while too many other alerts are being investigated. */
  readonly isQueued?: true;
  /** Failing services, each of which depends on the next. Empty if no dependency links the tickets. */
  readonly path: readonly string[];
  /** The most urgent first. */
  readonly effects: readonly Effect[];
}

export const ALONE: Place = { path: [], effects: [] };

/** The gate's answer to a ticket. One that is still investigating also learns of its related tickets. */
export interface Placement extends Place {
  readonly related?: readonly RelatedTicket[];
}

/** The gate's state and each ticket's state must fit in a Temporal payload. */
export const MAX_MEMBERS = 1_000;
export const MAX_EFFECTS = 50;
