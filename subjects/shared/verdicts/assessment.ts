import type { EvidenceId } from '../../../src/domain/ids.js';
import type { Assessment } from '../../../src/subject/protocol.js';

/** Evidence on both sides; a look that was not made yet has no id and drops out. */
export interface CitedEvidence {
  readonly for?: readonly (EvidenceId | null)[];
  readonly against?: readonly (EvidenceId | null)[];
}

export const supported = (confidence: number, because: string, grounds: CitedEvidence): Assessment =>
  buildAssessment('supported', confidence, because, grounds);

export const refuted = (because: string, grounds: CitedEvidence): Assessment =>
  buildAssessment('refuted', REFUTED_CONFIDENCE, because, grounds);

export const open = (confidence: number, because: string, grounds: CitedEvidence = {}): Assessment =>
  buildAssessment('open', confidence, because, grounds);

/** Open, and time alone will tell. */
export const tooEarly = (confidence: number, because: string, grounds: CitedEvidence = {}): Assessment => ({
  ...buildAssessment('open', confidence, because, grounds),
  tooEarly: true,
});

/** Open, and nothing that Medic can look at decides it; `decidedBy` names what would. */
export const undecided = (because: string, decidedBy: string, grounds: CitedEvidence = {}): Assessment => ({
  ...buildAssessment('open', UNDECIDED_CONFIDENCE, because, grounds),
  decidedBy,
});

const UNDECIDED_CONFIDENCE = 0.45;

/** What is left for a fact that our own looks may have got wrong. */
const REFUTED_CONFIDENCE = 0.02;

function buildAssessment(
  status: Assessment['status'],
  confidence: number,
  because: string,
  grounds: CitedEvidence,
): Assessment {
  return { status, confidence, because, for: getUniqueIds(grounds.for), against: getUniqueIds(grounds.against) };
}

function getUniqueIds(list: CitedEvidence['for'] = []): readonly EvidenceId[] {
  return [...new Set(list.filter((id) => id !== null))];
}
