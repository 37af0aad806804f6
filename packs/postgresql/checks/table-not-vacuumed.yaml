id: table-not-vacuumed
title: "Vacuum is not cleaning a table on {{node}}: {{table}}"
params: { seconds: 21600 }
sources:
  # The worst table that is mostly dead rows, after `off` or `on` for its autovacuum. psql would take a bare database
  # name with `=` for connection settings.
  dead_rows:
    readOnly: true
    every: 2m
    timeout: 60s
    command: |
      sql="select 'dbname=' || regexp_replace(datname, '(\W)', chr(92) || chr(92) || '\1', 'g') from pg_database
        where datallowconn and not datistemplate and not pg_is_in_recovery() and has_database_privilege(oid, 'connect') and datname !~ '\n'"
      names=$({{pack.runSql}}) || exit
      rows=$(printf '%s' "$names" | tr '\n' '\0' | xargs -r -0 -n 1 {{pack.psql}} -XAtwc "select case when current_setting('autovacuum') = 'off'
          or reloptions::text ~* 'autovacuum_enabled=(f|of|n|0)' then 'off' else 'on' end
          || format(' %s dead rows in %I.%I of %s', n_dead_tup, schemaname, s.relname, current_database())
        from pg_stat_user_tables s join pg_class c on c.oid = relid where n_dead_tup > greatest(10000, n_live_tup) and relpersistence <> 't'
          and coalesce(last_vacuum < now() - interval '1 day', true) and relid not in (select relid from pg_stat_progress_vacuum)" -d 2>&1); code=$?
      echo "$rows" | grep -E '^(off|on) ' | sort -k 1,1 -k 2,2nr | grep -m 1 . || { echo "$rows"; exit $code; }
when: dead_rows.startsWith('off') || durationOf(dead_rows != '') > params.seconds
show:
  - autovacuum: dead_rows.extract(r'^(\w*)')
  - held back by: sessions.horizon
evidence:
  table: dead_rows.extract(' (.*)')
advice: Turn autovacuum back on, or end whatever holds it back. Then run `VACUUM (ANALYZE)` on the table. VACUUM FULL would lock it.
