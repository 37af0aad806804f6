description: PostgreSQL 12 or later with streaming replicas, as Debian installs it
detects: '^postgresql@(?<version>[\d.]+)-(?<cluster>[\w.-]+)$'
params:
  version: 15
  cluster: main
  dataDir: /var/lib/postgresql/{{pack.version}}/{{pack.cluster}}
  configDir: /etc/postgresql/{{pack.version}}/{{pack.cluster}}
  binDir: /usr/lib/postgresql/{{pack.version}}/bin
  logFile: /var/log/postgresql/postgresql-{{pack.version}}-{{pack.cluster}}.log
  # The setting `cluster_name`, which is part of the process titles.
  clusterName: "{{pack.version}}/{{pack.cluster}}"
  # Connects through the local socket. `--cluster` is an option of Debian's wrapper.
  psql: psql --cluster {{pack.version}}/{{pack.cluster}} -d postgres
snippets:
  # Sets $log, or exits. With `logging_collector`, the file's name changes, and often only the server's user may read it.
  # A running server without a logger process has no such file, which spares the journal a use of sudo.
  readLog: |
    log=$({ cd {{pack.dataDir}} && tail -n 60 -- "$(sed -n 's/^stderr //p' current_logfiles)"; } 2>/dev/null ||
      { [ "$(ps -o args= -C postgres 2>/dev/null | sed -nE 's#^postgres: {{pack.clusterName}}: (logger|checkpointer) *$#\1#p')" != checkpointer ] &&
      sudo -n bash -c 'cd {{pack.dataDir}} && file=$(sed -n "s/^stderr //p" current_logfiles) &&
        runuser -u postgres -- tail -n 60 -- "$file"' 2>/dev/null; } ||
      tail -n 60 {{pack.logFile}}) || exit 1
    case $log in *'Future log output will'*) if echo "$log" | tail -n 1 | grep 'Future log output will'; then exit 1; fi ;; esac
  # Runs $sql. Debian's wrapper takes three times the CPU of psql, and is not needed if the only socket is this cluster's.
  runSql: |
    set -- /var/run/postgresql/.s.PGSQL.*[0-9]; port=${1##*.}
    if [ "$# {{pack.psql}}" = '1 psql --cluster {{pack.version}}/{{pack.cluster}} -d postgres' ] && [ -x {{pack.binDir}}/psql ] &&
      [ -e "${1%/*}/{{pack.version}}-{{pack.cluster}}.pid" ] && grep -qsw "^port = $port" {{pack.configDir}}/postgresql.conf
    then {{pack.binDir}}/psql -h /var/run/postgresql -p "$port" -d postgres -XAtw -c "$sql"
    else {{pack.psql}} -XAtw -c "$sql"; fi
  countClients: |
    sed -nE '/ walsender /d; s#^postgres: ({{pack.clusterName}}: )?([^ :]+ [^ ]+) (\[local\]|([^ ]+)\([0-9]+\)) (.*[^ ]) *$#\2 \3 \5#p' |
      sed -E 's/\([0-9]+\) / /; s/ \(aborted\)$//; s/^([^ ]+ [^ ]+ [^ ]+) .* waiting$/\1 waiting for a lock/' | sort | uniq -c | sort -rn | head -n 5
access:
  checks: [log-unreadable]
  script: |
    runuser -u postgres -- {{pack.psql}} -Xq -v ON_ERROR_STOP=1 <<'SQL'
    DO $$ BEGIN
      IF pg_is_in_recovery() THEN RETURN; END IF;
      IF to_regrole('"{{user}}"') IS NULL THEN CREATE ROLE "{{user}}" LOGIN IN ROLE pg_monitor;
      ELSE GRANT pg_monitor TO "{{user}}"; END IF;
    END $$;
    SQL

unit: postgresql@{{pack.version}}-{{pack.cluster}}
port: 5432
logFiles: ["{{pack.logFile}}"]
configFiles: ["{{pack.configDir}}/postgresql.conf"]
dataDirs: ["{{pack.dataDir}}"]
role: "pg.in_recovery ? 'replica' : 'primary'"
lag: pg.replay_lag_bytes > bytes('1GiB')
unsafeStart:
  - { roles: [replica], check: no-standby-signal, on: self }
operations:
  validate:
    # Only a running server can check pg_hba.conf.
    run: >-
      sudo -n bash -c 'cd / && runuser -u postgres -- {{pack.binDir}}/postgres -D {{pack.configDir}} -C port &&
      ! runuser -u postgres -- {{pack.psql}} -XAtw -F ": " -c "select line_number, error from pg_hba_file_rules where error is not null" 2> /dev/null |
      sed "s/^/error in pg_hba.conf, line /" | grep .'
  reload: { run: "sudo -n bash -c 'systemctl reload {{unit}}'" }

# Medic's own role can only read. Repairs run as the superuser, who can connect even when the other connections are taken.
sources:
  pg:
    readOnly: true
    timeout: 10s
    command: |
      sql="select json_build_object(
        'in_recovery', pg_is_in_recovery(),
        'has_upstream', current_setting('primary_conninfo') <> '' or current_setting('restore_command') <> '',
        'should_stream', pg_is_in_recovery() and current_setting('primary_conninfo') <> '',
        'streaming', exists(select from pg_stat_wal_receiver where status = 'streaming'),
        'replay_paused', case when pg_is_in_recovery() then pg_is_wal_replay_paused() else false end,
        'replay_lag_bytes', case when pg_is_in_recovery() and current_setting('recovery_min_apply_delay') = '0'
          then greatest(pg_last_wal_receive_lsn() - pg_last_wal_replay_lsn(), 0) else 0 end,
        'synchronous_names', current_setting('synchronous_standby_names'),
        'synchronous_standbys', (select count(*) from pg_stat_replication where sync_state in ('sync', 'quorum')),
        'max_wal_bytes', pg_size_bytes(current_setting('max_wal_size')),
        'slots', array(select to_json(s) from (select slot_name as name, slot_type as type, active, held as held_bytes,
            pg_size_pretty(held) as held from (select *, case when pg_is_in_recovery() then pg_last_wal_replay_lsn()
            else pg_current_wal_lsn() end - restart_lsn as held from pg_replication_slots) r
          where held is not null order by r.held desc limit 1) s),
        'archiver', (select json_build_object('waiting', waiting, 'oldest_s', oldest, 'failed_file', last_failed_wal,
            'failing', waiting > 0 and coalesce(last_failed_time > coalesce(last_archived_time, '-infinity'), false),
            'idle_s', extract(epoch from now() - coalesce(last_archived_time, stats_reset))::bigint)
          from pg_stat_archiver, (select count(*) as waiting, coalesce(extract(epoch from now() - min(modification))::bigint, 0) as oldest
            from pg_ls_archive_statusdir() where name like '%.ready'
            and (current_setting('archive_mode') = 'always' or current_setting('archive_mode') = 'on' and not pg_is_in_recovery())) a),
        'read_only_in', coalesce((select sourcefile from pg_settings
          where name = 'default_transaction_read_only' and setting = 'on' and source = 'configuration file'), ''),
        'read_only_for', array(select quote_ident(datname) from pg_db_role_setting join pg_database d on d.oid = setdatabase
          where setrole = 0 and setconfig::text ~* 'default_transaction_read_only=(on|t|y|1)' order by 1),
        'deadlocks', (select sum(deadlocks) from pg_stat_database),
        'oldest', (select json_build_object('database', datname, 'age', greatest(age(datfrozenxid), mxid_age(datminmxid)))
          from pg_database order by greatest(age(datfrozenxid), mxid_age(datminmxid)) desc limit 1))"
      {{pack.runSql}}
  sessions:
    readOnly: true
    timeout: 10s
    command: |
      sql="with a as (select pid, state, wait_event_type, wait_event, backend_type, backend_xid, backend_xmin,
          extract(epoch from now() - xact_start)::int as transaction_s, extract(epoch from now() - state_change)::int as state_s,
          floor(extract(epoch from backend_start))::bigint as started, left(query, 100) as query,
          coalesce(usename || ' from ' || coalesce(host(client_addr), 'the local socket'), backend_type) as who,
          case when wait_event_type = 'Lock' then pg_blocking_pids(pid) end as blockers
        from pg_stat_activity where pid <> pg_backend_pid()),
      clients as (select * from a where backend_type = 'client backend'),
      waiting as (select * from clients where cardinality(blockers) > 0)
      select json_build_object(
        'connections', (select count(*) + 1 from clients),
        'limit', current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
          - coalesce(current_setting('reserved_connections', true)::int, 0),
        'waiting', (select count(*) from waiting),
        'longest_wait_s', (select coalesce(max(state_s), 0) from waiting),
        'first_waiting', (select query from waiting order by state_s desc limit 1),
        'blockers', array(select to_json(b) from (select * from a where coalesce(cardinality(blockers), 0) = 0
          and pid in (select unnest(blockers) from waiting) order by transaction_s desc limit 1) b),
        'idle', array(select to_json(i) from (select * from clients where state like 'idle in%' order by state_s desc limit 1) i),
        'oldest', array(select to_json(o) from (select * from clients where transaction_s > 0 order by transaction_s desc limit 1) o),
        'prepared', array(select to_json(p) from (select gid, database, extract(epoch from now() - prepared)::int as age_s
          from pg_prepared_xacts order by prepared limit 1) p),
        'waiting_for_standby', (select count(*) from clients where wait_event = 'SyncRep'),
        'replay_blocked', exists(select from a where backend_type = 'startup'
          and (wait_event_type in ('Lock', 'BufferPin') or wait_event like 'RecoveryConflict%')),
        'horizon', (select holder from (
          select 'session ' || pid || ' of ' || who, greatest(age(backend_xid), age(backend_xmin)) from a
          union all select 'the replication slot ' || slot_name, greatest(age(xmin), age(catalog_xmin)) from pg_replication_slots
          union all select 'the prepared transaction ' || gid, age(transaction) from pg_prepared_xacts
          union all select 'nothing', 1000000) h(holder, age) where age is not null order by age desc limit 1))"
      {{pack.runSql}}
  # Lines like `27 shop shop 192.0.2.5 idle in transaction`, most sessions first. Process titles need no connection.
  clients:
    readOnly: true
    command: |
      ps -eo args= | {{pack.countClients}}
  # The end of the log, from the server's latest start.
  log:
    readOnly: true
    command: |
      {{pack.readLog}}
      echo "$log" | tac | sed '/ starting PostgreSQL /q' | tac | cut -c 1-400

