export const PROMPT_CONTEXT = `Redis (or Valkey) keeps its data in memory. One primary accepts writes. Replicas copy it, and lose their own data if it
restarts with less. Sentinels, or the nodes of a Redis Cluster, promote a replica when a primary stops responding.

<!-- repair primary-lost|process-dead|crash-loop|stopped-by-request|process-frozen|slots-lost|cut-off -->
- Never start a primary that may come back empty (\`save ""\` and no AOF) or with an old snapshot while a replica has data: fail over
  first. Once another server is the primary, the old one can be started and will rejoin as a replica.
- A failover takes time (down-after-milliseconds plus a few seconds). Acting in the meantime interferes with it, so wait.
<!-- end -->
- OOM, MISCONF and NOREPLICAS mean that an otherwise healthy server is rejecting writes. Check maxmemory, its disk, its replicas, and
  any settings changed with CONFIG SET.
<!-- client-buffers|memory-full -->
- Memory can go to client buffers instead of data (mem_clients_normal, CLIENT LIST). More memory does not help then.
<!-- end -->
<!-- primary-lost|quorum-lost|sentinel-cut-off|split-brain|cluster-split -->
- Sentinels never forget a dead Sentinel, and a failover needs a majority of all that they list (SENTINEL CKQUORUM).
- With several primaries for the same data, only a person can choose whose writes are kept.
<!-- end -->
- A cache with an allkeys policy evicts by design.
- One slow command, usually a script, blocks all clients. SLOWLOG GET shows which one. Client keys and values are masked everywhere.
- Send commands through the \`redis\` API, with their words as the path: GET /INFO/replication, GET /SLOWLOG/GET/16, GET /CONFIG/GET/maxmemory.
  Address a Sentinel by its name: GET /SENTINEL/MASTERS. KEYS, MONITOR and any command that shows data are refused.`;
