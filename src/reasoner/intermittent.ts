import { formatCause, formatTarget } from '../domain/diagnosis/cause.js';
import type { Hypothesis, HypothesisUpdate } from '../domain/diagnosis/hypothesis.js';
import { getErrorMessage } from '../domain/errors.js';
import type { Reasoner } from './reasoner.js';

/**
 * Marks a model's hypotheses about a node on which the rules measure a fault that comes and goes, such as random packet
 * loss. A model has no field for that, and without the mark a quiet minute would close the ticket.
 */
export function markIntermittentCauses(model: Reasoner, rules: Reasoner): Reasoner {
  return {
    name: model.name,
    async reason(input, tools) {
      const result = await model.reason(input, tools);
      if (result.reasoner === rules.name || result.hypotheses.length === 0) return result;
      const markFrom = (measured: readonly HypothesisUpdate[]) =>
        result.hypotheses.map((one) => mark(one, measured, input.hypotheses));
      try {
        return { ...result, hypotheses: markFrom((await rules.reason(input, tools)).hypotheses) };
      } catch (error) {
        // A plug-in's broken rule must not discard a response that was paid for.
        const note = `could not check whether the fault is intermittent: ${getErrorMessage(error)}`;
        return { ...result, hypotheses: markFrom([]), notes: [...(result.notes ?? []), note] };
      }
    },
  };
}

/** A model need not repeat the rules' queries when they expire, so a mark stays until its hypothesis is refuted. */
function mark(
  update: HypothesisUpdate,
  measured: readonly HypothesisUpdate[],
  earlier: readonly Hypothesis[],
): HypothesisUpdate {
  if (update.status === 'refuted') return update;
  const source = [
    ...measured.filter((one) => bearsOn(one, update)),
    ...earlier.filter(({ cause }) => formatCause(cause) === formatCause(update.cause)),
  ].find(({ returnsWithinMs }) => returnsWithinMs !== undefined);
  return source ? { ...update, returnsWithinMs: source.returnsWithinMs } : update;
}

/** A model can be sure of a cause of which the rules have seen only the first signs, such as a link's first drop. */
function bearsOn({ status, cause, tooEarly, for: signs }: HypothesisUpdate, update: HypothesisUpdate): boolean {
  if (status === 'supported') return formatTarget(cause) === formatTarget(update.cause);
  const hasFirstSigns = tooEarly === true && signs.length > 0;
  return hasFirstSigns && update.status === 'supported' && formatCause(cause) === formatCause(update.cause);
}
