import type { Target } from '../../../src/domain/ids.js';
import { defineAction } from '../../../src/subject/action.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { buildRedisCall } from '../commands.js';
import { getTargetServer, getTargetSetting } from '../state/changes.js';
import { findNode, isUnresponsive, listPrimaries, listServersInSet } from '../state/lookup.js';
import { listAllSentinelViews, type SentinelView } from '../state/sentinel-votes.js';
import type { RedisState } from '../state.js';

/**
 * Makes one Sentinel forget the dead Sentinels that it lists for a primary. The target consists of the Sentinel's name
 * and the name under which it monitors the primary, such as `sentinel-1 mymaster`.
 */
export const resetSentinel = defineAction<RedisState>({
  name: 'reset-sentinel',
  describe: (target) => `reset the lists that ${getTargetServer(target)} keeps for ${getTargetSetting(target)}`,
  cures: ['quorum-lost'],
  precondition: (state, target) => checkView(state, target, (view) => checkResetIsSafe(state, view)),
  call: (target) => buildRedisCall(getTargetServer(target), 'SENTINEL', 'RESET', getTargetSetting(target)),
  needsNoRollback: 'if a dead Sentinel comes back, the others rediscover it automatically',
  isDone: (state, target) => checkView(state, target, (view) => checkResetIsComplete(state, view)),
  // After a reset, a Sentinel rediscovers the replicas by asking the primary, which it does every 10 s. Allow time for
  // several attempts.
  timeoutMs: 40_000,
});

/**
 * Checks that a Sentinel has rediscovered the live nodes after a reset. Until it has, it cannot perform a failover, so
 * the next Sentinel must not be reset yet.
 */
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
    : unknown(`${getTargetServer(target)} does not report a primary named ${getTargetSetting(target)}`);
}

/** Lists the Sentinels that this Sentinel reports as down and that Medic has never seen alive. */
export const listLeftoverSentinels = (state: RedisState, { downSentinels = [] }: SentinelView): readonly Target[] =>
  downSentinels.filter((name) => findNode(state, name) === null);

/**
 * Checks that a reset would not make the Sentinel forget a node that it still needs. A Sentinel discovers replicas
 * through the primary, so it could not rediscover them while the primary is down. It would also forget a former primary
 * that is down. When that server returned, it would not be demoted and would run as a second primary.
 */
export function checkResetIsSafe(state: RedisState, view: SentinelView): CheckVerdict {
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
