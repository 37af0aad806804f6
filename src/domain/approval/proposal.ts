import { canonical } from '../canonical.js';
import type { Call } from '../diagnosis/query.js';
import type { EvidenceId, HypothesisId, Instant, ProposalId, Target } from '../ids.js';
import type { Patch } from './patch.js';

/** What a reasoner asks for: actions of the catalogue, or calls of its own. */
export interface ProposalDraft {
  readonly title: string;
  /** Which cause it cures; must name a hypothesis on the board or in the same thought. */
  readonly cause: { readonly class: string; readonly target: Target };
  readonly evidence: readonly EvidenceId[];
  readonly test: NamedTest;
  readonly alternative: NamedAlternative;
  readonly effect: string;
  readonly risk: string;
  readonly steps: readonly StepDraft[];
}

/** The look that could have shown the cause to be another one. */
export interface NamedTest {
  /** An answered look of this ticket, not its picture, that the hypothesis cites. */
  readonly evidence: EvidenceId;
  /** What it would have had to say. */
  readonly wouldHaveRefuted: string;
}

/** Another hypothesis of the board that was taken seriously: evidence was weighed for it. */
export interface NamedAlternative {
  readonly cause: { readonly class: string; readonly target: Target };
  /** Why it is not that. */
  readonly why: string;
}

export type StepDraft =
  | { readonly kind: 'action'; readonly action: string; readonly target: Target }
  | {
      readonly kind: 'call';
      readonly describe: string;
      readonly call: Call;
      readonly target: Target;
      /** How a person would take it back. Nobody has tried it, so the step counts as one that cannot be. */
      readonly undo?: string;
    }
  /** The only step of its plan. */
  | { readonly kind: 'patch'; readonly describe: string; readonly patch: Patch; readonly target: Target };

/** How a step is taken back. */
export type Inverse =
  | { readonly kind: 'restore'; readonly describe: string; readonly call: Call }
  | { readonly kind: 'none'; readonly why: string }
  | { readonly kind: 'irreversible'; readonly why: string };

/** One step, ready to be ruled on and to run. */
export interface Step {
  readonly describe: string;
  readonly action: string | null;
  readonly target: Target;
  readonly call: Call;
  readonly inverse: Inverse;
  /** Hard deadline of the command. */
  readonly timeoutMs: number;
  /** It only asks, and is no act: before the next ones, or because a person had to allow it. Absent: it acts. */
  readonly isCheck?: true;
  /** Set where a person has to change code. `call` is what they type for it; Medic runs nothing. */
  readonly patch?: Patch;
}

/** A numbered plan. The number is for people; the id is what answers must name. */
export interface Proposal {
  readonly id: ProposalId;
  readonly number: number;
  readonly at: Instant;
  readonly turn: number;
  readonly title: string;
  /** The person who wrote it; absent: the reasoner. */
  readonly by?: string;
  /** That person signed it; absent: it is from before amendments were signed. */
  readonly signed?: boolean;
  readonly hypothesis: HypothesisId;
  readonly cause: { readonly class: string; readonly target: Target };
  readonly evidence: readonly EvidenceId[];
  /** Absent in archives from before it was asked for. */
  readonly test?: NamedTest;
  /** Absent in archives from before it was asked for. */
  readonly alternative?: NamedAlternative;
  readonly effect: string;
  readonly risk: string;
  readonly steps: readonly Step[];
}

/**
 * One fact that a ruling rests on. An improvement never invalidates a ruling: `margin` facts compare by `>=`, and of a
 * `fewer` fact (a list of what is amiss, `none` when empty) some may be gone. `shown` is no fact of the subject, but what a person was
 * shown: it is never compared with new facts. All others compare by equality.
 */
export interface BasisFact {
  readonly fact: string;
  readonly value: string | number;
  readonly compare: 'equal' | 'margin' | 'fewer' | 'shown';
}

export type Basis = readonly BasisFact[];

export type RulingKind = 'read' | 'pre-approved' | 'needs-approval' | 'unproven' | 'forbidden';

/** What policy says about one step or a whole proposal. Always with a reason for a person. */
export interface Ruling {
  readonly kind: RulingKind;
  readonly reason: string;
  /** Code of the error registry when it is a refusal. */
  readonly code?: string;
}

/** What one step would run, flattened, and what policy says about it. */
export interface StepRuling {
  readonly commands: readonly string[];
  readonly ruling: Ruling;
  /** What it would change, as it says when it is only tried. Absent: it cannot be tried. */
  readonly trial?: readonly string[];
}

/** From harmless to worst; the whole is as bad as its worst part. */
export const RULING_ORDER: readonly RulingKind[] = ['read', 'pre-approved', 'needs-approval', 'unproven', 'forbidden'];

export const worst = (rulings: readonly Ruling[]): Ruling =>
  rulings.reduce((a, b) => (RULING_ORDER.indexOf(b.kind) > RULING_ORDER.indexOf(a.kind) ? b : a), {
    kind: 'read',
    reason: 'nothing to decide on',
  });

/**
 * What changed between two bases, one line each; empty when the old ruling still stands on the new facts. A margin that
 * could not be told before and now can is an improvement, too.
 */
export function basisChanges(before: Basis, now: Basis): string[] {
  const current = new Map(now.map((fact) => [fact.fact, fact.value]));
  const changed = before.filter(isOfSubject).flatMap((fact) => {
    const value = current.get(fact.fact);
    return stillHolds(fact, value) ? [] : [`${fact.fact}: ${fact.value} -> ${value ?? 'unknown'}`];
  });
  const known = new Set(before.map((fact) => fact.fact));
  const added = now.filter(isOfSubject).filter(({ fact, compare }) => !known.has(fact) && compare !== 'margin');
  return [...changed, ...added.map((fact) => `${fact.fact}: new, ${fact.value}`)];
}

const isOfSubject = ({ compare }: BasisFact): boolean => compare !== 'shown';

function stillHolds(fact: BasisFact, value: string | number | undefined): boolean {
  if (fact.compare === 'margin') return typeof value === 'number' && value >= Number(fact.value);
  if (fact.compare === 'fewer')
    return value !== undefined && namesIn(value).every((name) => namesIn(fact.value).includes(name));
  return value === fact.value;
}

const namesIn = (list: string | number): string[] => (list === 'none' ? [] : String(list).split(', '));

/**
 * Text whose hash is the `basisHash`, which answers name: what compares by equality, and the card that was shown, in which all the
 * others stand. A basis of 0.1 has no card.
 */
export const basisText = (basis: Basis): string =>
  canonical(
    [...basis]
      .filter((f) => f.compare === 'equal' || f.compare === 'shown')
      .sort((a, b) => a.fact.localeCompare(b.fact)),
  );

/** Whether an answer to it covers all that the card shows. */
export const hasCard = (basis: Basis): boolean => basis.some(({ compare }) => compare === 'shown');

/** Returns the name under which policy knows an action. For step `name/2` of a playbook, that is the playbook's name. */
export const approvedAs = (action: string | null): string | null => action?.replace(/\/\d+$/, '') ?? null;
