import type { Target } from '../domain/ids.js';
import { CLUSTER, type VERDICTS } from '../subject/check-outcome.js';
import type { SubjectNode } from '../subject/members.js';
import { type Check, coversNode, isShipped, type ShownExpression } from './definition.js';
import { type Expression, MAX_STEPS, type Operand, type Scope, type Term } from './expression/scope.js';
import { describeType, formatValue, Unknown } from './expression/value.js';
import type { HistoryBudget } from './expression/window.js';
import {
  CheckHistory,
  createTargetHistory,
  getOrAdd,
  type Histories,
  listReferenceTerms,
  type TargetHistory,
} from './history.js';
import { updateReference } from './references.js';
import type { SourceReading } from './sources/reading.js';
import {
  catchUnknown,
  createTermState,
  getProjectedValue,
  getProjectionFactor,
  type SampleTime,
  type TermContext,
  type TermState,
  updateTerm,
} from './terms.js';

export interface Round {
  readonly nodes: readonly SubjectNode[];
  readonly nowMs: number;
  getReading(source: string, node: SubjectNode | null): SourceReading;
  /** True if another failure already covers the target, so that this check must not start to fail on it. */
  isCovered?(check: Check, target: Target): boolean;
}

export interface Evaluation {
  readonly target: Target;
  /** The node that was checked, or `null` for the whole cluster. */
  readonly node: SubjectNode | null;
  readonly verdict: (typeof VERDICTS)[number];
  readonly unknown?: Unknown;
  /** The value of `when`, if it is known. It is not redacted. */
  readonly value?: unknown;
  /** True if the check has not passed on this target since the evaluator was created. */
  readonly hasNeverPassed: boolean;
  /** The values that the condition compared, not redacted. Empty for a built-in check that has been passing. */
  readonly compared: ReadonlyMap<Operand, unknown>;
  /** The values of the `show` expressions. They are not redacted, and are valid until the next evaluation. */
  getShownValues(): readonly ShownValue[];
  /** Leaves out the values that are unknown. The others are not redacted either. */
  getEvidence(): readonly (readonly [name: string, value: string])[];
  /** Returns the time of the newest reading on which the verdict is based, in epoch milliseconds. */
  getReadAtMs(): number;
}

export interface ShownValue {
  readonly expression: string;
  readonly label?: string;
  readonly value: string;
}

export interface EvaluatorOptions {
  /** Ignores each check's `for` duration. Set for a one-off evaluation, which cannot wait that long. */
  readonly ignoresFor?: boolean;
  /** Whether the error for a missing field suggests a similar name. This is too slow to do for every sample. */
  readonly suggestsNames?: boolean;
}

/** Keeps each check's history across samples. It does no I/O and reads no clock. */
export interface Evaluator {
  evaluate(check: Check, round: Round): readonly Evaluation[];
  readonly history: CheckHistory;
}

export function createEvaluator(options: EvaluatorOptions = {}): Evaluator {
  const history = new CheckHistory();
  return {
    history,
    evaluate(check, round) {
      const context = new CheckRound(check, round, history.of(check), history.budget, options);
      context.forgetOtherNodes();
      for (const term of check.terms) updateTerm(term, context);
      const evaluations = (check.scope === 'cluster' ? [null] : context.nodes).map((node) => context.judge(node));
      context.updateReferences();
      if (context.hasNews) history.version += 1;
      return evaluations;
    },
  };
}

/**
 * The scrape interval to assume for metrics that come from Prometheus. Prometheus may scrape less often than Medic
 * queries it, and a time window must keep its samples long enough to include the previous scrape.
 */
const MAX_SCRAPE_INTERVAL_MS = 120_000;

/** There are too many built-in checks to graph them all, so one is graphed only until this long after it last failed. */
const GRAPH_AFTER_FAILURE_MS = 15 * 60_000;
const NOTHING_COMPARED: ReadonlyMap<Operand, unknown> = new Map();

const COVERED = new Unknown('failed', 'another check already fails there');

const OVER_NODES: readonly Term['kind'][] = ['nodes', 'peers', 'peerMedian', 'peerDifferences'];

/** Checks whether a condition can change its value with time alone, while its readings stay the same. */
export const dependsOnClock = ({ text, terms }: Expression): boolean =>
  /\b(?:now|age)\b/.test(text) ||
  terms.some(({ kind, argument }) => !OVER_NODES.includes(kind) && !hasOwnTime(argument));

const hasOwnTime = ({ uses, terms }: Pick<Expression, 'uses' | 'terms'>): boolean =>
  uses.length > 0 && !terms.some(({ kind }) => OVER_NODES.includes(kind));

class CheckRound implements TermContext {
  readonly nodes: readonly SubjectNode[];
  /** Set if a condition that depends on the past has changed its value. */
  hasNews = false;
  /** Set once an expression has exceeded `MAX_STEPS`. The check's other nodes are then skipped for this sample. */
  private overrun: Unknown | null = null;

