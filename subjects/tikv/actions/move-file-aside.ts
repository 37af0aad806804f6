import type { Target } from '../../../src/domain/ids.js';
import { type ChangeAction, getTargetItem, getTargetNode } from '../../../src/subject/action.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { getHostState, listStrayFiles } from '../state/volumes.js';
import type { TikvState } from '../state.js';

/** Moves away a non-data file that is filling a node's disk. The target is the node name followed by the path. */
export const moveFileAside: ChangeAction<TikvState> = {
  name: 'move-file-aside',
  cures: ['disk-full'],
  precondition: checkStrayFilePresent,
  changes: [(target) => ({ kind: 'move', path: getTargetItem(target) })],
  rulesOutData: true,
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
