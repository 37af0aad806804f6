import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import type { Target } from '../../../src/domain/ids.js';
import type { Action } from '../../../src/subject/action.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { buildPdMutation, findPdStore, getPdStoreId } from '../services.js';
import { DEFAULT_WEIGHT } from '../state/scheduler-config.js';
import type { StoreWeights, TikvState } from '../state.js';

/**
 * Restores a store's leader weight so that PD assigns it leaders again. The region weight is unchanged. The target is
 * the store.
 */
export const restoreLeaderWeight: Action<TikvState> = {
  name: 'restore-leader-weight',
  describe: (target) => `reset the leader weight of ${target} to ${DEFAULT_WEIGHT}`,
  cures: ['scheduling-stopped', 'foreign-scheduler'],
  precondition: (state, target) => checkLeaderWeight(state, target, (weight) => weight === 0),
  call: (target, state) => buildSetWeightCall(state, target, DEFAULT_WEIGHT),
  inverse: (state, target) => {
    const old = getStoreWeights(state, target)?.leader ?? 0;
    return {
      kind: 'restore',
      describe: `set the leader weight back to ${old}`,
      call: buildSetWeightCall(state, target, old),
    };
  },
  isDone: (state, target) => checkLeaderWeight(state, target, (weight) => weight > 0),
  timeoutMs: 15_000,
  capacity: 'always',
};

/**
 * Builds the call that sets a store's leader weight. The call also sends the region weight, because PD requires both
 * weights in one request.
 */
const buildSetWeightCall = (state: TikvState, target: Target, leader: number): HttpCall => {
  const region = getStoreWeights(state, target)?.region ?? DEFAULT_WEIGHT;
  return buildPdMutation(
    'POST',
    `/store/${getPdStoreId(state, target) ?? 'unknown'}/weight`,
    JSON.stringify({ leader, region }),
  );
};

const getStoreWeights = (state: TikvState, target: Target): StoreWeights | null =>
  findPdStore(state, target)?.weights ?? null;

function checkLeaderWeight(state: TikvState, target: Target, predicate: (weight: number) => boolean): CheckVerdict {
  const weights = getStoreWeights(state, target);
  if (weights === null) return unknown(`the leader weight of ${target} is not known`);
  const message = `the leader weight of ${target} is ${weights.leader}`;
  return predicate(weights.leader) ? yes(message) : no(message);
}
