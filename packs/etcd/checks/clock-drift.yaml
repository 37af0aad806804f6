id: clock-drift
title: "{{node}}'s clock differs from those of all its peers by more than a second"
for: 1m
sources:
  # etcd compares clocks every 30 seconds, and reports a difference only in its log.
  drift:
    readOnly: true
    every: 1m
    command: >-
      {{pack.recentLog}} | grep -E 'clock difference against peer|high clock drift' | tail -n 40
when: >-
  drift != '' && size(distinct(drift.split('\n').map(line, line.extract(r'(?:against peer |"remote-peer-id":")(\w+)')))) >=
  sum(metrics.etcd_network_active_peers)
show:
  - log: coalesce(drift.extract(r'(.*)$'), 'none')
advice: Run `timedatectl` on {{node}}, and repair its time synchronisation. etcd also logs this when a peer takes over a second to answer.
