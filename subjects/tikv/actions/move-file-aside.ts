import type { Target } from '../../../src/domain/ids.js';
import { negateVerdict } from '../../../src/domain/monitor/reading.js';
import type { Action } from '../../../src/subject/action.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { buildMoveCommand, getHoldingPath } from '../../shared/host-diagnostics/volume.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { getHostState, listStrayFiles } from '../state/volumes.js';
import type { TikvState } from '../state.js';
import { buildRootCall, getTargetItem, getTargetNode } from './on-host.js';

/** Moves away a non-data file that is filling a node's disk. The target is the node name followed by the path. */
export const moveFileAside: Action<TikvState> = {
  name: 'move-file-aside',
  describe: (target) => `move ${getTargetItem(target)} off the disk of ${getTargetNode(target)}`,
  cures: ['disk-full'],
  precondition: checkStrayFilePresent,
  call: (target, state) =>
    buildRootCall(state, target, buildMoveCommand(getTargetItem(target), getHoldingPath(getTargetItem(target)))),
  inverse: (state, target) => ({
    kind: 'restore',
    describe: 'move the file back',
    call: buildRootCall(state, target, buildMoveCommand(getHoldingPath(getTargetItem(target)), getTargetItem(target))),
  }),
  isDone: (state, target) => negateVerdict(checkStrayFilePresent(state, target)),
  timeoutMs: 300_000,
};

function checkStrayFilePresent(state: TikvState, target: Target): CheckVerdict {
  if (getHostState(state, getTargetNode(target)) === null)
    return unknown(`the disk usage of ${getTargetNode(target)} is not known`);
  const found = listStrayFiles(state, getTargetNode(target)).some(({ path }) => path === getTargetItem(target));
  return found
    ? yes(`${getTargetItem(target)} is filling the disk and is not a data file`)
    : no(`the targeted file is not filling any disk of ${getTargetNode(target)}`);
}
