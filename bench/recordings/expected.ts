import type { Scenario } from './states.js';

/**
 * For each recording, the targets for which a ticket must open, in any order. No other tickets are allowed. The list
 * was written before any replay and is based on the actual fault, not on what Medic can see.
 */
export const EXPECTED_TICKET_TARGETS: Readonly<Record<Scenario, readonly string[]>> = {
  baseline: [],
  node_kill: ['tikv0'],
  node_kill_few_leaders: ['tikv0'],
  node_kill_down: ['tikv0'],
  process_pause: ['tikv1'],
  network_partition: ['tikv3'],
  // One link between two otherwise healthy stores is broken, so a ticket for either store is accepted.
  oneway_drop_to_one_peer: ['tikv0|tikv1'],
  store_cannot_reach_pd_leader: ['tikv2'],
  packet_loss_30: ['tikv2'],
  latency_100ms: ['tikv2'],
  latency_350ms: ['tikv2'],
  bandwidth_cap: ['tikv0'],
  cpu_throttle: ['tikv3'],
  disk_nearly_full: ['tikv3'],
  grpc_pause: ['tikv0'],
  graceful_restart: [],
  // The ticket must be about the whole cluster, because the restarted store is healthy. Leaders fail to move only
  // because PD's leader schedule limit is 0.
  leader_schedule_limit_0: ['cluster'],
  leader_concentration: ['cluster'],
  leader_concentration_2: ['cluster'],
  leader_concentration_grant: ['cluster'],
  // No ticket is needed. The store that was set Offline has so little data that PD moves it all to other stores in 11
  // s. No data is lost, and there is nothing left to fix or roll back.
  store_offline_by_mistake: [],
  store_join: [],
  pd_follower_kill: ['pd1'],
  pd_leader_kill: ['pd1'],
  two_pds_killed: ['pd'],
};
