tests:
  - name: unreachable peers and lagging followers fail while every store looks healthy
    samples:
      - at: 0s
        cluster: { storesStable: true }
        nodes:
          a: &start
            metrics: tikv_raftstore_log_lag_bucket{le="10240"} 0
      - at: 1m
        nodes:
          a: &first
            metrics: |
              tikv_raftstore_log_lag_bucket{le="10240"} 100
              tikv_server_report_failure_msg_total{type="unreachable",store_id="2"} 1200
              tikv_resolved_ts_min_resolved_ts_gap_millis 900000
      - at: 3m
        nodes:
          a: &second
            metrics: |
              tikv_raftstore_log_lag_bucket{le="10240"} 300
              tikv_server_report_failure_msg_total{type="unreachable",store_id="2"} 3600
              tikv_resolved_ts_min_resolved_ts_gap_millis 1020000
        expect: { stores-unreachable: failing, raft-log-lag: failing, resolved-ts-lag: failing }

  - name: the same signs are left to the ticket of a store that is down
    samples:
      - { at: 0s, cluster: { storesStable: { $error: b is down } }, nodes: { a: *start } }
      - { at: 1m, nodes: { a: *first } }
      - at: 3m
        nodes: { a: *second }
        expect: { stores-unreachable: unknown, raft-log-lag: unknown, resolved-ts-lag: unknown }

  - name: a region that has no resolved timestamp yet is not a lag
    samples:
      - at: 0s
        cluster: { storesStable: true }
        nodes: { a: { metrics: { tikv_resolved_ts_min_resolved_ts_gap_millis: 1893456000000 } } }
        expect: { resolved-ts-lag: passing }

  - name: an old safepoint fails only if it does not move
    start: 2030-01-04T00:00:00Z
    samples:
      - { at: 0s, nodes: { a: { metrics: { tikv_gcworker_autogc_safe_point: 4.96358e17 } } } }
      - at: 25m
        nodes: { a: { metrics: { tikv_gcworker_autogc_safe_point: 4.963584e17 } } }
        expect: { gc-not-running: passing }
      - { at: 50m, expect: { gc-not-running: pending } }
      - { at: 80m, expect: { gc-not-running: failing } }

  - name: large stores pass, and stores with too many regions fail
    samples:
      - { at: 0s, nodes: { a: { store: { regions: 60000 } } }, expect: { store-region-count: passing } }
      - { at: 1m, nodes: { a: { store: { regions: 130000 } } } }
      - { at: 2m, expect: { store-region-count: failing } }

  - name: the certificate that expires first decides
    samples:
      - at: 0s
        nodes: { a: { certificate: { daysLeft: 300 } }, b: { certificate: { daysLeft: 15 } } }
        expect: { certificate-expires: passing }
      - { at: 48h, nodes: { b: { certificate: { daysLeft: 13 } } }, expect: { certificate-expires: failing } }

  - name: a TiDB server may restart, but must not stay down
    samples:
      - { at: 0s, cluster: { tidb: &down { up: [], down: ["a:10080: connection refused"] } } }
      - { at: 1m, expect: { tidb-down: pending } }
      - { at: 75s, cluster: { tidb: { up: ["a:10080"], down: [] } }, expect: { tidb-down: passing } }
      - { at: 2m, cluster: { tidb: *down } }
      - { at: 4m, expect: { tidb-down: failing } }
