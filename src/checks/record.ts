import type { Target } from '../domain/ids.js';
import { toOneLine } from '../domain/text/plain-text.js';
import { fillPlaceholders } from '../playbooks/fill.js';
import { type Check, type CheckSet, getPlaceholderValues, isShipped } from './definition.js';
import type { Evaluation } from './evaluator.js';
import {
  CLUSTER,
  type RecordedCheck,
  type RecordedFailure,
  type RecordedGap,
  type RecordedUnknown,
} from './outcome.js';
import type { Redactor } from './redactor.js';

export interface RecordContext {
  readonly redactor: Redactor;
  readonly sources: CheckSet['sources'];
  readonly isVerifying: boolean;
  /** The IDs of the checks that a playbook repairs. */
  readonly repairable: ReadonlySet<string>;
  wasEverKnown(check: Check, evaluation: Evaluation): boolean;
  /** Returns the targets on which one of the subject's built-in checks fails. */
  getFailingTargets(): ReadonlySet<Target | null>;
}

const MAX_VALUE_LENGTH = 200;
const MAX_REASON_LENGTH = 300;

/** Returns the values of a check's `show` expressions, each redacted and on one line. */
export const listShownValues = (evaluation: Evaluation, redactor: Redactor) =>
  evaluation.getShownValues().map(({ expression, value }) => ({
    expression,
    value: toOneLine(redactor.redactField(expression, value), MAX_VALUE_LENGTH),
  }));

/**
 * Describes an evaluation by the values of the check's `show` expressions, or by the reason that the verdict is
 * unknown.
 */
export function describeEvaluation(evaluation: Evaluation, redactor: Redactor): string {
  const { unknown } = evaluation;
  if (unknown) return toOneLine(redactor.redact(unknown.message), MAX_REASON_LENGTH);
  const values = listShownValues(evaluation, redactor);
  return values.map(({ expression, value }) => `${expression} = ${value}`).join(', ');
}

/** Returns a check's definition in the form that the cluster state stores. */
export const recordDefinition = (
  { id, title, severity, scope, roles }: Check,
  repairable: ReadonlySet<string>,
): RecordedCheck => ({
  id,
  title,
  severity,
  ...(scope === 'cluster' ? { scope } : roles && { roles }),
  ...(repairable.has(id) && { hasRepair: true }),
});

/** Most checks pass in most samples, and their results are then just their definitions. */
const definitions = new WeakMap<Check, RecordedCheck>();

/** Returns a check's results in the form that the cluster state stores. */
export function recordCheck(check: Check, evaluations: readonly Evaluation[], context: RecordContext): RecordedCheck {
  const definition = definitions.get(check) ?? recordDefinition(check, context.repairable);
  definitions.set(check, definition);
  if (evaluations.every(({ verdict }) => verdict === 'passing')) return definition;
  const select = (verdict: Evaluation['verdict']) => evaluations.filter((one) => one.verdict === verdict);
  const failing = select('failing').map((one) => recordFailure(check, one, context));
  const pending = select('pending').map((one) => recordFailure(check, one, context));
  const isGap = (one: Evaluation) => isShipped(check) && !context.wasEverKnown(check, one);
  const gaps = select('unknown').filter(isGap);
  const unknown = select('unknown')
    .filter((one) => !isGap(one))
    .map((one) => recordUnknown(check, one, context));
  return {
    ...definition,
    ...(failing.length > 0 && { failing }),
    ...(pending.length > 0 && { pending }),
    ...(unknown.length > 0 && { unknown }),
    ...(gaps.length > 0 && { uncovered: recordGap(gaps, evaluations.length, context) }),
  };
}

function recordGap(gaps: readonly Evaluation[], targetCount: number, context: RecordContext): RecordedGap {
  const missing = gaps.find((one) => one.unknown?.kind !== 'waiting' && classifyUnknown(one, context) === 'missing');
  return {
    ...(gaps.length < targetCount && { targets: gaps.map(({ target }) => target) }),
    ...(missing && { reason: describeEvaluation(missing, context.redactor) }),
  };
}

function recordFailure({ title, advice }: Check, evaluation: Evaluation, { redactor }: RecordContext): RecordedFailure {
  const { target, node, verdict, hasNeverPassed } = evaluation;
  const fill = (text: string) => toOneLine(fillPlaceholders(text, getPlaceholderValues(node)), text.length + 200);
  const values = describeEvaluation(evaluation, redactor);
  const headline = node === null || fill(title).includes(target) ? fill(title) : `${target}: ${fill(title)}`;
  return {
    target,
    message: values === '' ? headline : `${headline} (${values})`,
    ...(advice !== undefined && { advice: fill(advice) }),
    ...(verdict === 'pending' && hasNeverPassed && { sinceStart: true }),
  };
}

function recordUnknown(check: Check, evaluation: Evaluation, context: RecordContext): RecordedUnknown {
  const { target, unknown } = evaluation;
  const kind = classifyUnknown(evaluation, context);
  return {
    target,
    reason: describeEvaluation(evaluation, context.redactor),
    // A shipped check gets here only if it last failed on the target, so its own ticket already covers the target.
    kind: kind === 'missing' && isShipped(check) && !context.isVerifying ? 'explained' : kind,
    ...(unknown?.source !== undefined && { source: unknown.source }),
    ...(!context.wasEverKnown(check, evaluation) && { neverKnown: true }),
  };
}

function classifyUnknown({ target, unknown }: Evaluation, context: RecordContext): RecordedUnknown['kind'] {
  const { kind, source } = unknown ?? {};
  // During verification, a source that has not been read since the repair counts as missing, so the repair cannot be
  // verified yet.
  if (kind === 'waiting') return context.isVerifying && source !== undefined ? 'missing' : 'waiting';
  const failing = context.getFailingTargets();
  const isFromAnotherNode =
    kind === 'failed' && (source === undefined || context.sources.get(source)?.scope === 'cluster');
  if (target === CLUSTER || isFromAnotherNode) return failing.size > 0 ? 'explained' : 'missing';
  return failing.has(target) || failing.has(CLUSTER) ? 'explained' : 'missing';
}
