id: left-in-maintenance
title: "Servers of {{node}} were left in maintenance or draining: {{servers}} of {{backend}}"
symptom: [backend-down, server-errors]
when: >-
  proxies.admin > 0 && proxies.parked.exists(p, p.value > 0 &&
  increase(proxies.refused, '1h').exists(r, r.value > 0 && r.labels.proxy == p.labels.proxy))
show:
  - requests refused in the last hour: sum(increase(proxies.refused, '1h'))
evidence:
  backend: proxies.parked.filter(p, p.value > 0 && increase(proxies.refused, '1h').exists(r, r.value > 0 && r.labels.proxy == p.labels.proxy))[0].labels.proxy
  servers: proxies.parked.filter(p, p.value > 0 && increase(proxies.refused, '1h').exists(r, r.value > 0 && r.labels.proxy == p.labels.proxy))[0].labels.servers
advice: Ask whoever deployed last whether the maintenance is over.
repair:
  title: set the servers to ready
  risk: they get requests again, although someone may still be working on them
  parameters:
    backend: { from: backend }
  steps:
    - describe: set the servers of {{backend}} that were taken out at run time to ready
      run: >-
        sudo -n bash -c 'socket={{pack.adminSocket}};
        ! echo show servers state {{backend}} | socat -t 5 - "UNIX:$socket" |
        sed -nE "s|^\S+ \S+ \S+ (\S+) \S+ \S+ [189] .*|set server {{backend}}/\1 state ready|p" |
        paste -sd ";" | socat -t 5 - "UNIX:$socket" 2>&1 | grep .'
      stops: false
      undo: { needless: the backend had no server in use }