queries:
  sessions:
    description: Sessions by user, database, client and state, with the oldest transaction of each group
    sql: >-
      select usename, datname, client_addr, application_name, state, wait_event_type, count(*) as sessions,
      max(now() - xact_start) as oldest_transaction from pg_stat_activity where backend_type = 'client backend'
      group by 1, 2, 3, 4, 5, 6 order by sessions desc
  transactions:
    description: Open transactions, oldest first, with their query and the sessions that block them
    sql: >-
      select pid, usename, datname, client_addr, state, wait_event, now() - xact_start as age, pg_blocking_pids(pid) as blocked_by,
      left(query, 200) as query from pg_stat_activity where xact_start is not null and pid <> pg_backend_pid() order by xact_start limit 40
  prepared:
    description: Prepared transactions, which hold locks without a session
    sql: select * from pg_prepared_xacts order by prepared
  slots:
    description: Replication slots, and the bytes of WAL that each holds
    sql: >-
      select *, case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_lsn() end - restart_lsn as held_bytes
      from pg_replication_slots
  replication:
    description: The replicas that stream from this node, with their lag and whether they are synchronous
    sql: select * from pg_stat_replication
  recovery:
    description: Whether this node is a replica, how far it has received and replayed WAL, and where it streams from
    sql: >-
      select pg_is_in_recovery() as in_recovery, pg_last_wal_receive_lsn() as received, pg_last_wal_replay_lsn() as replayed,
      pg_last_xact_replay_timestamp() as replayed_at, status, sender_host, slot_name, received_tli
      from (select) one left join pg_stat_wal_receiver on true
  archiver:
    description: Successes and failures of WAL archiving
    sql: select *, now() from pg_stat_archiver
  databases:
    description: Each database's size, transaction ID age, connections, limit and own settings
    sql: >-
      select d.datname, pg_database_size(d.oid) as bytes, age(datfrozenxid) as xid_age, numbackends, datconnlimit, datallowconn, deadlocks, temp_bytes,
      array(select setrole::regrole || ' ' || setconfig::text from pg_db_role_setting where setdatabase in (0, d.oid)) as settings
      from pg_database d join pg_stat_database s on s.datid = d.oid
  setting:
    description: One setting's value, the file and line that set it, and whether a new value awaits a restart
    parameters: { name: name }
    sql: select name, setting, unit, context, source, sourcefile, sourceline, pending_restart from pg_settings where name = '{{name}}'

