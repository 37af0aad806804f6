import type { Evidence } from '../diagnosis/evidence.js';
import type { Instant, Target } from '../ids.js';

/** How soon somebody must care; `info` never files a ticket. */
export type Severity = 'critical' | 'high' | 'medium' | 'info';

const SEVERITIES: readonly Severity[] = ['critical', 'high', 'medium', 'info'];

export const isMoreSevere = (a: Severity, b: Severity): boolean => SEVERITIES.indexOf(a) < SEVERITIES.indexOf(b);

/** Sorts the most severe first, and keeps the order of equally severe ones. */
export const sortBySeverity = (violations: readonly Violation[]): Violation[] =>
  [...violations].sort((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));

export const findWorst = (violations: readonly Violation[]): Violation | undefined => sortBySeverity(violations)[0];

/** Checks whether the diagnosis rules would investigate `symptom` before all of `others`. */
export const takesPriority = ({ priority }: Violation, others: readonly Violation[]): boolean =>
  priority !== undefined && others.every((other) => other.priority === undefined || priority < other.priority);

/** What one look at a picture says about one invariant. */
export interface Check {
  readonly invariant: string;
  /** `unknown`: the facts to judge it are missing. It then clears nothing, and opens a ticket only if it stays unknown. */
  readonly known: boolean;
  /** The targets for which it does not hold; empty when it holds. */
  readonly broken: readonly Broken[];
  /** Targets that could not be judged although others could; for them this check is not known. Absent: none. */
  readonly unjudged?: readonly Target[];
  /** It is not known for this alone: it is late, and so is this machine, which is too busy. Absent: it is known, or for other reasons not. */
  readonly late?: true;
  /** Everything that is unknown here needs a source that Medic has no access to. This is a coverage gap, not a failure. */
  readonly unavailable?: true;
  /** When the facts were told that it rests on. The same time again is the same answer, and no new sample. Absent: just now. */
  readonly asOf?: Instant;
}

/** Was every target judged? Only then does an empty `broken` mean that the invariant holds. */
export const isWhole = ({ known, unjudged = [] }: Check): boolean => known && unjudged.length === 0;

export interface Broken {
  readonly target: Target | null;
  readonly severity: Severity;
  /** One line for a person, with the numbers. */
  readonly message: string;
}

/** An invariant that stayed broken for its grace. */
export interface Violation extends Broken {
  readonly invariant: string;
  /** Our own stable name of "this invariant on this target of this subject". */
  readonly fingerprint: string;
  /** First bad sample. */
  readonly since: Instant;
  /** Position of the first diagnosis rule that covers it; 0 is investigated first. Absent if no rule does, as for an alert. */
  readonly priority?: number;
  /** The check did not fail: it has been unknown for too long. */
  readonly unknown?: true;
  /** What stands for more than one line can say. A ticket gives it an id of its own and keeps it with its evidence. */
  readonly kept?: Omit<Evidence, 'id'>;
}

/** Adds violations to a list. One that is already listed is replaced only if its severity rose. */
export function mergeViolations(known: readonly Violation[], added: readonly Violation[]): Violation[] {
  const merged = new Map(known.map((violation) => [violation.fingerprint, violation]));
  for (const violation of added) {
    const before = merged.get(violation.fingerprint);
    if (!before || isMoreSevere(violation.severity, before.severity)) merged.set(violation.fingerprint, violation);
  }
  return [...merged.values()];
}

/** The stable name by which the desk dedupes. */
export const fingerprint = (subject: string, invariant: string, target: Target | null): string =>
  `${subject}:${invariant}:${target ?? '-'}`;

/** `store-up tikv-0`: an invariant and its target, in one word each. */
export const violationName = ({ invariant, target }: Pick<Violation, 'invariant' | 'target'>): string =>
  target === null ? invariant : `${invariant} ${target}`;

/**
 * What the patrol tells the desk: always the whole truth of the moment (level-triggered), so a lost or repeated report
 * heals itself.
 */
export interface Report {
  readonly subject: string;
  /** Rises within one `watch`; a new watch starts again with a new `watch` id. */
  readonly seq: number;
  readonly watch: string;
  readonly at: Instant;
  /** When the server gave out the watch, epoch ms: of two watches the later one counts, whatever their workers' clocks say. */
  readonly givenOutMs?: number;
  /** Every violation past its grace. */
  readonly active: readonly Violation[];
  /** Fingerprints that are broken now but still within their grace, or active and not yet clean for long enough. */
  readonly suspect: readonly string[];
  /** Invariants with enough known samples in a row to clear what is neither active nor suspect. */
  readonly judged: readonly string[];
  /**
   * Of a source beside the patrol, which tells of single things as they come and go: fingerprints that are over. Such a report
   * clears these and nothing else. Absent: it is the patrol's.
   */
  readonly cleared?: readonly string[];
}
