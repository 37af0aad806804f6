import type { Target } from '../../../src/domain/ids.js';
import { negateVerdict } from '../../../src/domain/monitor/reading.js';
import type { Action } from '../../../src/subject/action.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { type ChangedSetting, DAEMON_RELOAD_COMMAND } from '../../shared/host-diagnostics/setting.js';
import { buildMoveCommand, getHoldingPath } from '../../shared/host-diagnostics/volume.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { getHostState } from '../state/volumes.js';
import type { TikvState } from '../state.js';
import { buildRootCall, getTargetItem, getTargetNode } from './on-host.js';

/** Returns the recent changes to the settings of a node's systemd unit. */
function listChangedSettings(state: TikvState, node: Target): readonly ChangedSetting[] {
  const name = state.units?.find((unit) => unit.node === node)?.name;
  return (getHostState(state, node)?.settings ?? []).filter(({ unit }) => unit === name);
}

/**
 * Describes a changed setting, for example `/etc/systemd/system/tikv-20160.service.d/limits.conf sets LimitNOFILE=20`.
 */
const describeChangedSetting = ({ path, lines }: ChangedSetting): string =>
  `${path} sets ${lines.join(', ') || 'nothing'}`;

/**
 * Reverts a systemd override by moving its file aside, so that the unit's previous settings apply. The file is kept.
 * The target is the node name followed by the path.
 */
export const disableSystemdOverride: Action<TikvState> = {
  name: 'put-back-setting',
  describe: (target) => `disable the systemd override ${getTargetItem(target)} and start ${getTargetNode(target)}`,
  cures: ['crash-loop'],
  precondition: checkSettingPresent,
  call(target, state) {
    const found = findChangedSetting(state, target);
    if (!found) return buildRootCall(state, target);
    return buildRootCall(
      state,
      target,
      buildMoveCommand(found.path, getHoldingPath(found.path)),
      DAEMON_RELOAD_COMMAND,
      `systemctl start ${found.unit}`,
    );
  },
  inverse: (state, target) => ({
    kind: 'restore',
    describe: 're-enable the systemd override, which takes effect when the node next restarts',
    call: buildRootCall(
      state,
      target,
      buildMoveCommand(getHoldingPath(getTargetItem(target)), getTargetItem(target)),
      DAEMON_RELOAD_COMMAND,
    ),
  }),
  isDone: (state, target) => negateVerdict(checkSettingPresent(state, target)),
  findEquivalentTarget: ([move, restart, ...more], node) =>
    move?.kind === 'move' && move.to === undefined && restart?.kind === 'control-unit' && more.length === 0
      ? `${node} ${move.path}`
      : null,
  timeoutMs: 30_000,
};

const findChangedSetting = (state: TikvState, target: Target): ChangedSetting | undefined =>
  listChangedSettings(state, getTargetNode(target)).find(({ path }) => path === getTargetItem(target));

function checkSettingPresent(state: TikvState, target: Target): CheckVerdict {
  if (getHostState(state, getTargetNode(target)) === null)
    return unknown(`the systemd settings of ${getTargetNode(target)} are not known`);
  const found = findChangedSetting(state, target);
  return found
    ? yes(describeChangedSetting(found))
    : no(`the targeted file is not a recently changed systemd override of ${getTargetNode(target)}`);
}
