id: server-errors
title: "A backend of {{node}} is returning server errors: {{backend}}"
severity: high
for: 1m
params: { share: 0.2 }
when: increase(proxies.errors, '30s') - params.share * increase(proxies.responses, '30s') > 1
show:
  - errors in 30 s: sum(increase(proxies.errors, '30s'))
  - responses in 30 s: sum(increase(proxies.responses, '30s'))
evidence:
  backend: (increase(proxies.errors, '30s') - params.share * increase(proxies.responses, '30s')).filter(b, b.value > 1)[0].labels.proxy
impact: Requests to the backend {{backend}} are getting server errors.
advice: Read the application's log. HAProxy itself sends 502 for a broken response, 503 without a server, and 504 after `timeout server`.
