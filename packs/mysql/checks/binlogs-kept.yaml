id: binlogs-kept
title: "{{node}} keeps binary logs that no listed replica needs: those before {{file}}"
symptom: [binlogs-fill-disk, disk-nearly-full]
# Every node must answer, and every reader of the logs must be one of them.
when: >-
  upkeep.log_disk_percent >= 75 && upkeep.log_kib > 0.3 * upkeep.log_disk_kib && nodes(up(mysqld)).all(ok, ok)
  && sum(nodes(mysqld.readers)) <= sum(nodes(mysqld.channels))
  && size(upkeep.logs.split(' ').filter(f, int(f.extract(r'(\d+)$')) <= min(nodes(mysqld.needs_log)))) > 1
show:
  - percent of the disk used: upkeep.log_disk_percent
  - connected replicas: mysqld.readers
evidence:
  file: upkeep.logs.split(' ').filter(f, int(f.extract(r'(\d+)$')) <= min(nodes(mysqld.needs_log)))[0]
advice: >-
  Set `binlog_expire_logs_seconds` in the server's settings to what the disk can hold. Otherwise it fills again.
  On MariaDB 11.4 and later, logs expire only while `slave_connections_needed_for_purge` replicas are connected, so set
  that to 0 on a server that has none.
repair:
  title: purge the binary logs that the replicas have applied
  risk: Point-in-time recovery, or an offline replica that Medic does not know, may still need them
  parameters:
    file: { from: file }
  steps:
    - describe: purge the binary logs before {{file}} on {{target}}
      run: sudo -n bash -c "{{pack.client}} -e \"purge binary logs to '{{file}}'\""
      stops: false
      undo: { impossible: the server deletes the files }
