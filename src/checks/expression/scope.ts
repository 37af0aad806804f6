import type { SubjectNode } from '../../subject/capabilities/nodes.js';
import type { SourceReading } from '../sources/reading.js';
import { isMapping, Metric, Unknown } from './value.js';

/** A compiled expression. */
export interface Expression {
  readonly text: string;
  /** True if the value depends on the node that it is evaluated for. */
  readonly isPerNode: boolean;
  /** Every use of a source, including those in the arguments of terms. */
  readonly uses: readonly SourceUse[];
  /** Every term, with inner terms before those that contain them. */
  readonly terms: readonly Term[];
  /** @throws Unknown if the value is not known. */
  evaluate(scope: Scope): unknown;
}

export interface SourceUse {
  readonly source: string;
  /** The first field that is read, which for a Prometheus source is the name of a metric. */
  readonly field?: string;
  /** Set if the response is needed as text. */
  readonly needsText?: true;
}

/**
 * A call of a function over time or over nodes. Terms are evaluated in every sample, before the expression that contains
 * them, so that `&&` and `||` leave no holes in their history.
 */
export interface Term {
  readonly kind: TermKind;
  readonly argument: Expression;
  /** 0 for a function without a window. */
  readonly windowMs: number;
  /** The first argument of `quantile`. */
  readonly quantile: number;
  readonly isPerNode: boolean;
}

export type TermKind =
  | 'rate'
  | 'increase'
  | 'delta'
  | 'changes'
  | 'quantile'
  | 'baseline'
  | 'durationOf'
  | 'peers'
  | 'peerMedian'
  | 'nodes';

/** The inputs of one evaluation. */
export interface Scope {
  /** `null` in an evaluation for the whole cluster. */
  readonly node: SubjectNode | null;
  readonly nowMs: number;
  /** Whether a missing field is reported with the name of a similar one, which is too slow for every sample. */
  readonly suggestsNames: boolean;
  /** The work done so far. */
  steps: number;
  getReading(source: string): SourceReading;
  /** @throws Unknown if the term has no value. */
  getTerm(term: Term): unknown;
}

/** CEL always terminates, but nested loops over a large response could still block the monitor for minutes. */
export const MAX_STEPS = 200_000;
const CHARACTERS_PER_STEP = 16;

export function chargeSteps(scope: Scope, steps: number): void {
  scope.steps += steps;
  if (scope.steps > MAX_STEPS) throw new Unknown('invalid', `the expression needs more than ${MAX_STEPS} steps`);
}

/** Charges for the whole size of a value, which bounds both the time and the memory that an operation on it takes. */
export function chargeForSize(scope: Scope, value: unknown): void {
  if (typeof value === 'string') chargeSteps(scope, 1 + value.length / CHARACTERS_PER_STEP);
  else if (value instanceof Metric) chargeSteps(scope, value.series.length);
  else chargeSteps(scope, 1);
  if (Array.isArray(value)) for (const item of value) chargeForSize(scope, item);
  else if (isMapping(value)) for (const item of Object.values(value)) chargeForSize(scope, item);
}
