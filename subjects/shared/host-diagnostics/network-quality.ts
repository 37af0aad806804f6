import type { Target } from '../../../src/domain/ids.js';
import { lowerMedian } from '../../../src/util/statistics.js';
import { isMuchSlower } from './round-trips.js';
import { findUnit, getHostState, type HostsState } from './view.js';

export interface NetworkQuality {
  readonly ms: number;
  readonly othersMs: number;
  /** True if round trips are far slower than on other hosts, regardless of what runs on this one. */
  readonly isSlow: boolean;
  /** True if much of this host's traffic is retransmitted, unlike on other hosts. */
  readonly isLossy: boolean;
}

const LOSSY_RATIO = 0.4;
const SLOW_FACTOR = 3;

/**
 * Compares the network round-trip time on a node's host with that on the other hosts. The times come from the kernel,
 * so a busy process does not affect them. Returns `null` if too few hosts report them.
 */
export function getNetworkQuality(clusterState: HostsState, node: Target): NetworkQuality | null {
  const host = findUnit(clusterState, node)?.host;
  const own = getHostState(clusterState, node)?.roundTrips;
  const others = Object.entries(clusterState.hosts ?? {}).flatMap(([name, state]) =>
    name !== host && state.known && state.value.roundTrips ? [state.value.roundTrips] : [],
  );
  if (!own || others.length < 2) return null;
  const othersMs = lowerMedian(others.map(({ medianMs }) => medianMs)) ?? 0;
  const othersResend = lowerMedian(others.map(({ resending }) => resending)) ?? 0;
  return {
    ms: own.medianMs,
    othersMs,
    isSlow: isMuchSlower(own.medianMs, othersMs),
    isLossy: own.resending >= LOSSY_RATIO && own.resending >= SLOW_FACTOR * othersResend,
  };
}

export const describeNetworkQuality = (node: Target, { ms, othersMs, isLossy }: NetworkQuality): string =>
  `round-trip time is ${formatMs(ms)} ms on the host of ${node} and ${formatMs(othersMs)} ms on other hosts${isLossy ? ', with heavy packet loss' : ''}`;

const formatMs = (ms: number): string => (ms < 10 ? ms.toFixed(1) : ms.toFixed(0));

export const isDegraded = ({ isSlow, isLossy }: NetworkQuality): boolean => isSlow || isLossy;
