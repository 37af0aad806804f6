/** Manual repair advice for each cause, shown when Medic did not repair the problem itself. */
export const ADVICE: Readonly<Record<string, string>> = {
  'process-dead':
    "Check the service's status and the end of its log on the host, and `dmesg` for an out-of-memory kill. Then start the service.",
  'process-frozen':
    "Check the process's state with `ps -o stat,wchan`. Resume a stopped process with `kill -CONT`. If it is waiting for I/O, check the disk.",
  'crash-loop': 'Read the last FATAL or panic line in the log and in stderr, and fix that error before the next start.',
  'link-loss': 'Test connectivity from the store to PD and to the other stores, and check firewall and route changes.',
  'stopped-by-request': 'Ask the operator who stopped the node to start it, or open a maintenance window.',
  'pd-stale': "Check the PD leader's log and load, and connectivity from the stores to PD's client port.",
  'pd-quorum-lost':
    'Start the PD members that are down, with their data. Use `pd-recover` only if the data of most members is gone for good.',
  'pd-data-lost':
    "Check that PD started with the right data directory. If its data is gone, rebuild PD with `pd-recover` and the stores' cluster ID.",
  'pd-member-dead': "Check the service's status and the end of its log on the host. Then start the PD member.",
  'peer-link-loss': "Test connectivity between the two stores' client ports, in both directions.",
  'link-slow':
    "Measure latency and packet loss from the store's host, and check its interface for errors and saturation.",
  'packet-filter': 'Find out who added the firewall rule, and delete the rule if it is not intended.',
  'slow-queue': 'List the traffic shapers with `tc qdisc show`, and delete the one that is not intended.',
  'link-flapping': "Check the interface's cable, switch port and driver messages.",
  'cpu-starved':
    "Check the store's CPU quota and other processes on its host. Raise the quota, or move the other load.",
  'disk-slow': "Check the disk's latency with `iostat -x`, and look for other processes that use the disk.",
  'disk-full':
    "Delete old logs and other files that are not TiKV's data, enlarge the disk, or add a store. Never delete SST files or Raft logs.",
  'grpc-paused':
    "Check the store's log and the firewall for its client port. Restart the store if the port stays closed.",
  'store-offline':
    'Check the state and the remaining regions with `pd-ctl store`, and confirm that the store was meant to be removed.',
  'foreign-scheduler':
    'List the schedulers with `pd-ctl scheduler show`. Ask who added the non-default scheduler, and remove it if it is no longer needed.',
  'scheduling-stopped':
    'Check whether a backup, restore or import is running. If none is, resume the paused scheduler or restore the lowered scheduling limit with `pd-ctl`.',
};
