import { formatCause, formatTarget } from '../../../src/domain/diagnosis/cause.js';
import { getSupportedHypothesis, updateHypotheses } from '../../../src/domain/diagnosis/hypotheses.js';
import type { Hypothesis } from '../../../src/domain/diagnosis/hypothesis.js';
import type { ReasonerResult } from '../../../src/domain/diagnosis/next-step.js';
import type { ReasonerInput } from '../../../src/domain/diagnosis/reasoner-input.js';
import { getDiagnosisKey, type RatedDiagnosis, type Rating } from '../../../src/domain/ticket/rating.js';

/** `kept` and `lost` apply to a right diagnosis. A wrong one that has `changed` is not necessarily right now. */
type RatedOutcome = 'kept' | 'lost' | 'repeated' | 'changed' | 'unknown';

export interface RatedComparison extends Pick<Rating, 'verdict' | 'correction' | 'diagnosis'> {
  readonly outcome: RatedOutcome;
  readonly now: RatedDiagnosis | null;
  /** Why the outcome is unknown. */
  readonly reason?: string;
}

type Decision = Pick<ReasonerResult, 'hypotheses' | 'nextStep'>;

export interface RerunTurn {
  readonly input: Pick<ReasonerInput, 'turn' | 'at' | 'hypotheses' | 'evidence'>;
  readonly recorded: Decision;
  /** Omitted if the turn was not rerun, for the reason in `note`. */
  readonly now?: Decision;
  readonly note: string;
}

export const toUnknown = ({ verdict, correction, diagnosis }: Rating, reason?: string): RatedComparison => ({
  verdict,
  correction,
  diagnosis,
  outcome: 'unknown',
  now: null,
  reason,
});

/** @param causes - The service's known classes of cause. A model names any other cause in its own words. */
export function compareWithRating(
  rating: Rating,
  turns: readonly RerunTurn[],
  causes: readonly string[],
): RatedComparison {
  const turn = findDecidingTurn(rating, turns);
  if (!turn) return toUnknown(rating, 'no recorded turn reached the rated diagnosis');
  if (!turn.now) return toUnknown(rating, turn.note);
  const after = findCause(turn, turn.now);
  const now = toDiagnosis(after);
  const isSame = isRated(rating, after);
  if (!hasStopped(turn.now) && !(isSame && after))
    return toUnknown(rating, 'it would investigate further, and what it would find was not recorded');
  const rated = rating.diagnosis.cause;
  if (!isSame && rated && after && mayBeReworded(rated, after, causes))
    return { ...toUnknown(rating, 'this may be the same cause in other words'), now };
  const [same, other] = rating.verdict === 'right' ? (['kept', 'lost'] as const) : (['repeated', 'changed'] as const);
  return { ...toUnknown(rating), outcome: isSame ? same : other, now };
}

/**
 * Finds the turn that first reached the rated diagnosis, because the input of any later turn gives the answer away. If
 * the rerun stops during the queries that led up to that turn, it never gets there.
 */
function findDecidingTurn(rating: Rating, turns: readonly RerunTurn[]): RerunTurn | undefined {
  const index =
    rating.diagnosis.cause === null
      ? turns.findLastIndex((turn) => turn.input.at <= rating.at && !findCause(turn, turn.recorded))
      : turns.findIndex((turn) => toDiagnosis(findCause(turn, turn.recorded)).cause === rating.diagnosis.cause);
  if (index < 0) return undefined;
  const start = 1 + turns.slice(0, index).findLastIndex(({ recorded }) => hasStopped(recorded));
  return turns.slice(start, index).find(({ now }) => now && hasStopped(now)) ?? turns[index];
}

const hasStopped = ({ nextStep: { kind } }: Decision): boolean => kind !== 'look' && kind !== 'wait';

function findCause({ input }: RerunTurn, { hypotheses: updates, nextStep }: Decision): Hypothesis | null {
  const known = new Set(input.evidence.map(({ id }) => id));
  const { hypotheses } = updateHypotheses(input.hypotheses, updates, { turn: input.turn, known });
  const planned = nextStep.kind === 'propose' && formatCause(nextStep.proposal.cause);
  const found = getSupportedHypothesis(hypotheses.filter(({ cause }) => !planned || formatCause(cause) === planned));
  return found?.isSymptom ? null : found;
}

const toDiagnosis = (found: Hypothesis | null): RatedDiagnosis =>
  found ? { cause: formatCause(found.cause), claim: found.claim } : { cause: null, claim: 'no cause was found' };

const isRated = ({ diagnosis }: Rating, found: Hypothesis | null): boolean =>
  found ? getDiagnosisKey(toDiagnosis(found)) === getDiagnosisKey(diagnosis) : diagnosis.cause === null;

function mayBeReworded(rated: string, { cause }: Hypothesis, causes: readonly string[]): boolean {
  const [name = '', ...target] = rated.split('/');
  return (
    target.join('/') === formatTarget(cause) &&
    [name, cause.class].some((one) => one === 'other' || !causes.includes(one))
  );
}