sql:
  command: |
    export PGCLIENTENCODING=UTF8 PGAPPNAME=medic PGCONNECT_TIMEOUT=3
    {{pack.psql}} -XAtqw -v ON_ERROR_STOP=1 -c "begin read only; set local statement_timeout = $MEDIC_TIMEOUT_MS" \
      -c "select translate(to_json(medic_row)::text, chr(10), ' ') from ($MEDIC_SQL
    ) medic_row limit $MEDIC_MAX_ROWS" -c rollback
  # Claude's statement reaches the server as a string. medic_read() opens it as a cursor, which takes exactly one query, and
  # runs it as the function's owner. Unlike SET ROLE, that cannot be undone from within the statement.
  free:
    command: |
      export PGCLIENTENCODING=UTF8 PGAPPNAME=medic PGCONNECT_TIMEOUT=3
      {{pack.psql}} -XAtqw -v ON_ERROR_STOP=1 -v SHOW_CONTEXT=never -v statement="$MEDIC_SQL" -v database="$MEDIC_DATABASE" <<END
      ${MEDIC_DATABASE:+\connect :database}
      begin read only;
      set local search_path = pg_catalog;
      set local statement_timeout = $MEDIC_TIMEOUT_MS;
      select exists(select from pg_proc where oid = to_regproc('public.medic_read') and prosecdef
        and proowner = to_regrole('medic_read')) as installed \gset
      select :'statement' ~* '^[[:space:]]*explain[[:space:](]'
        and :'statement' !~* '^[[:space:]]*explain[[:space:]]*([(][^()]*)?analy[sz]e'
        and exists(select from pg_proc where oid = to_regproc('public.medic_plan') and prosecdef
          and proowner = to_regrole('medic_plan')) as only_plans \gset
      \if :only_plans
      \echo database: :DBNAME
      select public.medic_plan(:'statement') limit $MEDIC_MAX_ROWS;
      \elif :installed
      \echo database: :DBNAME
      select translate(public.medic_read(:'statement', $MEDIC_MAX_ROWS)::text, chr(10), ' ');
      \else
      \echo the function medic_read is missing here: run the setup from medic doctor --sql
      \endif
      rollback;
      END
    check: |
      with roles as (select * from pg_roles where pg_has_role(oid, 'member'))
      select 'it is or belongs to the role' as kind, rolname::text as name from roles
        where rolsuper or rolcreaterole or rolcreatedb or rolreplication or rolcanlogin
          or rolname ~ '^pg_' and rolname !~ '^pg_(monitor|read_all_(stats|settings|data)|stat_scan_tables)$'
      union all select 'it may write to', oid::regclass::text from pg_class
        where relkind in ('r', 'p', 'v', 'f') and oid <> 'pg_settings'::regclass
          and (has_table_privilege(oid, 'delete, truncate') or has_any_column_privilege(oid, 'insert, update')
            or case when current_setting('server_version_num')::int >= 170000 then has_table_privilege(oid, 'maintain') end)
      union all (select distinct 'it may execute', proname::text from pg_proc p join pg_language l on l.oid = prolang
        where has_function_privilege(p.oid, 'execute') and prorettype not in ('trigger'::regtype, 'event_trigger'::regtype)
          and proname !~ '^pg_(ls_\w+dir|current_logfile|stat_statements(_info)?|get_aios|get_\w+_(contexts|allocations(_numa)?))$'
          and coalesce(probin, '') !~ '^([$]libdir/)?(pgcrypto|uuid-ossp|pg_trgm)$' and not 'internal'::regtype = any(proargtypes)
          and (prosecdef and pg_get_userbyid(proowner) <> current_user
            or proname in ('pg_logical_emit_message', 'lo_creat', 'lo_create', 'lo_from_bytea')
            or provolatile = 'v' and case when pronamespace = 'pg_catalog'::regnamespace and p.oid < 16384
              then not has_function_privilege('public', p.oid, 'execute') else not lanpltrusted end))
    setup: |
      -- In psql, as a superuser on the primary. `medic` is the role that Medic logs in with.
      -- It sets up every database that `medic` may connect to. Run it again after you add one.
      DO $$ BEGIN
        IF to_regrole('medic_read') IS NULL THEN CREATE ROLE medic_read NOLOGIN IN ROLE pg_read_all_stats; END IF;
        IF to_regrole('medic_exempt') IS NULL THEN CREATE ROLE medic_exempt NOLOGIN; END IF;
        -- A query plan needs the right to read its tables. Only the function medic_plan, which runs no query, gets it.
        IF to_regrole('medic_plan') IS NULL THEN CREATE ROLE medic_plan NOLOGIN; END IF;
        IF to_regrole('pg_read_all_data') IS NOT NULL THEN GRANT pg_read_all_data TO medic_plan; END IF;
      END $$;
      ALTER ROLE medic SET temp_file_limit = '256MB';
      SELECT $setup$
      BEGIN;
      SET LOCAL search_path = pg_catalog;
      SET LOCAL client_min_messages = warning;
      CREATE OR REPLACE FUNCTION public.medic_read(statement text, max_rows integer) RETURNS SETOF json
      LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, public AS $$
      DECLARE found_row record; line json; bytes bigint := 0;
      BEGIN
        FOR found_row IN EXECUTE statement LOOP
          line := to_json(found_row);
          bytes := bytes + octet_length(line::text);
          IF bytes > 1000000 THEN RAISE 'the result is larger than 1 MB'; END IF;
          RETURN NEXT line;
          max_rows := max_rows - 1;
          EXIT WHEN max_rows <= 0;
        END LOOP;
      END $$;
      ALTER FUNCTION public.medic_read OWNER TO medic_read;
      REVOKE ALL ON FUNCTION public.medic_read FROM PUBLIC;
      GRANT EXECUTE ON FUNCTION public.medic_read TO medic;
      CREATE OR REPLACE FUNCTION public.medic_plan(statement text) RETURNS SETOF json
      LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, public AS $$
      DECLARE line text;
      BEGIN
        -- The planner calls these functions, which read tables, and estimates reveal the contents of these catalogs.
        IF statement ~* 'to_xml|u&|pg_(authid|shadow|statistic|stats|subscription|user_mapping|largeobject)' THEN
          RAISE 'a plan cannot use the functions that export XML, or the catalogs of passwords and statistics';
        END IF;
        FOR line IN EXECUTE 'EXPLAIN (COSTS) ' || regexp_replace(statement, '^\s*explain\s*(verbose\s|\([^()]*\))?', '', 'i') LOOP
          RETURN NEXT json_build_object('QUERY PLAN', line);
        END LOOP;
      END $$;
      ALTER FUNCTION public.medic_plan OWNER TO medic_plan;
      REVOKE ALL ON FUNCTION public.medic_plan FROM PUBLIC;
      GRANT EXECUTE ON FUNCTION public.medic_plan TO medic;
      -- These functions write WAL even in a read-only transaction, so PUBLIC loses them. Existing roles keep them.
      -- Grant medic_exempt to any later role that creates large objects or logical messages.
      DO $$ DECLARE f regprocedure; r record; BEGIN
        FOR f IN SELECT oid FROM pg_proc WHERE oid < 16384 AND has_function_privilege('public', oid, 'execute')
          AND proname IN ('pg_logical_emit_message', 'lo_creat', 'lo_create', 'lo_from_bytea') LOOP
          EXECUTE format('REVOKE EXECUTE ON FUNCTION %s FROM PUBLIC; GRANT EXECUTE ON FUNCTION %1$s TO medic_exempt', f);
          FOR r IN SELECT * FROM pg_roles WHERE rolname !~ '^(pg_|medic_(exempt|plan)$)' AND NOT rolsuper AND NOT pg_has_role('medic_read', oid, 'member') LOOP
            EXECUTE format('GRANT %s TO %I', CASE WHEN r.rolinherit THEN 'medic_exempt' ELSE 'EXECUTE ON FUNCTION ' || f END, r.rolname);
          END LOOP;
        END LOOP;
      END $$;
      COMMIT;
      $setup$ AS setup \gset
      \set script `mktemp`
      \pset format unaligned
      \pset tuples_only on
      SELECT format(E'\\connect %I\n:setup', datname) FROM pg_database WHERE datallowconn AND NOT datistemplate
        AND datname ~ '^\w[\w .@-]*$' AND has_database_privilege('medic', oid, 'connect') \g :script
      \include :script
      \set script `rm :'script'`

