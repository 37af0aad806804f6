id: frequent-deadlocks
title: Transactions on {{node}} keep deadlocking
params: { count: 10 }
# Unlike `increase`, `delta` does not take a dropped database for a counter that began again.
when: delta(pg.deadlocks, '10m') >= params.count
advice: The server's log names both statements of each deadlock. Make them lock rows in the same order. A restart would not help.
