import type { ReasonerInput } from '../../domain/diagnosis/reasoner-input.js';

/** Checks whether any repair step ran in this ticket. If so, a recovery cannot be assumed to be spontaneous. */
export const hasActed = ({ proposals }: ReasonerInput): boolean =>
  proposals.some(({ end, hasPartlyRun }) => hasPartlyRun || end === 'ran' || end === 'undone');
