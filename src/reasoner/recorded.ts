import type { ReasonerResult } from '../domain/diagnosis/next-step.js';
import { MedicError } from '../domain/errors.js';
import type { Reasoner } from './reasoner.js';

export interface RecordedReasonerResult {
  readonly turn: number;
  readonly thought: ReasonerResult;
}

/**
 * Replays a ticket's recorded decision for each investigation round, in place of the model or rules. Used for replay,
 * what-if runs and tests. It ignores evidence, so it can be wrong if events diverge from the recording.
 *
 * @throws MedicError `MEDIC_REASONER_NOTHING_RECORDED` from `reason`, for a round that is not in the archive.
 */
export function createRecordedReasoner(archive: readonly RecordedReasonerResult[]): Reasoner {
  const byTurn = new Map(archive.map(({ turn, thought }) => [turn, thought]));
  return {
    name: 'recorded',
    async reason({ ticket, turn }) {
      const recordedResult = byTurn.get(turn);
      // Report no cost, because the original call was already paid for.
      if (recordedResult)
        return { ...recordedResult, reasoner: 'recorded', usage: { ...recordedResult.usage, usd: 0 } };
      const held = [...byTurn.keys()].sort((a, b) => a - b).join(', ') || 'none';
      throw new MedicError(
        'MEDIC_REASONER_NOTHING_RECORDED',
        `Nothing is recorded for turn ${turn} of ${ticket}; recorded turns: ${held}`,
      );
    },
  };
}
