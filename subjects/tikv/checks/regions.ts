import { getValueOrNull, isUnavailable, type Reading } from '../../../src/domain/monitor/reading.js';
import type { CheckFailure, CheckResult, Severity } from '../../../src/domain/monitor/violation.js';
import {
  broken,
  buildCheck,
  type Finding,
  PASSED,
  UNKNOWN,
  unknownWithout,
  withOldestReadingTime,
} from '../../shared/verdicts/check.js';
import { formatRegionsHave } from '../state/format.js';
import { findPdMember, getAgeMs, getProcessStatus, getTimings } from '../state/lookup.js';
import { explainNewPdLeader, isStoreLost } from '../state/pd-store-view.js';
import { isRestartingGracefully } from '../state/restarts.js';
import { hasManyPendingPeers, MANY_RATIO, MANY_REGIONS } from '../state/trends.js';
import type { MajorityLoss, TikvState } from '../state.js';
import type { TikvCheck } from './define.js';
import { REGIONS_SERVE_READS } from './reads.js';

/*
 * Region symptoms are consequences of store problems. A symptom that a lost store causes has that store as its target,
 * so it joins the store's ticket however late it appears (a peer is reported down only after minutes). Other symptoms
 * have no target, and Medic attaches them to a ticket opened in the same minute.
 *
 * PD learns a region's peers from the region leader's heartbeats, so a newly elected PD leader does not know them yet.
 * Until it does, a count of zero affected regions is treated as unknown, but a nonzero count is reliable.
 */

export const regionsHaveLeaderCheck: TikvCheck = {
  name: 'regions-have-leader',
  title: 'PD reports a leader for every region',
  explains: [REGIONS_SERVE_READS],
  use: 'files',
  check: (state) =>
    withOldestReadingTime(
      buildCheck('regions-have-leader', null, checkRegionLeaders(state)),
      state.health.regions.total,
    ),
};

/** One region heartbeat interval is not enough, because PD's count can be a whole interval out of date. */
const PENDING_HEARTBEATS = 2;

/**
 * Fails if a region has a pending peer, meaning a replica that lags behind the region's leader or that a new leader
 * cannot reach. This is the earliest sign of a lost replica. The check ignores learners (non-voting replicas) that PD
 * is adding, and followers that are only briefly behind.
 */
export const noPendingPeerCheck: TikvCheck = {
  name: 'regions-no-pending-peer',
  needsNetwork: true,
  title: `at most ${MANY_REGIONS} regions, and at most ${MANY_RATIO * 100}% of all regions, have a peer that stays pending for ${PENDING_HEARTBEATS} region heartbeats; no pending peer is on an unavailable store`,
  use: 'files',
  optional: true,
  check: (state) => {
    const whole = buildCheck('regions-no-pending-peer', null, checkPeerCount(state, 'pendingPeer', 'medium'));
    const found = ignoreBriefPendingPeers(state, attributeToLostStores(state, whole, 'pendingPeer'));
    return withOldestReadingTime(found, state.health.regions.pendingPeer);
  },
};

/** Ignores pending peers on live stores, unless there are many of them and they stay pending. */
function ignoreBriefPendingPeers(state: TikvState, result: CheckResult): CheckResult {
  const onLostStores = result.broken.filter(({ target }) => target !== null);
  if (onLostStores.length === result.broken.length) return result;
  if (!hasManyPendingPeers(state.health.regions)) return { ...result, broken: onLostStores };
  const since = state.health.trends.pendingSince;
  if (since === undefined || getAgeMs(state, since) >= PENDING_HEARTBEATS * getTimings(state).regionHeartbeatMs)
    return result;
  return { ...result, known: onLostStores.length > 0, broken: onLostStores };
}

/** Region leaders report a peer as down only after it has been silent for minutes. */
export const noDownPeerCheck: TikvCheck = {
  name: 'regions-no-down-peer',
  needsNetwork: true,
  title: 'no region has a down peer',
  use: 'files',
  optional: true,
  check: (state) => {
    const whole = buildCheck('regions-no-down-peer', null, checkPeerCount(state, 'downPeer', 'high'));
    return withOldestReadingTime(attributeToLostStores(state, whole, 'downPeer'), state.health.regions.downPeer);
  },
};

/** Opens no tickets, because PD itself adds the peers that the placement rules require. */
export const noMissingPeerCheck: TikvCheck = {
  name: 'regions-no-missing-peer',
  title: 'no region is missing a peer',
  use: 'evidence',
  check: (state) => buildCheck('regions-no-missing-peer', null, checkPeerCount(state, 'missingPeer', 'medium')),
};

const PEER_PROBLEM_LABELS = {
  pendingPeer: 'a pending peer',
  downPeer: 'a down peer',
  missingPeer: 'too few peers',
} as const;

