id: requests-queue
title: "Requests are queueing on {{node}}: {{backend}}"
for: 2m
params: { requests: 10 }
when: proxies.queued >= params.requests
evidence:
  backend: proxies.queued.filter(b, b.value >= params.requests)[0].labels.proxy
advice: Its servers are at their `maxconn`. Find out why they are slow before you raise it.
