tests:
  - name: a healthy primary passes, and each risk check fails once its condition persists
    roles: { redis-0: primary }
    samples:
      - at: 0s
        nodes:
          redis-0:
            server:
              {
                usedMemory: 99,
                maxmemory: 100,
                maxmemoryPolicy: allkeys-lru,
                clients: 10,
                maxclients: 100,
                restarts: 2,
                replicaLagBytes: 10,
                replicaBufferLimit: 100,
                dataAfterRestart: nothing,
                differences: "",
                hasMasterauth: false,
                peersWithMasterauth: 0,
                hasAutomaticFailover: false,
                promotableReplicas: 0,
                sentinels: 3,
                votesNeeded: 2,
              }
        expect:
          server-restarts: passing
          memory-nearly-full: passing
          clients-nearly-full: passing
          replica-behind: passing
          no-persistence: passing
          no-masterauth: passing
          no-failover-candidate: passing
          settings-differ: passing
          no-spare-sentinel: passing
      - at: 5s
        nodes:
          redis-0:
            server:
              {
                usedMemory: 95,
                maxmemory: 100,
                maxmemoryPolicy: noeviction,
                clients: 95,
                maxclients: 100,
                restarts: 3,
                replicaLagBytes: 60,
                replicaBufferLimit: 100,
                dataAfterRestart: nothing,
                differences: "maxmemory is 100, but 50 on redis-1",
                hasMasterauth: false,
                peersWithMasterauth: 1,
                hasAutomaticFailover: true,
                promotableReplicas: 0,
                sentinels: 2,
                votesNeeded: 2,
              }
        expect: { server-restarts: failing, memory-nearly-full: pending, settings-differ: pending }
      - at: 305s
        expect:
          memory-nearly-full: failing
          clients-nearly-full: failing
          replica-behind: failing
          no-persistence: failing
          no-masterauth: failing
          no-failover-candidate: failing
          settings-differ: failing
          no-spare-sentinel: failing

  - name: clients have a minute to find the new primary
    roles: { redis-1: replica }
    samples:
      - at: 0s
        nodes: { redis-1: { server: { readonlyErrors: 40 } } }
        expect: { writes-to-replica: pending }
      - at: 60s
        expect: { writes-to-replica: failing }
      - at: 65s
        nodes: { redis-1: { server: { readonlyErrors: 0 } } }
        expect: { writes-to-replica: passing }

  - name: one period of TILT mode is not a fault
    roles: { sentinel-0: sentinel }
    samples:
      - at: 0s
        nodes: { sentinel-0: { sentinel: { tilt: true } } }
      - at: 30s
        expect: { sentinel-tilt: pending }
      - at: 40s
        expect: { sentinel-tilt: failing }
