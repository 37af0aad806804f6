id: lock-queue
title: Queries on {{node}} are queueing for a lock
severity: high
params: { sessions: 3, queueSeconds: 20, aloneSeconds: 120 }
when: "peak(mysqld.wait_s, '1m') > (mysqld.waiting >= params.sessions ? params.queueSeconds : params.aloneSeconds) && mysqld.wait_s > 0"
explains: [connections-full, idle-in-transaction]
show:
  - waiting: mysqld.waiting
  - longest wait in s: mysqld.wait_s
  - oldest idle transaction: mysqld.idle
impact: Queries on {{node}} that need the lock are hanging.
advice: An ALTER TABLE or a backup that waits for an old transaction blocks everything behind it. End one of the two with `KILL`.
