import { getValueOrNull } from '../../../src/domain/monitor/reading.js';
import type { HealthCheck } from '../../../src/subject/health-check.js';
import { broken, checkEach, type Finding, PASSED, UNKNOWN } from '../../shared/verdicts/check.js';
import { PROFILES } from '../profiles.js';
import { getPdStoreView } from '../state/pd-store-view.js';
import {
  getLeaderLoss,
  getSlowResponseTimes,
  getSlowScoreRise,
  getStoreLatency,
  isDrained,
  listSlowLinks,
} from '../state/trends.js';
import type { Store, TikvState } from '../state.js';
import { mergeWidespreadFailures } from './merge-failures.js';
import { LAGGING_STORE_EFFECTS } from './region-effects.js';

/*
 * Checks the stores' network slow scores, which show that a store is degrading before requests start failing. A score
 * counts only while it is rising or steady, because scores stay high for minutes after the fault has ended.
 */

export const peerNetworkCheck: HealthCheck<TikvState> = {
  name: 'peers-fast',
  explains: LAGGING_STORE_EFFECTS,
  title: 'no store reports a slow network link to another store',
  use: 'evidence',
  optional: true,
  check: (state) => {
    const slow = listSlowLinks(state);
    return checkEach('peers-fast', state.health.stores, ({ name }) => {
      if (!slow.known) return UNKNOWN;
      const links = slow.value.find(({ store }) => store === name);
      if (!links || links.worst < PROFILES[state.profile].thresholds.filedScore) return PASSED;
      const only =
        links.to.length === 1 && state.health.stores.length > 2 ? `, but the other links of ${name} are not slow` : '';
      return broken(
        'medium',
        `the network between ${name} and ${links.to.join(', ')} is slow (TiKV slow score ${links.worst} of 100)${only}`,
      );
    });
  },
};

/**
 * Checks that no store responds much more slowly than usual. The check is needed because TiKV's slow scores miss
 * network delays of under one second if no packets are lost.
 */
export const responseLatencyCheck: HealthCheck<TikvState> = {
  name: 'answers-quick',
  explains: LAGGING_STORE_EFFECTS,
  title: 'no store responds much more slowly than usual',
  use: 'evidence',
  check: (state) =>
    checkEach('answers-quick', state.health.stores, ({ name }) => {
      const slow = getSlowResponseTimes(state, name);
      if (!slow) return PASSED;
      const { quickestMs, usualMs } = slow;
      return broken(
        'medium',
        `${name} takes at least ${formatMs(quickestMs)} to respond, up from ${formatMs(usualMs)}`,
      );
    }),
};

export const storeNotSlowCheck: HealthCheck<TikvState> = {
  name: 'store-not-slow',
  explains: LAGGING_STORE_EFFECTS,
  title: 'no store reports itself as slow',
  use: 'evidence',
  optional: true,
  check: (state) => {
    const { stores } = state.health;
    const check = checkEach('store-not-slow', stores, ({ name }) => {
      const scoreRise = getSlowScoreRise(state, name);
      if (!scoreRise.known) return UNKNOWN;
      return scoreRise.value && scoreRise.value.to >= PROFILES[state.profile].thresholds.filedScore
        ? broken('medium', `slow_score of ${name} rose from ${scoreRise.value.from} to ${scoreRise.value.to}`)
        : PASSED;
    });
    const isAffected = ({ name }: Store) => getValueOrNull(getSlowScoreRise(state, name)) !== null;
    const formatMessage = (count: number) =>
      `${count} of ${stores.length} stores have an elevated slow_score at the same time`;
    return check.broken.length === 0
      ? check
      : mergeWidespreadFailures(check, stores, { isAffected, formatMessage, severity: 'high' });
  },
};

export const leaderLatencyCheck: HealthCheck<TikvState> = {
  name: 'leaders-fast',
  title: 'no store is much slower than the others',
  use: 'evidence',
  check: (state) =>
    checkEach('leaders-fast', state.health.stores, ({ name }) => {
      const service = getStoreLatency(state, name);
      if (!service) return UNKNOWN;
      if (!service.isSlow) return PASSED;
      return broken(
        'medium',
        `${name} serves requests in ${formatMs(service.p50Ms)}, the other stores in ${formatMs(service.othersMs)}`,
      );
    }),
};

export const leaderRetentionCheck: HealthCheck<TikvState> = {
  name: 'leaders-stay',
  title: 'no running store is losing its leaders',
  use: 'evidence',
  check: (state) =>
    checkEach('leaders-stay', state.health.stores, (store): Finding => {
      const loss = getLeaderLoss(state, store.name);
      if (!loss?.known || getPdStoreView(state, store).kind !== 'listed') return UNKNOWN;
      if (!isDrained(state, store.name)) return PASSED;
      return broken(
        'medium',
        `${store.name} is running, but its region leader count fell from ${loss.value.most} to ${loss.value.now}`,
      );
    }),
};

const formatMs = (value: number): string => `${Math.round(value)} ms`;
