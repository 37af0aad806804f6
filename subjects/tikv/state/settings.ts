import type { Target } from '../../../src/domain/ids.js';
import type { ChangedSetting } from '../../shared/host-diagnostics/setting.js';
import type { TikvState } from '../state.js';
import { getHostState } from './volumes.js';

/** Returns the recent changes to the settings of a node's systemd unit. */
export function listChangedSettings(state: TikvState, node: Target): readonly ChangedSetting[] {
  const name = state.units?.find((unit) => unit.node === node)?.name;
  return (getHostState(state, node)?.settings ?? []).filter(({ unit }) => unit === name);
}

/**
 * Describes a changed setting, for example `/etc/systemd/system/tikv-20160.service.d/limits.conf sets LimitNOFILE=20`.
 */
export const describeChangedSetting = ({ path, lines }: ChangedSetting): string =>
  `${path} sets ${lines.join(', ') || 'nothing'}`;
