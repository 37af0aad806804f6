id: server-down
title: "A backend of {{node}} has lost a server: {{backend}}"
for: 3m
# Some servers are down by design, such as the replicas in a backend for the primary.
when: proxies.failing * (peak(proxies.ready, '24h') - proxies.ready) > 0
show:
  - failed health checks: proxies.down.filter(d, d.value > 0).map(d, d.labels.proxy + ' ' + d.labels.servers)
evidence:
  backend: (proxies.failing * (peak(proxies.ready, '24h') - proxies.ready)).filter(b, b.value > 0)[0].labels.proxy
advice: Repair the server. If its address has changed, reload HAProxy, which resolves names only at start unless it has `resolvers`.
