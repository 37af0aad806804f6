id: not-replicating
title: "{{node}} is not replicating"
severity: high
when: durationOf(mysqld.broken != '') >= 90 || mysqld.errno != 0 && mysqld.broken.contains('No')
explains: [replica-lag]
show:
  - threads: mysqld.broken
  - error: mysqld.error
impact: Queries on {{node}} do not see new writes.
advice: If the receiver cannot connect, check the primary, the replication account and the network. Never skip an event to get past an error.
