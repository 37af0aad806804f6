description: What differs in a pod of the official image, which logs to standard error
params:
  dataDir: /var/lib/postgresql/data
  configDir: "{{pack.dataDir}}"
  psql: psql -d postgres
snippets:
  runSql: '{{pack.psql}} -XAtw -c "$sql"'
  readLog: log=$(container_log | tail -n 60)
exec:
  # The container's own login, which never leaves it.
  setup: >-
    export PGCONNECT_TIMEOUT=5 PGUSER="${PGUSER:-${POSTGRES_USER:-postgres}}"
    PGPASSWORD="${PGPASSWORD:-${POSTGRES_PASSWORD:-$(cat "${POSTGRES_PASSWORD_FILE:-/dev/null}")}}"
operations:
  validate:
    run: >-
      {{pack.psql}} -XAtwc "select coalesce(string_agg(error, ', '), 'valid') from (select error from pg_hba_file_rules union all
      select f.name || ': ' || error from pg_file_settings f left join pg_settings s using (name) where context <> 'postmaster'
      union all select error from pg_file_settings where error not like 'setting could not%') e" |
      awk '{ print; last = $0 } END { exit last != "valid" }'
  reload: { run: "{{pack.psql}} -XAtwc 'select pg_reload_conf()'" }
sources:
  pg: { every: 15s }
  sessions: { every: 15s }
  files: { command: 'ls -A "${PGDATA:-{{pack.dataDir}}}"', readOnly: true, roles: [replica], every: 5m }
  # The image has no `ps`.
  clients:
    readOnly: true
    every: 30s
    command: |
      for file in /proc/[0-9]*/cmdline; do cat "$file" 2>/dev/null | tr '\0' ' '; echo; done | {{pack.countClients}}
checks:
  # A container whose server is down cannot be entered.
  - { id: bad-settings, enabled: false }
  - { id: disk-filled-by-slot, enabled: false }
  - { id: disk-filled-by-unarchived-wal, enabled: false }
