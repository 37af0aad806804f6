tests:
  - name: sees exhausted connections, also while it is locked out
    samples:
      - at: 0s
        nodes:
          a: { mysqld: { threads_connected: 30, max_connections: 40 } }
        expect: { connections-full: passing, queries-fail: passing }
      - at: 15s
        nodes:
          a: { mysqld: { threads_connected: 41, max_connections: 40 } }
        expect: { connections-full: pending }
      - at: 30s
        nodes:
          a: { mysqld: { $status: 1, $body: "ERROR 1040 (HY000): Too many connections" } }
        expect: { connections-full: failing }
      - at: 60s
        nodes:
          a: { mysqld: { $status: 1, $body: "ERROR 2002 (HY000)" } }
        expect: { connections-full: passing, queries-fail: failing }
  - name: finds a lock queue and its idle holder
    samples:
      - at: 0s
        nodes:
          a: { mysqld: { waiting: 1, wait_s: 30, idle: none }, row_blocker: "" }
        expect: { lock-queue: passing, lock-held-by-idle-session: passing, idle-in-transaction: passing }
      - at: 15s
        nodes:
          a: { mysqld: { waiting: 3, wait_s: 45, idle: idle for 4000 s }, row_blocker: "id\tuser\n7\tshop" }
        expect: { lock-queue: failing, lock-held-by-idle-session: failing, idle-in-transaction: failing }
  - name: reports an expired password only while logins fail
    samples:
      - at: 0s
        nodes:
          a:
            mysqld: { aborted_connects: 5 }
            upkeep: { expired: shop@%, performance_schema_blocked: "" }
        expect: { host-blocked: passing }
      - at: 1m
        expect: { password-expired: passing }
      - at: 2m
        nodes:
          a:
            mysqld: { aborted_connects: 9 }
            upkeep: { expired: shop@%, performance_schema_blocked: 192.0.2.5 }
        expect: { password-expired: failing, host-blocked: failing }
  - name: starts replication only on a read-only replica whose data is not in doubt
    samples:
      - at: 0s
        nodes:
          a: { mysqld: { broken: "receiver Connecting, applier Yes", errno: 2003, read_only: 1 } }
        expect: { replication-stopped: passing }
      - at: 1m
        nodes:
          a: { mysqld: { broken: "receiver Yes, applier No", errno: 1062, read_only: 1 } }
        expect: { not-replicating: failing, replica-diverged: failing, replication-stopped: passing }
      - at: 2m
        nodes:
          a: { mysqld: { broken: "receiver No, applier Yes", errno: 1236, read_only: 1 } }
        expect: { binlog-unavailable: failing, replication-stopped: passing }
      - at: 3m
        nodes:
          a: { mysqld: { broken: "receiver No, applier No", errno: 0, read_only: 0 } }
        expect: { maybe-promoted: failing, replication-stopped: passing }
      - at: 4m
        nodes:
          a: { mysqld: { broken: "receiver No, applier No", errno: 0, read_only: 1 } }
        expect: { not-replicating: failing, replication-stopped: failing }
      - at: 5m
        nodes:
          a: { mysqld: { broken: "", errno: 0, read_only: 1 } }
        expect: { not-replicating: passing }
  - name: reports a read-only primary and a lagging replica
    samples:
      - at: 0s
        nodes:
          a: { mysqld: { read_only: 1, channels: 0, clustered: 0, lag_s: 0 } }
          b: { mysqld: { read_only: 1, channels: 1, lag_s: 400 } }
        expect: { read-only: { a: pending, b: passing } }
      - at: 5m
        expect: { read-only: { a: failing }, replica-lag: { a: passing, b: failing } }
  - name: purges only what every replica is seen to have applied
    samples:
      - at: 0s
        nodes:
          a:
            mysqld: { readers: 1, channels: 0, needs_log: 1e9 }
            upkeep: { log_disk_percent: 95, log_disk_kib: 1000, log_kib: 900, logs: b.000009 b.000008 b.000007 }
          b:
            mysqld: { readers: 0, channels: 1, needs_log: 8 }
            upkeep: { log_disk_percent: 0 }
        expect: { binlogs-fill-disk: { a: failing, b: passing }, binlogs-kept: { a: failing } }
      - at: 1m
        nodes:
          b:
            mysqld: { readers: 0, channels: 1, needs_log: 7 }
            upkeep: { log_disk_percent: 0 }
        expect: { binlogs-kept: { a: passing } }
      - at: 2m
        nodes:
          b:
            mysqld: { readers: 0, channels: 1, needs_log: 0 }
            upkeep: { log_disk_percent: 0 }
        expect: { binlogs-kept: { a: passing } }
      - at: 3m
        nodes:
          a:
            mysqld: { readers: 0, channels: 0, needs_log: 1e9 }
            upkeep: { log_disk_percent: 95, log_disk_kib: 1000, log_kib: 900, logs: b.000009 b.000008 b.000007 }
          b: { mysqld: null }
        expect: { binlogs-kept: { a: unknown } }
      - at: 4m
        nodes:
          a:
            mysqld: { readers: 2, channels: 0, needs_log: 1e9 }
            upkeep: { log_disk_percent: 95, log_disk_kib: 1000, log_kib: 900, logs: b.000009 b.000008 b.000007 }
          b:
            mysqld: { readers: 0, channels: 1, needs_log: 9 }
            upkeep: { log_disk_percent: 0 }
        expect: { binlogs-kept: { a: passing } }
      - at: 5m
        nodes:
          a:
            mysqld: { readers: 1, channels: 0, needs_log: 1e9 }
            upkeep: { log_disk_percent: 95, log_disk_kib: 1000, log_kib: 10, logs: b.000009 b.000008 b.000007 }
        expect: { binlogs-fill-disk: passing, binlogs-kept: passing }
