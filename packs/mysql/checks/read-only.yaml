id: read-only
title: "{{node}} replicates from no server, but is read-only"
severity: high
for: 1m
when: mysqld.read_only == 1 && mysqld.channels == 0 && mysqld.clustered == 0
impact: Writes sent to {{node}} are failing.
advice: It may have been fenced, or restarted with a replica's settings. Run `SET GLOBAL read_only = 0` only if no other server takes writes.
