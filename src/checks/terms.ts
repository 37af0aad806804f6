import type { SubjectNode } from '../subject/members.js';
import { median } from '../util/statistics.js';
import { findDifferences } from './expression/differences.js';
import type { Expression, Term } from './expression/scope.js';
import { describeType, mapNumbers, toNumber, Unknown } from './expression/value.js';
import { advanceWindow, type HistoryBudget, type WindowHistory } from './expression/window.js';
import { applyReference, type ReferenceState } from './references.js';

/** The state of one term, such as a call to `rate()` or `peers()` in a check, on one node or for the whole cluster. */
export interface TermState extends WindowHistory, ReferenceState {
  /** Returns the value of the function call for the current sample, or throws `Unknown`. */
  getValue: () => unknown;
  /** The time of the readings from which `getValue` was computed, or `null` if it must be computed again. */
  computedForMs: number | null;
  /** The time at which the condition passed to `durationOf` became true, or `null` if it is not true. */
  trueSinceMs: number | null;
  /** The time of the first sample that had a value, or `null` if there was none. */
  firstAtMs: number | null;
  /** For `nodes()`, the reason that a node's value could not be read in this sample, if any. */
  unread?: Unknown;
}

export interface SampleTime {
  readonly atMs: number;
  readonly intervalMs: number;
  /** True if the expression's value can change only when there is a newer reading, that is, when `atMs` changes. */
  readonly isStable: boolean;
}

export interface TermContext {
  readonly nodes: readonly SubjectNode[];
  readonly budget: HistoryBudget;
  getState(term: Term, node: SubjectNode | null): TermState;
  /** Returns the expression's value, or an `Unknown` if it cannot be computed. */
  evaluate(expression: Expression, node: SubjectNode | null): unknown;
  getSampleTime(expression: Expression, node: SubjectNode | null): SampleTime;
}

export const createTermState = (): TermState => ({
  tracks: new Map(),
  sampledAtMs: null,
  startsAtMs: Number.NEGATIVE_INFINITY,
  getValue: () => null,
  computedForMs: null,
  trueSinceMs: null,
  firstAtMs: null,
});

/** Returns any error as an `Unknown`, so that one source's bad response cannot stop the other checks. */
export function catchUnknown(calculate: () => unknown): unknown {
  try {
    return calculate();
  } catch (error) {
    return error instanceof Unknown ? error : new Unknown('invalid', (error as Error).message);
  }
}

const toGetter = (value: unknown) => (): unknown => {
  if (value instanceof Unknown) throw value;
  return value;
};

export function updateTerm(term: Term, context: TermContext): void {
  if (term.kind === 'nodes') updateNodes(term, context);
  else if (term.comparison) updateDifferences(term, term.comparison, context);
  else if (term.kind === 'peers' || term.kind === 'peerMedian') updatePeers(term, context);
  else for (const node of term.isPerNode ? context.nodes : [null]) updateOverTime(term, node, context);
}

function updateOverTime(term: Term, node: SubjectNode | null, context: TermContext): void {
  const state = context.getState(term, node);
  const { atMs, intervalMs, isStable } = context.getSampleTime(term.argument, node);
  if (isStable && state.computedForMs === atMs) return;
  const value = context.evaluate(term.argument, node);
  if (!(value instanceof Unknown)) state.firstAtMs ??= atMs;
  const calculate = () =>
    term.kind === 'durationOf'
      ? advanceDuration(state, value, atMs)
      : advanceWindow(term, state, { value, atMs, intervalMs }, context.budget);
  const { reference, inputs } = state;
  const compare = reference ? () => applyReference(term, reference, value, catchUnknown(calculate)) : calculate;
  const result = value instanceof Unknown ? value : catchUnknown(compare);
  if (term.kind === 'peak' && inputs?.atMs !== atMs && !(result instanceof Unknown))
    state.inputs = { atMs, latest: value, previous: inputs?.latest };
  state.getValue = toGetter(result);
  state.computedForMs = isStable ? atMs : null;
}

function advanceDuration(state: TermState, condition: unknown, atMs: number): number {
  if (typeof condition !== 'boolean')
    throw new Unknown('invalid', `durationOf() needs a condition, but got ${describeType(condition)}`);
  state.trueSinceMs = condition ? (state.trueSinceMs ?? atMs) : null;
  return (atMs - (state.trueSinceMs ?? atMs)) / 1000;
}

