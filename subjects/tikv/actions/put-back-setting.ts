import type { Target } from '../../../src/domain/ids.js';
import { opposite } from '../../../src/domain/monitor/reading.js';
import type { Action, CheckVerdict } from '../../../src/subject/protocol.js';
import { type ChangedSetting, RELOAD } from '../../shared/host-diagnostics/setting.js';
import { getHoldingPath, buildMoveCommand } from '../../shared/host-diagnostics/volume.js';
import { no, unknown, yes } from '../../shared/verdicts/judged.js';
import { listChangedSettings, describeChangedSetting } from '../picture/settings.js';
import { getHostState } from '../picture/volumes.js';
import type { TikvState } from '../picture.js';
import { asRoot, nodeIn, thingIn } from './on-host.js';

/**
 * Reverts a systemd override by moving its file aside, so that the unit's previous settings apply. The file is kept.
 * The target is the node name followed by the path.
 */
export const putBackSetting: Action<TikvState> = {
  name: 'put-back-setting',
  describe: (target) => `run ${nodeIn(target)} as before ${thingIn(target)}`,
  cures: ['crash-loop'],
  precondition: stands,
  call(target, picture) {
    const found = find(picture, target);
    if (!found) return asRoot(picture, target);
    return asRoot(picture, target, buildMoveCommand(found.path, getHoldingPath(found.path)), RELOAD, `systemctl start ${found.unit}`);
  },
  inverse: (picture, target) => ({
    kind: 'restore',
    describe: 'let the file hold again from the next start on',
    call: asRoot(picture, target, buildMoveCommand(getHoldingPath(thingIn(target)), thingIn(target)), RELOAD),
  }),
  isDone: (picture, target) => opposite(stands(picture, target)),
  timeoutMs: 30_000,
};

const find = (picture: TikvState, target: Target): ChangedSetting | undefined =>
  listChangedSettings(picture, nodeIn(target)).find(({ path }) => path === thingIn(target));

function stands(picture: TikvState, target: Target): CheckVerdict {
  if (getHostState(picture, nodeIn(target)) === null) return unknown(`how ${nodeIn(target)} is run is not known`);
  const found = find(picture, target);
  return found ? yes(describeChangedSetting(found)) : no(`no such setting of ${nodeIn(target)} changed lately`);
}
