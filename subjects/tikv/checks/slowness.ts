import { getValueOrNull } from '../../../src/domain/monitor/reading.js';
import { broken, checkEach, PASSED, UNKNOWN } from '../../shared/verdicts/check.js';
import { THRESHOLDS } from '../profiles.js';
import { getPdStoreView } from '../state/pd-store-view.js';
import { hasJustRestarted } from '../state/restarts.js';
import {
  describeResponseTimes,
  describeSlowScoreRise,
  describeStoreLatency,
  getLeaderLoss,
  getSlowResponseTimes,
  getSlowScoreRise,
  getStoreLatency,
  isDrained,
  listSlowLinks,
} from '../state/trends.js';
import { defineStoreCheck, LAGGING_STORE_EFFECTS, type TikvCheck } from './define.js';

/*
 * Checks the stores' network slow scores, which show that a store is degrading before requests start failing. A score
 * counts only while it is rising or steady, because scores stay high for minutes after the fault has ended.
 */

export const peerNetworkCheck: TikvCheck = {
  name: 'peers-fast',
  needsNetwork: true,
  lags: true,
  explains: LAGGING_STORE_EFFECTS,
  title: 'no store reports a slow network link to another store',
  failsWhen:
    "TiKV's `network_slow_score` between two stores rises to 80 or more. Medic names the store that explains " +
    'most of the slow links.',
  use: 'evidence',
  optional: true,
  check: (state) => {
    const slow = listSlowLinks(state);
    return checkEach('peers-fast', state.health.stores, ({ name }) => {
      if (!slow.known) return UNKNOWN;
      const links = slow.value.find(({ store }) => store === name);
      if (!links || links.worst < THRESHOLDS.filedScore) return PASSED;
      if ([name, ...links.to].some((store) => hasJustRestarted(state, store))) return UNKNOWN;
      const only =
        links.to.length === 1 && state.health.stores.length > 2 ? `, but the other links of ${name} are not slow` : '';
      return broken(
        'medium',
        `the network between ${name} and ${links.to.join(', ')} is slow (TiKV slow score ${links.worst} of 100)${only}`,
      );
    });
  },
};

/** Needed because TiKV's slow scores miss network delays of under one second if no packets are lost. */
export const responseLatencyCheck = defineStoreCheck(
  {
    name: 'answers-quick',
    needsNetwork: true,
    explains: LAGGING_STORE_EFFECTS,
    title: 'no store responds much more slowly than usual',
    failsWhen:
      "A store's status port is slow, while most other stores respond normally. The port counts as slow if even " +
      'the fastest of six responses takes five times as long as usual, and the extra delay reaches 75 ms.',
    use: 'evidence',
  },
  (state, { name }) => {
    const slow = getSlowResponseTimes(state, name);
    return slow ? broken('medium', describeResponseTimes(name, slow)) : PASSED;
  },
);

export const storeNotSlowCheck = defineStoreCheck(
  {
    name: 'store-not-slow',
    lags: true,
    explains: LAGGING_STORE_EFFECTS,
    title: 'no store reports itself as slow',
    failsWhen: "A store's `slow_score` in PD rises to 80 or more, the point at which PD considers the store slow.",
    use: 'evidence',
    optional: true,
    widespread: {
      isAffected: (state, { name }) => getValueOrNull(getSlowScoreRise(state, name)) !== null,
      describe: ({ health }, count) =>
        `${count} of ${health.stores.length} stores have an elevated slow_score at the same time`,
      severity: 'high',
      needsFailure: true,
    },
  },
  (state, { name }) => {
    const rise = getSlowScoreRise(state, name);
    if (!rise.known) return UNKNOWN;
    return rise.value && rise.value.to >= THRESHOLDS.filedScore
      ? broken('medium', describeSlowScoreRise(rise.value))
      : PASSED;
  },
);

export const leaderLatencyCheck = defineStoreCheck(
  { name: 'leaders-fast', title: 'no store is much slower than the others', use: 'evidence' },
  (state, { name }) => {
    const latency = getStoreLatency(state, name);
    if (!latency) return UNKNOWN;
    return latency.isSlow ? broken('medium', describeStoreLatency(name, latency)) : PASSED;
  },
);

export const leaderRetentionCheck = defineStoreCheck(
  { name: 'leaders-stay', title: 'no running store is losing its leaders', use: 'evidence' },
  (state, store) => {
    const loss = getLeaderLoss(state, store.name);
    if (!loss || getPdStoreView(state, store).kind !== 'listed') return UNKNOWN;
    if (!isDrained(state, store.name)) return PASSED;
    return broken(
      'medium',
      `${store.name} is running, but its region leader count fell from ${loss.most} to ${loss.now}`,
    );
  },
);
