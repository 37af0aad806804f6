id: connections-full
title: "{{node}} or one of its frontends is at its connection limit"
severity: high
for: 30s
params: { percent: 95 }
when: proxies.used_percent >= params.percent || 100 * proxies.currconns / proxies.maxconn >= params.percent
advice: New clients wait at the limit. Look for a slow backend, or idle clients and a long `timeout client`. Raise `maxconn` only if memory allows.
