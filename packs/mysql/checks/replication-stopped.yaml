id: replication-stopped
title: Replication on {{node}} was stopped, or gave up on a lock
symptom: not-replicating
when: mysqld.broken.contains('No') && mysqld.errno in [0, 1205, 1213] && mysqld.read_only == 1
advice: Look for a backup that did not finish, or for `skip-slave-start` in the settings.
repair:
  title: start replication
  risk: if it was stopped to recover data from before a mistake, the replica applies that mistake too
  steps: [{ operation: start-replication }]
