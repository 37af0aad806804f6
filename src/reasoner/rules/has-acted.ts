import type { Digest } from '../../domain/diagnosis/digest.js';

/** Checks whether any plan ran in this ticket. If so, a recovery cannot be assumed to be spontaneous. */
export const hasActed = ({ proposals }: Digest): boolean =>
  proposals.some(({ end }) => end === 'ran' || end === 'undone');
