import type { HypothesisUpdate } from '../../domain/diagnosis/hypothesis.js';
import type { ReasonerInput } from '../../domain/diagnosis/reasoner-input.js';
import type { EvidenceId } from '../../domain/ids.js';
import type { Assessment, CandidateCause, Facts } from '../../subject/candidate.js';

/** A candidate cause and its assessment. */
export interface ScoredCause<P> {
  readonly candidate: CandidateCause<P>;
  readonly assessment: Assessment;
}

/** The possible causes that a diagnosis rule lists, in the same order, each with its assessment. */
export type Hypotheses<P> = readonly ScoredCause<P>[];

/** The most confidence that a hypothesis gets if it only restates a failing check while a deeper cause is supported. */
const MAX_SYMPTOM_CONFIDENCE = 0.5;

export function assessCandidates<P>(candidates: readonly CandidateCause<P>[], facts: Facts<P>): Hypotheses<P> {
  const all = candidates.map((candidate) => ({ candidate, assessment: candidate.assess(facts) }));
  if (!all.some(({ candidate, assessment }) => !candidate.isSymptom && assessment.status === 'supported')) return all;
  return all.map(({ candidate, assessment }) => {
    const confidence = Math.min(assessment.confidence, candidate.isSymptom ? MAX_SYMPTOM_CONFIDENCE : 1);
    return { candidate, assessment: { ...assessment, confidence } };
  });
}

/** Converts the assessed causes into hypothesis updates for the ticket, dropping citations of unknown evidence IDs. */
export function toHypothesisUpdates<P>(
  hypotheses: Hypotheses<P>,
  { evidence, picture: stateSummary }: ReasonerInput,
): readonly HypothesisUpdate[] {
  const real = new Set<EvidenceId>([stateSummary.evidence, ...evidence.map(({ id }) => id)]);
  const cited = (ids: readonly EvidenceId[]) => ids.filter((id) => real.has(id));
  return hypotheses.map(({ candidate: { cause, claim, advice }, assessment }) => ({
    cause,
    claim,
    status: assessment.status,
    confidence: assessment.confidence,
    because: assessment.because,
    for: cited(assessment.for),
    against: cited(assessment.against),
    ...(advice !== undefined && assessment.status !== 'refuted' && { advice }),
    ...(assessment.returnsWithinMs !== undefined && { returnsWithinMs: assessment.returnsWithinMs }),
  }));
}
