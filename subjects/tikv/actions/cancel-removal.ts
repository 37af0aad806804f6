import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import type { Target } from '../../../src/domain/ids.js';
import type { Action, Judged } from '../../../src/subject/protocol.js';
import { allOf, no, unknown, yes } from '../../shared/verdicts/judged.js';
import { storeNamed } from '../picture/look-up.js';
import { pdOpinionOf } from '../picture/pd-opinion.js';
import { isHeard } from '../picture/removal.js';
import type { StoreState, TikvPicture } from '../picture.js';
import { changePd, idInPd } from '../services.js';
import { processRuns } from './witnessed.js';

/**
 * Takes the removal of a store back. PD allows it until the last region has left and the store is a Tombstone; then it
 * answers 410, and the store can only join anew, without its data.
 */
export const cancelRemoval: Action<TikvPicture> = {
  name: 'cancel-removal',
  describe: (target) => `take the removal of ${target} back`,
  cures: ['store-offline'],
  precondition: (picture, target) => {
    const isLeaving = inState(picture, target, 'Offline');
    if (isLeaving.verdict !== 'yes') return allOf(isLeaving, processRuns(picture, target));
    return allOf(isLeaving, isHeardOf(picture, target), processRuns(picture, target));
  },
  call: (target, picture) => setState(picture, target, 'Up'),
  inverse: (picture, target) => ({
    kind: 'restore',
    describe: `remove ${target} again`,
    call: setState(picture, target, 'Offline'),
  }),
  isDone: (picture, target) => inState(picture, target, 'Up'),
  timeoutMs: 15_000,
};

const setState = (picture: TikvPicture, target: Target, state: 'Up' | 'Offline'): HttpCall =>
  changePd('POST', `/store/${idInPd(picture, target) ?? 'unknown'}/state?state=${state}`);

/** The removal of a dead store is what gives its regions their copies back. */
function isHeardOf(picture: TikvPicture, target: Target): Judged {
  const store = storeNamed(picture, target);
  if (!store) return unknown(`${target} is no store`);
  const opinion = pdOpinionOf(picture, store);
  if (opinion.kind === 'unknown') return unknown(opinion.why);
  return isHeard(picture, opinion)
    ? yes(`PD has fresh heartbeats of ${target}`)
    : no(`${target} is dead: PD has had no heartbeat of it lately`);
}

/** PD's own word, old as it may be: a removal is a record, not an opinion on heartbeats. */
function inState(picture: TikvPicture, target: Target, wanted: StoreState): Judged {
  const pd = storeNamed(picture, target)?.pd;
  if (!pd?.known) return unknown(`PD does not tell of ${target}: ${pd?.reason ?? 'it is no store'}`);
  if (pd.value === null) return no(`PD does not list ${target}`);
  const words = `PD calls ${target} ${pd.value.state}`;
  return pd.value.state === wanted ? yes(words) : no(words);
}
