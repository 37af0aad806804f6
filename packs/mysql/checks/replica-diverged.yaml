id: replica-diverged
title: "The data on {{node}} differs from the primary's: error {{errno}}"
symptom: not-replicating
when: mysqld.errno in [1007, 1008, 1032, 1049, 1050, 1051, 1054, 1060, 1062, 1146, 1396, 1451, 1452, 1677, 1950, 13146]
show:
  - error: mysqld.error
evidence: { errno: mysqld.errno }
advice: >-
  Skipping the event or deleting the rows loses one side's data. Find out what wrote to the replica, and save the rows that only it has.
  Then reconcile the two, or rebuild the replica.
