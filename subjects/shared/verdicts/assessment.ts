import type { EvidenceId } from '../../../src/domain/ids.js';
import type { Assessment } from '../../../src/subject/diagnosis-rule.js';

/** Evidence for and against a cause. A query that has not run yet has a `null` ID and is dropped. */
export interface CitedEvidence {
  readonly for?: readonly (EvidenceId | null)[];
  readonly against?: readonly (EvidenceId | null)[];
}

export const supported = (confidence: number, because: string, citedEvidence: CitedEvidence): Assessment =>
  buildAssessment('supported', confidence, because, citedEvidence);

export const refuted = (because: string, citedEvidence: CitedEvidence): Assessment =>
  buildAssessment('refuted', REFUTED_CONFIDENCE, because, citedEvidence);

export const open = (confidence: number, because: string, citedEvidence: CitedEvidence = {}): Assessment =>
  buildAssessment('open', confidence, because, citedEvidence);

/** Creates an open assessment that only waiting can resolve. */
export const tooEarly = (confidence: number, because: string, citedEvidence: CitedEvidence = {}): Assessment => ({
  ...buildAssessment('open', confidence, because, citedEvidence),
  tooEarly: true,
});

/** Creates an open assessment that no query available to Medic can resolve. `decidedBy` names what would resolve it. */
export const undecided = (because: string, decidedBy: string, citedEvidence: CitedEvidence = {}): Assessment => ({
  ...buildAssessment('open', UNDECIDED_CONFIDENCE, because, citedEvidence),
  decidedBy,
});

const UNDECIDED_CONFIDENCE = 0.45;

/** Residual confidence in a refuted cause, since Medic's own queries can be wrong. */
const REFUTED_CONFIDENCE = 0.02;

function buildAssessment(
  status: Assessment['status'],
  confidence: number,
  because: string,
  citedEvidence: CitedEvidence,
): Assessment {
  return {
    status,
    confidence,
    because,
    for: getUniqueIds(citedEvidence.for),
    against: getUniqueIds(citedEvidence.against),
  };
}

function getUniqueIds(list: CitedEvidence['for'] = []): readonly EvidenceId[] {
  return [...new Set(list.filter((id) => id !== null))];
}
