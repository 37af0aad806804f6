id: binlog-unavailable
title: The primary cannot send the binary log that {{node}} needs
symptom: not-replicating
when: mysqld.errno == 1236 || mysqld.errno == 13114
show:
  - error: mysqld.error
advice: If the log was purged, restore it or rebuild the replica. Pointing the replica at a later position loses the writes in between.
