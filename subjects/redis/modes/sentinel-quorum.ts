import type { Target } from '../../../src/domain/ids.js';
import type { RepairPlan } from '../../../src/subject/candidate.js';
import { checkResetIsSafe, listLeftoverSentinels, resetSentinel } from '../actions/reset-sentinel.js';
import { buildRedisCall } from '../commands.js';
import type { RedisProblem } from '../detection.js';
import { defineRedisMode, formatList } from '../detection.js';
import { CLUSTER, findNode, isUnresponsive, listWithoutHostAccess } from '../state/lookup.js';
import type { SentinelView } from '../state/sentinel-votes.js';
import { canElectLeader, countVotes, describeVotes, groupViewsByName } from '../state/sentinel-votes.js';
import type { RedisState } from '../state.js';

/**
 * Number of samples to wait before reporting too few votes. Sentinels that were just started or reset need a few
 * seconds to find each other.
 */
const DISCOVERY_SAMPLES = 2;

/**
 * Detects Sentinels that have too few votes to elect a leader for a failover. Also detects when they have no vote to
 * spare, because the dead Sentinels that they still list raise the required majority.
 */
export const sentinelQuorum = defineRedisMode({
  id: 'quorum-lost',
  title: 'too few Sentinels can vote for a failover',
  check: { name: 'sentinel-quorum', title: 'the Sentinels have enough votes for a failover' },
  reads: 'sentinels',
  actions: [resetSentinel],
  find(state) {
    const groups = groupViewsByName(state);
    // Sentinels that disagree about the primary do not find each other. Skip them, because the `one-primary` check
    // reports that problem.
    const agreed = groups.filter((views) => views.every(({ primary }) => primary === views[0].primary));
    return agreed.flatMap((views) => findProblem(state, views));
  },
});

function findProblem(state: RedisState, views: readonly SentinelView[]): readonly RedisProblem[] {
  const hasNoSpareVote = (view: SentinelView) =>
    listLeftoverSentinels(state, view).length > 0 && countVotes(view).usable === countVotes(view).needed;
  const view = views.find((one) => !canElectLeader(one)) ?? views.find(hasNoSpareVote);
  if (!view) return [];
  const { name, sentinel, downSentinels = [] } = view;
  const isLost = !views.some(canElectLeader);
  const weakness = canElectLeader(view)
    ? 'the loss of one more Sentinel would prevent a failover'
    : `${sentinel.name} cannot lead a failover`;
  const down = downSentinels.length > 0 ? `; listed but down: ${formatList(downSentinels)}` : '';
  const dead = listDeadSentinels(state, downSentinels);
  const repair = buildResetRepair(state, views);
  return [
    {
      target: dead[0] ?? CLUSTER,
      involves: listWithoutHostAccess(state, dead.slice(1)),
      severity: isLost ? 'high' : 'medium',
      message: `${isLost ? 'the Sentinels cannot fail over' : weakness}: ${describeVotes(view)}${down}`,
      advice:
        downSentinels.length > 0
          ? `Start or reconnect the missing Sentinels. If they are gone for good, run SENTINEL RESET ${name} on each remaining Sentinel while the primary is up`
          : `Add Sentinels, check that they can reach the primary and each other, or lower the quorum with SENTINEL SET ${name} quorum`,
      query: buildRedisCall(sentinel.name, 'SENTINEL', 'CKQUORUM', name),
      lasts: { samples: DISCOVERY_SAMPLES, id: `${name} ${sentinel.name} ${view.others}` },
      ...(repair && { repair }),
    },
  ];
}

/**
 * Returns the Sentinels in `names` that Medic cannot reach. Each already gets a ticket for not responding, so the
 * quorum problem is added to the ticket for the first Sentinel in this list.
 */
const listDeadSentinels = (state: RedisState, names: readonly Target[]): readonly Target[] =>
  [...names].sort().filter((name) => {
    const node = findNode(state, name);
    return node !== null && isUnresponsive(node);
  });

function buildResetRepair(state: RedisState, views: readonly SentinelView[]): RepairPlan | null {
  const stale = views.filter((view) => listLeftoverSentinels(state, view).length > 0);
  const [first] = stale;
  if (!first || stale.some((view) => checkResetIsSafe(state, view).verdict !== 'yes')) return null;
  return {
    title: `make the Sentinels of ${first.name} forget their dead peers`,
    wouldHaveRefuted: 'a SENTINEL CKQUORUM reply that counts every listed Sentinel as usable',
    effect:
      'each Sentinel forgets the Sentinels and replicas that it knows, and rediscovers the live ones within seconds',
    risk: 'no failover can start for a few seconds; if the missing Sentinels are still running behind a network partition, each side could later start its own failover',
    steps: stale.map(({ sentinel, name }) => ({
      kind: 'action',
      action: 'reset-sentinel',
      target: `${sentinel.name} ${name}`,
    })),
  };
}
