# What clients' writes get, from the stores' own counters and logs. Medic sends no write of its own.
#
# A window shorter than the polling interval compares the last two reads. With `for`, two intervals in a row must fail.
checks:
  # Clients retry after the other errors, such as not_leader and epoch_not_match. A conflict never gets this far.
  - id: store-rejects-writes
    title: "{{node}} is up, but rejects writes with {{error}}"
    severity: critical
    roles: [store]
    for: 10s
    oneTicket: true
    params: { percent: 20, writes: 3 }
    when: >-
      increase(sum(coalesce(metrics.tikv_storage_engine_async_request_total.where('status=~"err_(raft_entry_too_large|disk_full|recovery_in_progress|flashback_in_progress|timeout|other)"'), 0)), '10s') >=
      max([params.writes, params.percent / 100 * increase(sum(coalesce(metrics.tikv_storage_engine_async_request_total.where('type="write", status="all"'), 0)), '10s')])
    evidence:
      error: >-
        increase(metrics.tikv_storage_engine_async_request_total.where('status=~"err_(raft_entry_too_large|disk_full|recovery_in_progress|flashback_in_progress|timeout|other)"'), '10s').filter(s,
        s.value > 0).map(s, s.labels.status)[0]
    show:
      - rejected since the last read: >-
          increase(sum(coalesce(metrics.tikv_storage_engine_async_request_total.where('status=~"err_(raft_entry_too_large|disk_full|recovery_in_progress|flashback_in_progress|timeout|other)"'), 0)), '10s')
    explains: [store-logs-new-errors]
    impact: "Requests are failing: {{node}} rejects writes with {{error}}"
    advice: >-
      For err_disk_full, free space on a majority of the stores, and check storage.reserve-space and raftstore.capacity.
      For err_raft_entry_too_large, raise raftstore.raft-entry-max-size or write less at once. For other errors, read tikv.log.

  # TiKV has no counter for a request that fails its first checks, and logs nothing for a raw one. Such a request is
  # answered, but never reaches the scheduler. The first condition leaves out servers that have no such checks.
  - id: store-refuses-writes
    title: "{{node}} is up, but refuses writes before it processes them"
    severity: critical
    roles: [store]
    for: 10s
    oneTicket: true
    params: { percent: 80, writes: 3 }
    when: >-
      config.storage.api_version > 0 &&
      increase(sum(coalesce(metrics.tikv_grpc_msg_duration_seconds_count.where('type=~"kv_(prewrite|pessimistic_lock)|raw_(batch_)?(put|delete)"'), 0)), '10s') >= params.writes &&
      increase(sum(coalesce(metrics.tikv_scheduler_stage_total.where('stage="new", type=~"prewrite|acquire_pessimistic_lock|raw_(batch_)?(put|delete)"'), 0)), '10s') <=
      (1 - params.percent / 100) * increase(sum(coalesce(metrics.tikv_grpc_msg_duration_seconds_count.where('type=~"kv_(prewrite|pessimistic_lock)|raw_(batch_)?(put|delete)"'), 0)), '10s')
    show:
      - writes answered since the last read: >-
          increase(sum(coalesce(metrics.tikv_grpc_msg_duration_seconds_count.where('type=~"kv_(prewrite|pessimistic_lock)|raw_(batch_)?(put|delete)"'), 0)), '10s')
      - writes processed: >-
          increase(sum(coalesce(metrics.tikv_scheduler_stage_total.where('stage="new", type=~"prewrite|acquire_pessimistic_lock|raw_(batch_)?(put|delete)"'), 0)), '10s')
      - refused as too busy: increase(sum(coalesce(metrics.tikv_scheduler_too_busy_total, 0)), '10s')
      - storage.api-version: config.storage.api_version
      - storage.enable-ttl: config.storage.enable_ttl
      - storage.max-key-size: config.storage.max_key_size
    explains: [store-logs-new-errors, store-too-busy]
    impact: "Requests are failing: {{node}} answers writes without processing them"
    advice: >-
      The clients' own errors say why. Check that they use the store's API version, that their keys are not too long, and
      that they set no TTL unless it is enabled. If the store is too busy, check storage.scheduler-pending-write-threshold.

  - id: store-logs-new-errors
    title: "{{node}} keeps logging a new kind of error"
    roles: [store]
    for: 35s
    oneTicket: true
    params: { perMinute: 20 }
    when: loggedErrors.perMinute >= params.perMinute && storesStable
    show:
      - latest: loggedErrors.line
      - lines per minute: loggedErrors.perMinute
    advice: Find the first of these lines in tikv.log, and check what changed on the store or in its clients at that time.
