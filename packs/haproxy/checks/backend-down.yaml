id: backend-down
title: "A backend of {{node}} has no server for its requests: {{backend}}"
severity: high
for: 15s
# A standby backend that gets no requests may be empty.
when: proxies.empty * increase(proxies.refused, '1h') > 0
explains: [server-errors, server-down, requests-queue]
show:
  - failed health checks: proxies.down.filter(d, d.value > 0).map(d, d.labels.proxy + ' ' + d.labels.servers)
evidence:
  backend: (proxies.empty * increase(proxies.refused, '1h')).filter(b, b.value > 0)[0].labels.proxy
impact: Requests to the backend {{backend}} are failing.
advice: >-
  Repair the servers, and HAProxy uses them again without a reload. L4 means that the connection failed, L6 the TLS handshake, L7 the
  health check's request, and DNS that the name does not resolve.
