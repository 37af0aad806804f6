import type { Target } from '../../../src/domain/ids.js';
import { opposite } from '../../../src/domain/monitor/reading.js';
import type { Action, CheckVerdict } from '../../../src/subject/protocol.js';
import { getHoldingPath, buildMoveCommand } from '../../shared/host-diagnostics/volume.js';
import { no, unknown, yes } from '../../shared/verdicts/judged.js';
import { getHostState, listStrayFiles } from '../picture/volumes.js';
import type { TikvState } from '../picture.js';
import { asRoot, nodeIn, thingIn } from './on-host.js';

/** Moves away a non-data file that is filling a node's disk. The target is the node name followed by the path. */
export const moveFileAside: Action<TikvState> = {
  name: 'move-file-aside',
  describe: (target) => `move ${thingIn(target)} off the disk of ${nodeIn(target)}`,
  cures: ['disk-full'],
  precondition: isInTheWay,
  call: (target, picture) => asRoot(picture, target, buildMoveCommand(thingIn(target), getHoldingPath(thingIn(target)))),
  inverse: (picture, target) => ({
    kind: 'restore',
    describe: 'move it back',
    call: asRoot(picture, target, buildMoveCommand(getHoldingPath(thingIn(target)), thingIn(target))),
  }),
  isDone: (picture, target) => opposite(isInTheWay(picture, target)),
  timeoutMs: 300_000,
};

function isInTheWay(picture: TikvState, target: Target): CheckVerdict {
  if (getHostState(picture, nodeIn(target)) === null) return unknown(`the disks of ${nodeIn(target)} are not known`);
  const found = listStrayFiles(picture, nodeIn(target)).some(({ path }) => path === thingIn(target));
  return found
    ? yes(`${thingIn(target)} fills the disk and is no data`)
    : no(`no such file fills a disk of ${nodeIn(target)}`);
}
