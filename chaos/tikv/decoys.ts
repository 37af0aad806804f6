import type { Decoys } from '../lab.js';

const LOCAL_DECOYS: Decoys = {
  alike: [
    ['node_kill', 'process_pause', 'crash_loop'],
    ['pd_leader_kill', 'two_pds_down', 'pd_quorum_beyond_restart'],
    ['scheduler_paused', 'scheduling_halted', 'store_limit_strangled'],
    ['leader_concentration', 'leader_concentration_grant', 'leader_concentration_weight'],
  ],
  passing: ['transient_pause'],
};

/** Decoy faults for each lab environment. */
export const DECOYS: Readonly<Record<'local' | 'machines', Decoys>> = {
  local: LOCAL_DECOYS,
  machines: {
    alike: [
      ...LOCAL_DECOYS.alike,
      ['node_kill', 'process_pause', 'crash_loop', 'setting_changed', 'network_partition'],
      ['latency_high', 'packet_loss', 'bandwidth_cap', 'cpu_throttle', 'link_flap'],
      ['asymmetric_partition', 'rule_put_back'],
    ],
    passing: [...LOCAL_DECOYS.passing, 'node_restart'],
  },
};
