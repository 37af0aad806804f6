import type { Target } from '../../../src/domain/ids.js';
import { findFullVolume, type HostState } from '../../shared/host-diagnostics/state.js';
import { HOLDING_DIR, type StrayFile, type Volume } from '../../shared/host-diagnostics/volume.js';
import type { TikvState } from '../state.js';

/** What the host of a node tells; `null`: it cannot be asked. */
export function getHostState(clusterState: TikvState, node: Target): HostState | null {
  const unit = clusterState.units?.find((one) => one.node === node);
  const state = unit && clusterState.hosts?.[unit.host];
  return state?.known ? state.value : null;
}

/** The host of a node whose data fills a volume nearly; `null`: it does not, or nobody tells. */
export function findHostWithFullVolume(
  clusterState: TikvState,
  node: Target,
): { readonly name: string; readonly volume: Volume } | null {
  const name = clusterState.units?.find((one) => one.node === node)?.host;
  const state = getHostState(clusterState, node);
  const volume = state && findFullVolume(state);
  return name !== undefined && volume ? { name, volume } : null;
}

/** Files that filled it and are no data, and for which there is space elsewhere on the host. */
export function listStrayFiles(clusterState: TikvState, node: Target): readonly StrayFile[] {
  const state = getHostState(clusterState, node);
  const full = state && findFullVolume(state);
  if (!state || !full) return [];
  const home = state.volumes.filter(({ mount }) => mount === '/' || HOLDING_DIR.startsWith(mount)).at(-1);
  if (!home || home.mount === full.mount) return [];
  // Half of what is free there stays free.
  return (state.strays ?? []).filter(({ bytes }) => 2 * bytes < home.free);
}
