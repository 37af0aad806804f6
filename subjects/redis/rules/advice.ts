/**
 * Advice for the operator on each cause, for when Medic does not repair it. Causes that are defined in their own
 * modules have their advice in those modules.
 */
export const ADVICE = {
  'process-dead':
    "Read the node's log to find out why it exited, then start the node. If it is a primary without an AOF, let a replica take over first.",
  'process-frozen': 'Resume the process with `kill -CONT`, or restart it once a replica has taken over.',
  'crash-loop':
    "Check the server's log to find out why the server exits. A damaged AOF or snapshot can be checked with redis-check-aof or redis-check-rdb.",
  'stopped-by-request': 'Start the server when the maintenance is over.',
  'cut-off': 'Check the firewall between Medic and the server, and the `bind` and `protected-mode` settings.',
  'access-refused': 'Check the username and password in medic.yaml. `medic doctor` lists any missing permissions.',
  'primary-lost': 'Restore the primary with its data, or promote a replica.',
  'setting-changed': 'Find out who changed the setting. Restore it with CONFIG SET unless the change was intended.',
  'memory-full':
    'Raise maxmemory if the host has room, delete or expire keys, or use an allkeys policy if this is a cache.',
  'clients-full': 'Look for a client that leaks connections, set `timeout` to close idle ones, or raise maxclients.',
  'replicas-missing':
    'Bring a replica back in sync, or lower min-replicas-to-write and accept writes with fewer copies.',
  'replica-cut-off':
    'Check that the replica can connect to its `replicaof` address, that the address is the current primary, and that the TLS and masterauth settings match.',
  'resync-loop':
    "Read the logs of both servers to find out why each sync fails. Check the replica's disk and memory, the primary's ability to fork, client-output-buffer-limit, repl-timeout and repl-backlog-size.",
  'replica-buffer-limit':
    "Raise the primary's client-output-buffer-limit for replicas to hold all writes made during one full sync.",
  'replica-auth':
    "On the replica, set masterauth (and masteruser, with ACLs) to the primary's credentials with CONFIG SET, and add the same settings to the replica's configuration file.",
  'sync-stuck':
    "Check whether the primary's snapshot process is running (INFO persistence), and check the disks and the network of both servers.",
  'still-loading':
    "Do not restart the server, because loading would start again. If loading stalls, check the host's disk and swap.",
  'disk-refuses':
    "The server's log has the error. Check the free space and permissions of its `dir`, and vm.overcommit_memory if the fork failed. Do not restart the server before a save succeeds, because that would lose the unsaved data.",
  'slow-commands':
    'Find the client with SLOWLOG GET, and make its commands smaller or less frequent. SCRIPT KILL or FUNCTION KILL stops a running script that has not written yet.',
  'slots-lost':
    '`redis-cli --cluster check` lists the slots without an owner, and `redis-cli --cluster fix` assigns them.',
} as const;
