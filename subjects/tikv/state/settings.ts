import type { Target } from '../../../src/domain/ids.js';
import type { ChangedSetting } from '../../shared/host-diagnostics/setting.js';
import type { TikvState } from '../state.js';
import { getHostState } from './volumes.js';

/** What changed lately in how the process of a node is run. */
export function listChangedSettings(state: TikvState, node: Target): readonly ChangedSetting[] {
  const name = state.units?.find((unit) => unit.node === node)?.name;
  return (getHostState(state, node)?.settings ?? []).filter(({ unit }) => unit === name);
}

/** `/etc/systemd/system/tikv-20160.service.d/limits.conf says LimitNOFILE=20` */
export const describeChangedSetting = ({ path, lines }: ChangedSetting): string =>
  `${path} says ${lines.join(', ') || 'nothing'}`;