console:
  language: sql
  enabled: repair-hosts
  description: >-
    It is psql, as the superuser, with 8 minutes for a statement. End a session with `select pg_terminate_backend(PID)`.
    After ALTER SYSTEM, add a step with `select pg_reload_conf()`. In a select, name a table with its schema.
    If a sequence is behind its table, skip N IDs (1000 to 9999999) with
    `select setval(seqrelid::regclass, nextval(seqrelid::regclass) + N) from pg_sequence where seqrelid = 'SCHEMA.NAME'::regclass::oid and seqincrement > 0`.
  user: postgres
  timeout: 10m
  # psql sends the text of -c to the server as it is. A statement that waits for a lock blocks all those behind it.
  # A concurrent index build blocks no client, and has to outwait the very queries that are slow without the index.
  # A call of a server function looks up names only in pg_catalog. Otherwise a database's owner could define a function
  # or an operator of the same name, which would then run as the superuser.
  command: >-
    statement=$(cat); lock_wait=30s; schemas=default;
    if printf %s "$statement" | tr -s '[:space:]' ' ' | grep -qiE '^(create (unique )?index|drop index|reindex[a-z() ]*) concurrently '; then lock_wait=0; fi;
    if printf %s "$statement" | tr -s '[:space:]' ' ' | grep -qiE '^ ?select.*(pg.((terminate|cancel).backend|reload.conf|wal.replay|switch.wal|rotate.logfile)|seqrelid)'; then schemas=pg_catalog; fi;
    PGCLIENTENCODING=UTF8 PGAPPNAME=medic {{pack.psql}} -XAtqw -v ON_ERROR_STOP=1 -c "\\connect \"${CONSOLE_DATABASE:-postgres}\""
    -c "set statement_timeout = $CONSOLE_TIMEOUT_MS; set lock_timeout = '$lock_wait'; set search_path = $schemas; set default_transaction_read_only = off" -c "$statement"
  error: "^WARNING: +(.*skipping|PID [0-9]+ is not)"