  constructor(
    private readonly check: Check,
    private readonly round: Round,
    private readonly histories: Histories,
    readonly budget: HistoryBudget,
    private readonly options: EvaluatorOptions,
  ) {
    this.nodes = check.roles ? round.nodes.filter((node) => coversNode(check, node)) : round.nodes;
  }

  forgetOtherNodes(): void {
    // A service may list no nodes until it has been read, which must not erase a restored history.
    if (this.nodes.length === 0 || this.histories.size - Number(this.histories.has(null)) <= this.nodes.length) return;
    const names = new Set(this.nodes.map(({ name }) => name));
    for (const [name, { terms }] of this.histories) {
      if (name === null || names.has(name)) continue;
      for (const { tracks } of terms.values()) this.budget.seriesLeft += tracks.size;
      this.histories.delete(name);
    }
  }

  getState(term: Term, node: SubjectNode | null): TermState {
    return getOrAdd(this.getHistory(node).terms, term, createTermState);
  }

  evaluate(expression: Expression, node: SubjectNode | null, compared?: Scope['compared']): unknown {
    if (this.overrun) return this.overrun;
    const scope = this.createScope(node, compared);
    const value = catchUnknown(() => expression.evaluate(scope));
    if (scope.steps <= MAX_STEPS) return value;
    this.overrun = new Unknown('invalid', `the expression takes more than ${MAX_STEPS} operations to evaluate`);
    return this.overrun;
  }

  getSampleTime({ uses, terms }: Expression, node: SubjectNode | null): SampleTime {
    let atMs = Number.NEGATIVE_INFINITY;
    let intervalMs = 0;
    let isStable = terms.length === 0 && uses.length === 1;
    for (const { source } of uses) {
      const reading = this.round.getReading(source, node ?? this.nodes[0] ?? null);
      atMs = Math.max(atMs, (reading.kind === 'response' ? reading.measuredAtMs : undefined) ?? reading.atMs);
      const isScraped = reading.kind === 'response' && reading.measuredAtMs !== undefined;
      intervalMs = Math.max(intervalMs, reading.intervalMs, isScraped ? MAX_SCRAPE_INTERVAL_MS : 0);
      isStable &&= reading.kind === 'response';
    }
    return { atMs: hasOwnTime({ uses, terms }) ? atMs : this.round.nowMs, intervalMs, isStable };
  }

  judge(node: SubjectNode | null): Evaluation {
    const history = this.getHistory(node);
    const compared = new Map<Operand, unknown>();
    const observed = this.evaluate(this.check.when, node, compared);
    const { nowMs } = this.round;
    if (observed === true) history.lastTrueAtMs = nowMs;
    if (typeof observed === 'boolean' && observed !== history.isTrue) {
      this.hasNews ||= this.check.when.terms.length > 0;
      history.isTrue = observed;
    }
    const isCovered = observed === true && this.round.isCovered?.(this.check, node?.name ?? CLUSTER);
    const isGraphed =
      !isShipped(this.check) ||
      this.check.isBasic ||
      nowMs - (history.lastTrueAtMs ?? -Infinity) < GRAPH_AFTER_FAILURE_MS;
    const doubt = observed === false ? this.findReasonToDoubt(node) : this.findUnprovenSource(history, node);
    const value = isCovered ? COVERED : (doubt ?? observed);
    const isKnown = typeof value === 'boolean';
    const verdict = isKnown ? this.advanceCondition(history, value, node) : 'unknown';
    // For a built-in check, a failed read restarts the timer for the check's `for` duration. The check's condition is
    // often briefly true just before and just after an outage. If the time in between counted, the check would fail and
    // open a second ticket for the same outage.
    const isInterrupted = value instanceof Unknown && value.kind === 'failed' && isShipped(this.check);
    if (isInterrupted && history.isPending) history.trueSinceMs = null;
    if (isKnown) history.isPending = verdict === 'pending';
    return {
      target: node?.name ?? CLUSTER,
      node,
      verdict,
      unknown: isKnown ? undefined : toUnknown(value),
      value: value instanceof Unknown ? undefined : value,
      hasNeverPassed: !history.hasPassed,
      compared: isGraphed ? compared : NOTHING_COMPARED,
      getReadAtMs: () => this.getSampleTime(this.check.when, node).atMs,
      getShownValues: () => this.check.show.map((expression) => this.show(expression, node)),
      getEvidence: () =>
        Object.entries(this.check.evidence).flatMap(([name, expression]) => {
          const value = this.evaluate(expression, node);
          if (value instanceof Unknown || value === null) return [];
          const text = typeof value === 'string' ? value : catchUnknown(() => formatValue(value));
          return typeof text === 'string' ? [[name, text] as const] : [];
        }),
    };
  }

