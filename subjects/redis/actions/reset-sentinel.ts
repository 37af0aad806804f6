import type { Target } from '../../../src/domain/ids.js';
import type { Action } from '../../../src/subject/action.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { buildRedisCall } from '../commands.js';
import { getTargetServer, getTargetSetting } from '../state/changes.js';
import { findNode, isUnresponsive, listPrimaries, listServersInSet } from '../state/lookup.js';
import { listAllSentinelViews, type SentinelView } from '../state/sentinel-votes.js';
import type { RedisState } from '../state.js';

/**
 * Makes one Sentinel forget the dead Sentinels that it lists for a primary. The target is the Sentinel and its name for
 * that primary, such as `sentinel-1 mymaster`.
 */
export const resetSentinel: Action<RedisState> = {
  name: 'reset-sentinel',
  describe: (target) => `reset the lists that ${getTargetServer(target)} keeps for ${getTargetSetting(target)}`,
  cures: ['quorum-lost'],
  precondition: (state, target) => checkView(state, target, (view) => checkResetIsSafe(state, view)),
  call: (target) => buildRedisCall(getTargetServer(target), 'SENTINEL', 'RESET', getTargetSetting(target)),
  inverse: () => ({ kind: 'none', why: 'a Sentinel that comes back is listed again automatically' }),
  isDone: (state, target) =>
    checkView(state, target, (view) =>
      listLeftoverSentinels(state, view).length === 0
        ? yes('no dead Sentinel is listed')
        : no('dead Sentinels are listed'),
    ),
  timeoutMs: 15_000,
};

function checkView(state: RedisState, target: Target, check: (view: SentinelView) => CheckVerdict): CheckVerdict {
  const view = listAllSentinelViews(state).find(({ sentinel, name }) => `${sentinel.name} ${name}` === target);
  return view
    ? check(view)
    : unknown(`${getTargetServer(target)} does not report a primary named ${getTargetSetting(target)}`);
}

/** Lists the dead Sentinels in a Sentinel's list that Medic has never seen alive. */
export const listLeftoverSentinels = (state: RedisState, { downSentinels = [] }: SentinelView): readonly Target[] =>
  downSentinels.filter((name) => findNode(state, name) === null);

/**
 * Checks that a reset loses nothing. A Sentinel learns the replicas from the primary, so it would not find them again
 * while the primary is down. It would also forget a dead old primary, which would then return as a second primary.
 */
export function checkResetIsSafe(state: RedisState, view: SentinelView): CheckVerdict {
  const { name, set, primary, flags, sentinel } = view;
  if (listLeftoverSentinels(state, view).length === 0) return no(`${sentinel.name} lists no dead Sentinel for ${name}`);
  if (/[*?[\]\\]/.test(name)) return no(`SENTINEL RESET would treat the name ${name} as a pattern`);
  const isPrimaryUp = flags.join() === 'master' && listPrimaries(state, set).some((one) => one.name === primary);
  if (!isPrimaryUp)
    return no(`the primary of ${name} is down or being replaced, so ${sentinel.name} would lose its replicas`);
  const dead = [...listServersInSet(state, set), ...state.sentinels].find(isUnresponsive);
  return dead
    ? no(`${dead.name} is not responding, and ${sentinel.name} would forget that node too`)
    : yes(`${sentinel.name} lists dead Sentinels, and the primary of ${name} is up`);
}
