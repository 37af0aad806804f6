import type { NetworkConditions } from './network.js';

/** Cluster settings for a whole run. */
export interface Settings {
  founders: number;
  weather: NetworkConditions;
  heartbeatTicks: number;
  maxEntriesPerMessage: number;
  trailingEntries: number;
  /** Number of applied entries between a member's log compactions. */
  compactEvery: number;
  /**
   * True if the simulation tells the first member to start an election at once, instead of waiting for an election
   * timeout.
   */
  called: boolean;
}
