import type { Target } from '../../../src/domain/ids.js';
import { CLUSTER } from '../../../src/domain/ids.js';
import { formatCountWithNoun } from '../../../src/domain/render/format-values.js';
import { buildRedisCall } from '../commands.js';
import { defineRedisMode, type RedisProblem } from '../detection.js';
import { formatList } from '../state/format.js';
import { findServer, getLastInfo, listPrimaries, listReplicaSets, listSentinelViews } from '../state/lookup.js';
import { groupViewsByName } from '../state/sentinel-votes.js';
import type { RedisState } from '../state.js';

/** After a failover, Sentinel takes up to 20 s to announce the new primary and demote the old one. */
const SETTLE_SAMPLES = 6;

const ADVICE =
  'Choose the primary whose data you want to keep. Back up the other primaries with BGSAVE, because their writes will be lost. Then run REPLICAOF on those other primaries';

/** Detects several primaries for the same data. Only a person can choose whose writes are kept. */
export const splitBrain = defineRedisMode({
  id: 'split-brain',
  title: 'several servers act as the primary for the same data',
  check: {
    name: 'one-primary',
    title: 'each replica set has only one primary',
    failsWhen:
      'For 30 s, Sentinels report different primaries, or a replica set has several primaries. Without ' +
      'Sentinel, only primaries that are receiving writes count.',
  },
  reads: 'servers',
  find: (state) => [...findDisagreeingSentinels(state), ...findRivalPrimaries(state)],
});

function describePrimary(state: RedisState, name: Target): string {
  const server = findServer(state, name);
  const info = server && getLastInfo(server);
  if (!server?.info.known || !info) return `${name} (not responding)`;
  if (info.role === 'replica') return `${name} (a replica)`;
  return `${name} (${formatCountWithNoun(info.keys, 'key')}${server.recent?.writes ? ', taking writes' : ''})`;
}

const findDisagreeingSentinels = (state: RedisState): readonly RedisProblem[] =>
  groupViewsByName(state).flatMap((views): RedisProblem[] => {
    const [{ name, sentinel }] = views;
    const primaries = [...new Set(views.map(({ primary }) => primary))];
    if (primaries.length < 2) return [];
    const claims = primaries.map((primary) => {
      const sentinels = views.filter((view) => view.primary === primary).map((view) => view.sentinel.name);
      return `${describePrimary(state, primary)} according to ${formatList(sentinels)}`;
    });
    return [
      {
        target: CLUSTER,
        severity: 'critical',
        claim: `the Sentinels disagree about which server is the primary of ${name}`,
        message: `split brain: the Sentinels name ${primaries.length} different primaries for ${name}: ${formatList(claims, '; ')}`,
        advice: `${ADVICE}, and correct their Sentinels with SENTINEL REMOVE and SENTINEL MONITOR. If these are separate deployments, give each its own entry under \`services\` in medic.yaml`,
        query: buildRedisCall(sentinel.name, 'SENTINEL', 'MASTERS'),
        lasts: { samples: SETTLE_SAMPLES, id: `sentinels ${name}` },
      },
    ];
  });

/**
 * Finds replica sets with several primaries. Without Sentinel, a replica may have been detached on purpose, so a
 * primary is counted only if it is receiving writes. Redis Cluster nodes are skipped, because slot ownership determines
 * their primary.
 */
const findRivalPrimaries = (state: RedisState): readonly RedisProblem[] =>
  listReplicaSets(state).flatMap((set): RedisProblem[] => {
    const isMonitored = listSentinelViews(state, set).length > 0;
    const rivals = listPrimaries(state, set).filter(
      ({ recent, clusterView }) => !clusterView && (isMonitored || (recent?.writes ?? 0) > 0),
    );
    const [first, second] = rivals;
    if (!first || !second) return [];
    return [
      {
        target: CLUSTER,
        severity: 'critical',
        claim: `${first.name} and ${second.name} both act as the primary for the same data`,
        message: `split brain: one replica set has ${rivals.length} primaries: ${formatList(rivals.map(({ name }) => describePrimary(state, name)))}`,
        advice: ADVICE,
        query: buildRedisCall(second.name, 'INFO', 'replication'),
        lasts: { samples: SETTLE_SAMPLES, id: `set ${set}` },
      },
    ];
  });