  /** A call on the whole cluster serves every node's verdict, and a verdict on the whole cluster uses every node's call. */
  updateReferences(): void {
    for (const term of listReferenceTerms(this.check)) {
      const isAnyTrue = [...this.histories.values()].some(({ isTrue }) => isTrue);
      for (const node of term.isPerNode ? this.nodes : [null]) {
        const isTrue = node && this.check.scope !== 'cluster' ? this.getHistory(node).isTrue === true : isAnyTrue;
        const state = this.getState(term, node);
        updateReference(term, state, { isTrue, atMs: this.round.nowMs }, () => catchUnknown(state.getValue));
      }
    }
  }

  /** A detected pack cannot tell an outage from a source that does not fit the service, until its check has passed. */
  private findUnprovenSource({ hasPassed }: TargetHistory, node: SubjectNode | null): Unknown | undefined {
    const { pack, symptom, when } = this.check;
    if (pack !== 'detected' || symptom || hasPassed) return undefined;
    for (const { source } of when.uses)
      for (const one of node ? [node] : this.nodes) {
        const reading = this.round.getReading(source, one);
        const problem = reading.kind === 'response' ? reading.problem : reading.kind === 'failed' && reading.reason;
        if (problem) return new Unknown('failed', `${source} cannot be read: ${problem}`);
      }
    return undefined;
  }

  /** A check may only appear to pass, because a node could not be read or a time window is not yet full. */
  private findReasonToDoubt(node: SubjectNode | null): Unknown | undefined {
    const { when } = this.check;
    const getState = (term: Term) => this.getState(term, term.isPerNode ? node : null);
    let isPartial = false;
    for (const term of when.terms) {
      // When evaluating the whole cluster, skip per-node calls, such as a `rate()` inside `nodes()`. They have no
      // cluster-wide state.
      if (term.isPerNode && node === null) continue;
      const state = getState(term);
      if (state.unread) return state.unread;
      isPartial ||= getProjectionFactor(term, state) > 1;
    }
    if (!isPartial) return undefined;
    const scope = { ...this.createScope(node), getTerm: (term: Term) => getProjectedValue(term, getState(term)) };
    return catchUnknown(() => when.evaluate(scope)) === true
      ? new Unknown(
          'waiting',
          'the samples do not cover the whole time window yet, but the check would fail if this trend continued',
        )
      : undefined;
  }

  /** Measures time between readings, so one reading of a rarely polled source can never satisfy `for`. */
  private advanceCondition(history: TargetHistory, isTrue: boolean, node: SubjectNode | null): Evaluation['verdict'] {
    if (!isTrue) {
      history.trueSinceMs = null;
      history.hasPassed = true;
      return 'passing';
    }
    if (this.check.forMs === 0 || this.options.ignoresFor) return 'failing';
    const { atMs } = this.getSampleTime(this.check.when, node);
    history.trueSinceMs ??= atMs;
    const hasLasted = atMs - history.trueSinceMs >= this.check.forMs;
    return hasLasted && this.isConfirmed(node, history.trueSinceMs) ? 'failing' : 'pending';
  }

  /**
   * For a built-in check, verifies that every source was read again after the condition became true. Built-in checks
   * combine the cluster state, which is always fresh, with metrics that are read only every few minutes in a large
   * cluster. Without a new reading, outdated metrics could make the check fail.
   */
  private isConfirmed(node: SubjectNode | null, sinceMs: number): boolean {
    if (!isShipped(this.check)) return true;
    const nodes = node === null && this.nodes.length > 0 ? this.nodes : [node];
    return this.check.when.uses.every(({ source }) =>
      nodes
        .map((one) => this.round.getReading(source, one))
        .every(({ kind, atMs }) => kind !== 'response' || atMs > sinceMs),
    );
  }

  private show(expression: ShownExpression, node: SubjectNode | null): ShownValue {
    const value = this.evaluate(expression, node);
    const text = value instanceof Unknown ? value : catchUnknown(() => formatValue(value));
    return { expression: expression.text, label: expression.label, value: typeof text === 'string' ? text : 'unknown' };
  }

  private getHistory(node: SubjectNode | null): TargetHistory {
    return getOrAdd(this.histories, node?.name ?? null, createTargetHistory);
  }

  private createScope(node: SubjectNode | null, compared?: Scope['compared']): Scope {
    return {
      node,
      nowMs: this.round.nowMs,
      suggestsNames: this.options.suggestsNames === true,
      steps: 0,
      compared,
      getReading: (source) => this.round.getReading(source, node),
      getTerm: (term) => this.getState(term, term.isPerNode ? node : null).getValue(),
    };
  }
}

const toUnknown = (value: unknown): Unknown =>
  value instanceof Unknown ? value : new Unknown('invalid', `\`when\` is ${describeType(value)}, not true or false`);