function checkPeerCount(state: TikvState, kind: keyof typeof PEER_PROBLEM_LABELS, severity: Severity): Finding {
  const count: Reading<number> = state.health.regions[kind];
  if (!count.known) return unknownWithout(count);
  if (count.value > 0) return broken(severity, `${formatRegionsHave(count.value)} ${PEER_PROBLEM_LABELS[kind]}`);
  return explainNewPdLeader(state) === null ? PASSED : UNKNOWN;
}

/** Reports a violation per lost store. Keeps the cluster-wide one only if other stores have such peers too. */
function attributeToLostStores(state: TikvState, whole: CheckResult, kind: 'pendingPeer' | 'downPeer'): CheckResult {
  const [found] = whole.broken;
  const on = state.health.regions[kind === 'downPeer' ? 'downOn' : 'pendingOn'];
  if (!found || !on?.known) return whole;
  const lost = state.health.stores.flatMap((store) => {
    const onStore = on.value[getValueOrNull(store.pd)?.id ?? ''];
    if (onStore === undefined || !isStoreLost(state, store) || isRestartingGracefully(state, store)) return [];
    // In a large cluster, `onStore` is an estimate: the number of regions on the store. PD may not have marked all of
    // those peers as pending or down yet, so cap the estimate at PD's cluster-wide count.
    const count = Math.min(onStore, getValueOrNull(state.health.regions[kind]) ?? onStore);
    const message = `${formatRegionsHave(count)} ${PEER_PROBLEM_LABELS[kind]} on ${store.name}`;
    return { ...found, target: store.name, message };
  });
  return { ...whole, broken: lost.length === Object.keys(on.value).length ? lost : [...lost, found] };
}

function checkRegionLeaders(state: TikvState): Finding {
  const { total, withLeader } = state.health.regions;
  if (!total.known || !withLeader.known) return UNKNOWN;
  const without = total.value - withLeader.value;
  if (without <= 0) return PASSED;
  // After a cold start, PD counts a region as leaderless until its first heartbeat, even though it has a leader.
  if (explainNewPdLeader(state) !== null || mayHaveJustStarted(state)) return UNKNOWN;
  return broken('critical', `${formatRegionsHave(without)} no leader`);
}

/** Medic may have started later than PD, so this prefers the leader's start time to when Medic first saw it. */
function mayHaveJustStarted(state: TikvState): boolean {
  const { leadership } = state.health;
  if (!leadership.known || leadership.value.leader === null) return false;
  const startedAt = findPdMember(state, leadership.value.leader)?.startedAt;
  const since = startedAt?.known ? startedAt.value : leadership.value.seenSince;
  return getAgeMs(state, since) <= getTimings(state).regionHeartbeatMs;
}

const MAJORITY = 'regions-have-majority';
const MAX_NAMED_STORES = 5;

/** Fails if regions no longer have a majority of their voters, and so can serve neither reads nor writes. */
export const regionsHaveMajorityCheck: TikvCheck = {
  name: MAJORITY,
  title: 'every region has a majority of its voting replicas available',
  explains: [REGIONS_SERVE_READS],
  use: 'files',
  optional: true,
  check(state) {
    const { majorityLoss: loss, health } = state;
    // This check has no result if PD cannot be read or the regions of the down stores cannot all be counted. Other
    // checks already report the unreadable PD and the down stores.
    if (!health.leadership.known || loss?.known === false || (loss?.value.isPartial && loss.value.regions === 0))
      return { invariant: MAJORITY, known: false, broken: [], explained: true, unavailable: true };
    const isLost = loss !== undefined && loss.value.regions > 0;
    return { invariant: MAJORITY, known: true, broken: isLost ? [describeLoss(state, loss.value)] : [] };
  },
};

/**
 * Reports regions that have lost their majority. This becomes the main symptom on the ticket for the first down store.
 * Each other down store keeps its own ticket so that the stores can be repaired in parallel, unless Medic cannot access
 * its host. In that case, it is added to the first store's ticket.
 */
function describeLoss(state: TikvState, { regions, isPartial, stores }: MajorityLoss): CheckFailure {
  const [target = null, ...others] = stores;
  const count = `${isPartial ? 'at least ' : ''}${regions === 1 ? '1 region has lost its' : `${regions} regions have lost their`}`;
  const names = stores.length > MAX_NAMED_STORES ? `${stores.length} stores` : stores.join(' and ');
  return {
    target,
    severity: 'critical',
    message: `${count} majority and cannot serve reads or writes: ${names} ${others.length > 0 ? 'are' : 'is'} down`,
    advice:
      'Start the stores that are down, with their data, and do not delete them from PD. Use `pd-ctl unsafe remove-failed-stores` only if their data is gone for good, because it can lose acknowledged writes.',
    involves: others.filter((name) => isUnavailable(getProcessStatus(state, name))),
  };
}
