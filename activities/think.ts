import { ApplicationFailure, activityInfo, Context } from '@temporalio/activity';
import { MedicError } from '../src/domain/errors.js';
import type { EvidenceStore } from '../src/evidence/store.js';
import { ModelFailure } from '../src/reasoner/model-failure.js';
import type { Attempt, ModelFailureNote, ReasonerTools } from '../src/reasoner/reasoner.js';
import type { ThinkActivities } from '../workflows/activity-contract.js';
import { cancellation, stopIfCancelled } from './cancellation.js';
import { beat } from './heartbeats.js';
import type { SubjectContext } from './room.js';
import { currentRun } from './run-id.js';
import { notStored } from './storing.js';

export interface ThinkDeps {
  /** Subject contexts keyed by subject name, or by agent name for an agent run. */
  readonly rooms: ReadonlyMap<string, Pick<SubjectContext, 'reasoner'>>;
  readonly evidence: EvidenceStore;
  /** Called once for each model failure. */
  readonly onFailure?: (failure: ModelFailureNote) => void;
}

const BEAT_MS = 3_000;

/**
 * Creates the activity that turns the reasoner input into one next step. Evidence bodies are loaded from the evidence
 * store.
 */
export function createThink({ rooms, evidence, onFailure }: ThinkDeps): ThinkActivities {
  return {
    async think({ digest }) {
      const room = rooms.get(digest.subject);
      if (!room) throw new Error(`this worker has no subject named ${digest.subject}`);
      const { reasoner } = room;
      const attempt = thisAttempt();
      const told = attempt.failures.length;
      const stop = beat(BEAT_MS, () => carried(attempt));
      const hashes = new Map(digest.evidence.map((e) => [e.id, e.sha256]));
      const body: ReasonerTools['body'] = async (id) => {
        const sha256 = hashes.get(id);
        if (!sha256) throw new MedicError('MEDIC_EVIDENCE_MISSING', `${digest.ticket} has no evidence ${id}`);
        return evidence.get(sha256);
      };
      try {
        return await reasoner.reason(digest, { body, signal: cancellation(), attempt });
      } catch (error) {
        // The next attempt reads this attempt's paid calls and failures from the last heartbeat.
        Context.current().heartbeat(carried(attempt));
        await stopIfCancelled();
        throw notStored(error) ?? toActivityFailure(error);
      } finally {
        stop();
        if (onFailure) attempt.failures.slice(told).forEach(onFailure);
      }
    },
  };
}

type Carried = Pick<Attempt, 'calls' | 'failures'>;

const carried = ({ calls, failures }: Attempt): Carried => ({ calls, failures });

function thisAttempt(): Attempt {
  const { attempt, heartbeatDetails } = activityInfo();
  const earlier = heartbeatDetails as Carried | undefined;
  return {
    run: currentRun(),
    number: attempt,
    calls: [...(earlier?.calls ?? [])],
    failures: [...(earlier?.failures ?? [])],
  };
}

/** Converts a reasoner error to an activity failure. A `MedicError` is not retried, but an overloaded model is. */
function toActivityFailure(error: unknown): unknown {
  if (error instanceof MedicError)
    return ApplicationFailure.create({ type: error.code, message: error.message, nonRetryable: true, cause: error });
  if (error instanceof ModelFailure)
    return ApplicationFailure.create({
      type: 'MEDIC_REASONER_UNAVAILABLE',
      message: error.message,
      nonRetryable: error.kind === 'final',
      ...(error.afterMs === undefined ? {} : { nextRetryDelay: error.afterMs }),
    });
  return error;
}
