import type { Target } from '../../../src/domain/ids.js';
import { findFullVolume, type HostState } from '../../shared/host-diagnostics/state.js';
import { HOLDING_DIR, type StrayFile, type Volume } from '../../shared/host-diagnostics/volume.js';
import type { TikvState } from '../state.js';

/** Returns the state of a node's host, or `null` if the host cannot be queried. */
export function getHostState(clusterState: TikvState, node: Target): HostState | null {
  const unit = clusterState.units?.find((one) => one.node === node);
  const state = unit && clusterState.hosts?.[unit.host];
  return state?.known ? state.value : null;
}

/**
 * Returns a node's host and its nearly full data volume, or `null` if there is no such volume or the host state is
 * unknown.
 */
export function findHostWithFullVolume(
  clusterState: TikvState,
  node: Target,
): { readonly name: string; readonly volume: Volume } | null {
  const name = clusterState.units?.find((one) => one.node === node)?.host;
  const state = getHostState(clusterState, node);
  const volume = state && findFullVolume(state);
  return name !== undefined && volume ? { name, volume } : null;
}

/** Returns the non-data files that filled the volume and would fit on another volume of the same host. */
export function listStrayFiles(clusterState: TikvState, node: Target): readonly StrayFile[] {
  const state = getHostState(clusterState, node);
  const full = state && findFullVolume(state);
  if (!state || !full) return [];
  const home = state.volumes.filter(({ mount }) => mount === '/' || HOLDING_DIR.startsWith(mount)).at(-1);
  if (!home || home.mount === full.mount) return [];
  // Move a file only if at least half of the destination's free space would remain.
  return (state.strays ?? []).filter(({ bytes }) => 2 * bytes < home.free);
}
