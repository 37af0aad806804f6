/** What a person can do about a cause that Medic did not repair, by cause class. */
export const ADVICE: Readonly<Record<string, string>> = {
  'process-dead':
    'Check the end of the log, and `dmesg` for an out-of-memory kill. Before you start a primary that has no persistence, promote a replica, or the empty primary will erase the replicas.',
  'process-frozen': "Check the process's state with `ps -o stat,wchan`. Resume a stopped process with `kill -CONT`.",
  'crash-loop': 'Read the last error in the log, and fix that error before the next start.',
  'stopped-by-request': 'Ask the operator who stopped the server to start it, or open a maintenance window.',
  'cut-off': "Test connectivity from Medic to the server's port, and check firewall changes and the `bind` setting.",
  'access-refused': "Compare the username and password in medic.yaml with the server's ACL or `requirepass`.",
  'primary-lost':
    'Find out why no failover happened. Then start the primary with its data, or promote the replica with the highest replication offset.',
  'setting-changed': 'Ask who changed the setting, and restore it with `CONFIG SET` if the change was not intended.',
  'memory-full':
    'Look for unexpected keys with `redis-cli --memkeys`. Then delete data, raise `maxmemory`, or choose an eviction policy.',
  'clients-full': 'Find the application that holds the connections with `CLIENT LIST`. Fix it, or raise `maxclients`.',
  'replicas-missing':
    'Restore the missing replicas. Lower `min-replicas-to-write` only if you accept the risk of losing writes.',
  'replica-cut-off': "Read the replica's log, and test connectivity and credentials from the replica to its primary.",
  'resync-loop':
    'Find out in both logs why each sync ends. Then raise the replica class of `client-output-buffer-limit`, `repl-backlog-size` or `repl-timeout`.',
  'disk-refuses': "Check the free space and the permissions of the server's `dir`, and read the error in its log.",
  'slow-commands': 'Find the commands and their clients with `SLOWLOG GET`, and stop or rewrite those commands.',
  'slots-lost':
    'Run `redis-cli --cluster check`. Start the primary that owned the slots, or promote one of its replicas.',
};
