import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import type { Target } from '../../../src/domain/ids.js';
import type { Action, CheckVerdict } from '../../../src/subject/protocol.js';
import { allOf, no, unknown, yes } from '../../shared/verdicts/judged.js';
import { findStore } from '../picture/look-up.js';
import { getPdStoreView } from '../picture/pd-opinion.js';
import { hasRecentHeartbeat } from '../picture/removal.js';
import type { StoreState, TikvState } from '../picture.js';
import { buildPdMutation, getPdStoreId } from '../services.js';
import { checkProcessRunning } from './witnessed.js';

/**
 * Cancels the removal of a store. PD allows this until the last region has left and the store is a Tombstone. After
 * that PD responds with 410, and the store can only rejoin as a new store without its data.
 */
export const cancelRemoval: Action<TikvState> = {
  name: 'cancel-removal',
  describe: (target) => `take the removal of ${target} back`,
  cures: ['store-offline'],
  precondition: (picture, target) => {
    const isLeaving = checkStoreState(picture, target, 'Offline');
    if (isLeaving.verdict !== 'yes') return allOf(isLeaving, checkProcessRunning(picture, target));
    return allOf(isLeaving, checkHeartbeats(picture, target), checkProcessRunning(picture, target));
  },
  call: (target, picture) => buildSetStateCall(picture, target, 'Up'),
  inverse: (picture, target) => ({
    kind: 'restore',
    describe: `remove ${target} again`,
    call: buildSetStateCall(picture, target, 'Offline'),
  }),
  isDone: (picture, target) => checkStoreState(picture, target, 'Up'),
  timeoutMs: 15_000,
};

const buildSetStateCall = (picture: TikvState, target: Target, state: 'Up' | 'Offline'): HttpCall =>
  buildPdMutation('POST', `/store/${getPdStoreId(picture, target) ?? 'unknown'}/state?state=${state}`);

/**
 * Checks that PD is receiving the store's heartbeats. A dead store's removal must continue, because that is what
 * restores its regions' replicas.
 */
function checkHeartbeats(picture: TikvState, target: Target): CheckVerdict {
  const store = findStore(picture, target);
  if (!store) return unknown(`${target} is no store`);
  const opinion = getPdStoreView(picture, store);
  if (opinion.kind === 'unknown') return unknown(opinion.why);
  return hasRecentHeartbeat(picture, opinion)
    ? yes(`PD has fresh heartbeats of ${target}`)
    : no(`${target} is dead: PD has had no heartbeat of it lately`);
}

/**
 * Checks the store state that PD reports. A stale reading is acceptable, because a removal is a stored record and does
 * not depend on heartbeats.
 */
function checkStoreState(picture: TikvState, target: Target, wanted: StoreState): CheckVerdict {
  const pd = findStore(picture, target)?.pd;
  if (!pd?.known) return unknown(`PD does not tell of ${target}: ${pd?.reason ?? 'it is no store'}`);
  if (pd.value === null) return no(`PD does not list ${target}`);
  const words = `PD calls ${target} ${pd.value.state}`;
  return pd.value.state === wanted ? yes(words) : no(words);
}
