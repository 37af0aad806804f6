import type { Target } from '../../../src/domain/ids.js';
import { CLUSTER } from '../../../src/domain/ids.js';
import { defineAction, getTargetItem, getTargetNode } from '../../../src/subject/action.js';
import type { RepairPlan } from '../../../src/subject/candidate.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { buildRedisCall } from '../commands.js';
import { defineRedisMode, type RedisProblem } from '../detection.js';
import { formatList } from '../state/format.js';
import {
  findNode,
  isUnresponsive,
  listAllSentinelViews,
  listPrimaries,
  listServersInSet,
  listWithoutHostAccess,
  type SentinelView,
} from '../state/lookup.js';
import { canElectLeader, countVotes, describeVotes, groupViewsByName } from '../state/sentinel-votes.js';
import type { RedisState } from '../state.js';

/** Sentinels that were just started or reset need a few seconds to find each other. */
const DISCOVERY_SAMPLES = 2;

/**
 * Makes one Sentinel forget the dead Sentinels that it lists for a primary. The target consists of the Sentinel's name
 * and the name under which it monitors the primary, such as `sentinel-1 mymaster`.
 */
export const resetSentinel = defineAction<RedisState>({
  name: 'reset-sentinel',
  usage: 'make a Sentinel forget its dead peers and replicas; the target is "SENTINEL PRIMARY_NAME"',
  describe: (target) => `reset the lists that ${getTargetNode(target)} keeps for ${getTargetItem(target)}`,
  cures: ['quorum-lost'],
  precondition: (state, target) => checkView(state, target, (view) => checkResetIsSafe(state, view)),
  call: (target) => buildRedisCall(getTargetNode(target), 'SENTINEL', 'RESET', getTargetItem(target)),
  needsNoRollback: 'if a dead Sentinel comes back, the others rediscover it automatically',
  isDone: (state, target) => checkView(state, target, (view) => checkResetIsComplete(state, view)),
  // After a reset, a Sentinel rediscovers the replicas by asking the primary, which it does every 10 s. Allow time for
  // several attempts.
  timeoutMs: 40_000,
});

/**
 * Detects Sentinels that have too few votes to elect a leader for a failover. Also detects when they have no vote to
 * spare, because the dead Sentinels that they still list raise the required majority.
 */
export const sentinelQuorum = defineRedisMode({
  id: 'quorum-lost',
  title: 'too few Sentinels can vote for a failover',
  check: {
    name: 'sentinel-quorum',
    title: 'the Sentinels have enough votes for a failover',
    failsWhen:
      'A Sentinel has too few usable peers for a failover, as `SENTINEL CKQUORUM` counts them. The check also ' +
      'fails if a Sentinel still lists dead peers, and losing one more peer would prevent a failover.',
  },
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
      claim: isLost
        ? `too few Sentinels are left to fail over ${name}`
        : `the Sentinels of ${name} are short of votes for a failover`,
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
    risk: 'no failover can start for a few seconds; if the missing Sentinels are only cut off, each side could later start its own failover',
    steps: stale.map(({ sentinel, name }) => ({
      kind: 'action',
      action: 'reset-sentinel',
      target: `${sentinel.name} ${name}`,
    })),
  };
}

/** A Sentinel cannot fail over until it rediscovers the live nodes, so the next reset must wait for that. */
function checkResetIsComplete(state: RedisState, view: SentinelView): CheckVerdict {
  if (listLeftoverSentinels(state, view).length > 0) return no(`${view.sentinel.name} still lists dead Sentinels`);
  const peers = listAllSentinelViews(state).filter(({ name }) => name === view.name).length - 1;
  const replicas = listServersInSet(state, view.set).filter(({ upstream }) => upstream === view.primary).length;
  return view.others >= peers && view.replicas >= replicas
    ? yes(`${view.sentinel.name} lists no dead Sentinels`)
    : no(`${view.sentinel.name} has not found all live Sentinels and replicas yet`);
}

function checkView(state: RedisState, target: Target, check: (view: SentinelView) => CheckVerdict): CheckVerdict {
  const view = listAllSentinelViews(state).find(({ sentinel, name }) => `${sentinel.name} ${name}` === target);
  return view
    ? check(view)
    : unknown(`${getTargetNode(target)} does not report a primary named ${getTargetItem(target)}`);
}

/** Lists the Sentinels that this Sentinel reports as down and that Medic has never seen alive. */
const listLeftoverSentinels = (state: RedisState, { downSentinels = [] }: SentinelView): readonly Target[] =>
  downSentinels.filter((name) => findNode(state, name) === null);

/**
 * Checks that a reset would not make the Sentinel forget a node that it still needs. A Sentinel discovers replicas
 * through the primary, so it could not rediscover them while the primary is down. It would also forget a former primary
 * that is down. When that server returned, it would not be demoted and would run as a second primary.
 */
function checkResetIsSafe(state: RedisState, view: SentinelView): CheckVerdict {
  const { name, set, primary, flags, sentinel } = view;
  if (listLeftoverSentinels(state, view).length === 0) return no(`${sentinel.name} lists no dead Sentinel for ${name}`);
  if (/[*?[\]\\]/.test(name)) return no(`SENTINEL RESET would treat the name ${name} as a pattern`);
  const isPrimaryUp = flags.join() === 'master' && listPrimaries(state, set).some((one) => one.name === primary);
  if (!isPrimaryUp)
    return no(
      `the primary of ${name} is down or being replaced, so a reset would make ${sentinel.name} forget the replicas`,
    );
  const unlinked = listServersInSet(state, set).find(
    (server) => server.name !== primary && !(server.info.known && server.info.value.primary?.isUp),
  );
  if (unlinked)
    return no(`${unlinked.name} is not replicating, and a reset would make ${sentinel.name} forget that server`);
  const dead = state.sentinels.find(isUnresponsive);
  return dead
    ? no(`${dead.name} is not responding, and a reset would make ${sentinel.name} forget that Sentinel too`)
    : yes(`${sentinel.name} lists dead Sentinels, and the primary of ${name} is up`);
}
