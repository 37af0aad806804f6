id: binlogs-fill-disk
title: Binary logs are filling a disk of {{node}}
severity: high
risk: deadline
params: { percent: 85 }
when: upkeep.log_disk_percent >= params.percent && upkeep.log_kib > 0.3 * upkeep.log_disk_kib
explains: [disk-nearly-full]
show:
  - path: upkeep.log_base
  - percent of the disk used: upkeep.log_disk_percent
  - binary logs in MiB: int(upkeep.log_kib / 1024)
advice: >-
  Writes hang once the disk is full. Run `PURGE BINARY LOGS TO` the oldest file that any replica still needs, and set
  `binlog_expire_logs_seconds`. On MariaDB 11.4 and later, a server without replicas also needs
  `slave_connections_needed_for_purge = 0`, or no log expires. Never delete the files by hand.