function updateNodes(term: Term, context: TermContext): void {
  const all = context.nodes.map((node) => context.evaluate(term.argument, node));
  const values = all.filter((value) => !(value instanceof Unknown));
  const none = all[0] ?? new Unknown('absent', 'there are no nodes on which to evaluate the expression');
  const state = context.getState(term, null);
  state.getValue = toGetter(values.length > 0 ? values : none);
  state.unread = all.find((value): value is Unknown => value instanceof Unknown && UNREAD_KINDS.includes(value.kind));
}

const UNREAD_KINDS: readonly Unknown['kind'][] = ['failed', 'waiting'];
const TOTALS: readonly Term['kind'][] = ['increase', 'delta', 'changes'];

/**
 * Returns the factor that extrapolates a result from a partly filled time window to the whole window, such as 2 for a
 * total over a half-full window. Windows are partly filled just after Medic starts and after a repair.
 */
export function getProjectionFactor({ kind, windowMs }: Term, state: TermState): number {
  const { firstAtMs, sampledAtMs, startsAtMs, trueSinceMs } = state;
  if (firstAtMs === null) return 1;
  if (kind === 'durationOf') return trueSinceMs === firstAtMs ? Number.POSITIVE_INFINITY : 1;
  if (!TOTALS.includes(kind) || sampledAtMs === null) return 1;
  return Math.max(1, windowMs / (sampledAtMs - Math.max(firstAtMs, startsAtMs)));
}

export function getProjectedValue(term: Term, state: TermState): unknown {
  const factor = getProjectionFactor(term, state);
  if (factor === 1) return state.getValue();
  return term.kind === 'durationOf' ? factor : mapNumbers(state.getValue(), (value) => value * factor);
}

/** A node's peers are the other nodes with the same role. Peers without a value are left out. */
function updatePeers(term: Term, context: TermContext): void {
  const isMedian = term.kind === 'peerMedian';
  const all = context.nodes.map((node) => {
    const value = context.evaluate(term.argument, node);
    return { node, value: isMedian && !(value instanceof Unknown) ? catchUnknown(() => toNumber(value)) : value };
  });
  const known = all.filter(({ value }) => !(value instanceof Unknown));
  // Sort the values once, so that the median of each node's peers is cheap to compute.
  if (isMedian) known.sort((a, b) => Number(a.value) - Number(b.value));
  for (const { node } of all) {
    const isPeer = (other: { readonly node: SubjectNode }) => other.node !== node && other.node.role === node.role;
    context.getState(term, node).getValue = () => {
      const values = known.filter(isPeer).map(({ value }) => value);
      if (values.length > 0) return isMedian ? median(values as number[]) : values;
      const reason = all.find(isPeer)?.value;
      if (!(reason instanceof Unknown)) throw new Unknown('absent', `${node.name} has no peers`);
      throw new Unknown(reason.kind, `no peer has a value: ${reason.message}`);
    };
  }
}

/** Computes `peerDifferences()` for each node, among the nodes that have the same role and the same group. */
function updateDifferences(term: Term, comparison: NonNullable<Term['comparison']>, context: TermContext): void {
  const groups = new Map<string, Map<TermState, unknown>>();
  for (const node of context.nodes) {
    const state = context.getState(term, node);
    const [value, group] = [term.argument, comparison.group].map((one) => context.evaluate(one, node));
    const unknown = [value, group].find((one) => one instanceof Unknown);
    const key = `${node.role} ${JSON.stringify(group)}`;
    if (unknown) state.getValue = toGetter(unknown);
    else groups.set(key, (groups.get(key) ?? new Map<TermState, unknown>()).set(state, value));
  }
  // If a group has too few nodes to compare while some nodes have no value yet, report the result as unknown.
  // Otherwise, the check could pass merely because the rest of the group has not been read yet.
  const isIncomplete = [...groups.values()].reduce((count, { size }) => count + size, 0) < context.nodes.length;
  const tooFew = new Unknown('waiting', 'too few peers have reported a value to compare them');
  for (const group of groups.values()) {
    const differences = findDifferences([...group.values()], comparison.isIgnored);
    for (const [index, state] of [...group.keys()].entries())
      state.getValue = toGetter(isIncomplete && group.size < MIN_COMPARED_NODES ? tooFew : differences[index]);
  }
}

const MIN_COMPARED_NODES = 3;
