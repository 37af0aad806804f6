import type { Target } from '../../../src/domain/ids.js';
import type { Assessment } from '../../../src/subject/candidate.js';
import type { FailureMode } from '../../../src/subject/failure-mode.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { refuted, supported, undecided } from '../../shared/verdicts/assessment.js';
import { allOf, no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { moveFileAside } from '../actions/move-file-aside.js';
import { citeResponses, type TikvFacts } from '../diagnosis/facts.js';
import { checkStoreServing } from '../diagnosis/recovery.js';
import { buildStoreQuery, findPdStore, getPdStoreId } from '../services.js';
import { getFreeRatio, getMinFreeRatio } from '../state/free-space.js';
import { findStore } from '../state/lookup.js';
import type { TikvState } from '../state.js';
import { withStrayFiles } from './hosts.js';

export const diskFull: FailureMode<TikvState> = {
  id: 'disk-full',
  title: "a store's disk is nearly full",
  advice:
    "Delete old logs and other files that are not TiKV's data, enlarge the disk, or add a store. Never delete SST files or Raft logs.",
  explains: ['full-disk'],
  diagnose(inquiry) {
    const { target: store, state } = inquiry;
    const storeQuery = buildStoreQuery(getPdStoreId(state, store));
    const assess = (facts: TikvFacts): Assessment => {
      const pdStore = findPdStore(facts.state, store);
      const ratio = pdStore && getFreeRatio(pdStore);
      if (!pdStore || ratio === null)
        return undecided('PD does not report how much disk space is free', {
          checkNext: `\`df\` on the host of ${store}`,
        });
      const message = `${store} has ${pdStore.available} of ${pdStore.capacity} free`;
      const ids = citeResponses(facts, storeQuery);
      return ratio >= getMinFreeRatio(facts.state)
        ? refuted(message, { against: ids })
        : supported(0.9, message, { for: ids });
    };
    return withStrayFiles({ claim: `the disk of ${store} is nearly full`, queries: [storeQuery], assess }, inquiry);
  },
  actions: [moveFileAside],
  isGone: (state, store) => allOf(checkStoreServing(state, store), hasSpace(state, store)),
};

function hasSpace(state: TikvState, name: Target): CheckVerdict {
  const pd = findStore(state, name)?.pd;
  const ratio = pd?.known && pd.value ? getFreeRatio(pd.value) : null;
  if (ratio === null) return unknown(`free disk space on ${name} is not known`);
  const message = `${name} has ${Math.round(ratio * 100)}% free disk space`;
  return ratio >= getMinFreeRatio(state) ? yes(message) : no(message);
}
