id: queries-fail
title: "Queries are failing on {{node}}"
severity: critical
for: 30s
when: "!up(mysqld)"
show:
  - error: "up(mysqld) ? 'none' : text(mysqld).trim()"
advice: Read the server's error log. If it denies Medic's login, run the script that `medic access` prints.
