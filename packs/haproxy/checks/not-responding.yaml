id: not-responding
title: "{{node}} does not answer on its stats socket"
severity: high
for: 45s
when: "!up(proxies)"
show:
  - error: "up(proxies) ? 'none' : text(proxies).trim()"
advice: Check that a worker is running, and that the `stats socket` of {{pack.configFile}} exists.
