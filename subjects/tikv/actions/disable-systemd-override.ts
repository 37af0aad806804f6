import type { Target } from '../../../src/domain/ids.js';
import { type ChangeAction, getTargetItem, getTargetNode } from '../../../src/subject/action.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { getHostState } from '../../shared/host-diagnostics/view.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import type { TikvState } from '../state.js';

/**
 * Reverts a systemd override by moving its file aside, so that the unit's previous settings apply. The file is kept.
 * The target is the node name followed by the path.
 */
export const disableSystemdOverride: ChangeAction<TikvState> = {
  name: 'put-back-setting',
  cures: ['crash-loop'],
  precondition: checkSettingPresent,
  changes: [
    (target) => ({ kind: 'move', path: getTargetItem(target) }),
    () => ({ kind: 'control-unit', operation: 'start' }),
  ],
  findEquivalentTarget: ([move, restart, ...more], node) =>
    move?.kind === 'move' && move.to === undefined && restart?.kind === 'control-unit' && more.length === 0
      ? `${node} ${move.path}`
      : null,
};

function checkSettingPresent(state: TikvState, target: Target): CheckVerdict {
  const node = getTargetNode(target);
  const host = getHostState(state, node);
  if (host === null) return unknown(`the systemd settings of ${node} are not known`);
  const name = state.units?.find((unit) => unit.node === node)?.name;
  const found = host.settings?.find(({ unit, path }) => unit === name && path === getTargetItem(target));
  return found
    ? yes(`${found.path} sets ${found.lines.join(', ') || 'nothing'}`)
    : no(`the targeted file is not a recently changed systemd override of ${node}`);
}
