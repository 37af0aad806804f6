/** Background that a model needs in order to reason about the state of a Redis. */
export const PROMPT_CONTEXT = `A Redis (or Valkey) keeps its data in memory. One primary takes writes; replicas follow it, and lose what they hold when it
comes back with less. Sentinels, or the nodes of a Redis Cluster, let a replica take over when a primary is silent.

- Never start a primary that may come back empty (\`save ""\` and no AOF) or with an old snapshot while a replica holds data: fail over
  first. Once another server is the primary, the old one can start: it follows.
- A failover takes its time (down-after-milliseconds and some seconds). Whoever acts meanwhile works against it: wait.
- OOM, MISCONF and NOREPLICAS are refused writes of a server that is well: look at maxmemory, at its disk, at its replicas, and at what
  somebody changed with CONFIG SET.
- A cache with an allkeys policy evicts by design.
- One slow command, mostly a script, keeps all clients waiting: SLOWLOG GET tells which. Keys and values of clients are masked everywhere.
- Commands are asked over the API \`redis\`, their words as a path: GET /INFO/replication, GET /SLOWLOG/GET/16, GET /CONFIG/GET/maxmemory;
  Sentinels by their name: GET /SENTINEL/MASTERS. KEYS, MONITOR and whatever shows data are refused.`;
