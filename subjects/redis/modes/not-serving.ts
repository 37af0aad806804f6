import type { Target } from '../../../src/domain/ids.js';
import type { Assessment, Facts } from '../../../src/subject/candidate.js';
import { refuted, supported } from '../../shared/verdicts/assessment.js';
import { respondsCheck } from '../checks.js';
import { buildRedisCall } from '../commands.js';
import { askNode, isBusyError, type RedisMode, whenPassing } from '../diagnosis.js';
import { findServer } from '../state/lookup.js';
import type { RedisState } from '../state.js';

export const accessRefused: RedisMode = {
  id: 'access-refused',
  title: "a server rejects Medic's username or password",
  advice: 'Check the username and password in medic.yaml. `medic doctor` lists any missing permissions.',
  explains: ['node-silent'],
  diagnose: (inquiry) =>
    askNode(inquiry, `${inquiry.target} denies Medic access`, (reach, stateId) =>
      reach.kind === 'refuses' && !isBusyError(reach.why)
        ? supported(0.97, `the node responds with: ${reach.why}`, { for: [stateId] })
        : refuted('the node returned no access error', { against: [stateId] }),
    ),
  isGone: whenPassing(respondsCheck),
};

export const stillLoading: RedisMode = {
  id: 'still-loading',
  title: 'a server is loading its data from disk',
  advice:
    "Do not restart the server, because loading would start again. If loading stalls, check the host's disk and swap.",
  explains: ['node-silent'],
  diagnose({ state, target }) {
    if (getLoadedPercent(state, target) === null) return [];
    return {
      claim: `${target} is loading its data`,
      queries: [buildRedisCall(target, 'PING')],
      assess: (facts) => assessLoading(facts, target),
    };
  },
  isGone: whenPassing(respondsCheck),
};

function getLoadedPercent(state: RedisState, node: Target): number | null {
  const info = findServer(state, node)?.info;
  return info?.known && info.value.isLoading ? (info.value.details?.loadedPercent ?? 0) : null;
}

function assessLoading({ state, stateId }: Facts<RedisState>, node: Target): Assessment {
  const percent = getLoadedPercent(state, node);
  if (percent === null) return refuted('the server is not loading data', { against: [stateId] });
  return supported(0.97, `${node} has loaded ${percent}% of its data and rejects commands with LOADING`, {
    for: [stateId],
  });
}
