id: replica-lag
title: "{{node}} is far behind the primary"
for: 5m
params: { seconds: 300 }
when: mysqld.lag_s > params.seconds
impact: Queries on {{node}} see old data.
advice: Look for a large transaction, a table without a primary key, or a query that blocks the applier.
