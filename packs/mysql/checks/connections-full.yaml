id: connections-full
title: "{{node}} has almost no connections left: {{holder}}"
severity: high
for: 15s
params: { share: 0.9 }
when: "up(mysqld) ? mysqld.threads_connected > params.share * mysqld.max_connections : text(mysqld).contains('Too many connections')"
explains: [queries-fail]
show:
  - connections: mysqld.threads_connected
  - limit: mysqld.max_connections
evidence:
  holder: "up(mysqld) ? mysqld.top_client : 'it refuses Medic too'"
advice: >-
  Many idle sessions mean a leak or an oversized pool. Stop or revert that client, or cap it with
  `ALTER USER ... WITH MAX_USER_CONNECTIONS n` and end its sessions. After a restart of the database, it would take them again.
