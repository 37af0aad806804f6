/** The fault to apply to the simulated cluster. */
export type SceneFault =
  /** A chaos fault, by name. */
  | { readonly kind: 'fault'; readonly name: string }
  /** Sends SIGTERM to the store with the most leaders and restarts it after it exits. */
  | { readonly kind: 'restart' }
  | { readonly kind: 'nothing' };

/** Instructions for reproducing a real cluster recording in the simulator. */
export interface FaultScene {
  /** Name of the real cluster recording. */
  readonly scene: string;
  readonly fault: SceneFault;
  /** How long the fault lasts, in seconds at a real cluster's speed. The simulator may run faster. */
  readonly heldS: number;
  /** Seconds to keep recording after the fault is removed. */
  readonly watchedS: number;
  /**
   * Age, in seconds, that the targeted store's last heartbeat must have when the fault is injected. Set for faults
   * where this age determines when PD notices the failure.
   */
  readonly heartbeatAgeS?: number;
}

const fault = (name: string): SceneFault => ({ kind: 'fault', name });

/**
 * Simulator scenarios that repeat the faults recorded on a real cluster. Each lasts long enough to cover the last event
 * seen on the real cluster.
 */
export const SCENES: readonly FaultScene[] = [
  { scene: 'baseline', fault: { kind: 'nothing' }, heldS: 60, watchedS: 0 },
  { scene: 'node_kill', fault: fault('node_kill'), heldS: 40, watchedS: 45, heartbeatAgeS: 5 },
  { scene: 'process_pause', fault: fault('process_pause'), heldS: 60, watchedS: 20, heartbeatAgeS: 4 },
  { scene: 'graceful_restart', fault: { kind: 'restart' }, heldS: 30, watchedS: 20 },
  { scene: 'pd_leader_kill', fault: fault('pd_leader_kill'), heldS: 30, watchedS: 20 },
  { scene: 'two_pds_killed', fault: fault('two_pds_down'), heldS: 46, watchedS: 30 },
  { scene: 'leader_concentration', fault: fault('leader_concentration'), heldS: 60, watchedS: 20 },
  { scene: 'leader_concentration_grant', fault: fault('leader_concentration_grant'), heldS: 28, watchedS: 20 },
  { scene: 'store_offline_by_mistake', fault: fault('store_offline_by_mistake'), heldS: 41, watchedS: 20 },
];
