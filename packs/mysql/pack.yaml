description: MySQL 8.0.22 or later, alone or with replicas
detects: "^(?<unit>mysqld?)$"
repairsNeedUse: true
params:
  unit: mysql
  client: mysql # add --socket=PATH for another instance
  dataDir: /var/lib/mysql
  binDir: /usr/sbin
# Only MariaDB runs /*M! ... */, and only MySQL runs /*!80000 ... */.
snippets:
  # Prints the result of $sql, and exits. Only an administrator gets the one connection beyond `max_connections`, and clients race for it.
  ask: |
    out=$(echo "$sql" | {{pack.client}} -Bn --connect-timeout=3 2>&1); code=$?
    last=$out
    for try in 1 2 3 4; do
      case "$last" in ERROR*'Too many connections'*) sleep 0.2 ;; *) break ;; esac
      last=$(echo "$sql" | sudo -n bash -c '{{pack.client}} -Bn --connect-timeout=3' 2>&1) && out=$last && code=0
    done
    printf '%s\n' "$out"; exit $code
  replicaStatus: show /*M! all slaves */ /*!80000 replica */ status
  mariadbAccounts: >-
    json_value(priv, '$.account_locked') in ('1', 'true') locked, json_value(priv, '$.password_last_changed') changed,
    nullif(json_value(priv, '$.password_lifetime'), -1) days from mysql.global_priv
  mysqlAccounts: >-
    account_locked = 'Y' locked, if(password_expired = 'Y', 0, unix_timestamp(password_last_changed)) changed,
    password_lifetime days from mysql.user
  logins: medic.login_expiry
access:
  # Nothing is written to the binary log, because a replica without the plug-in would stop on it. The view hides password hashes.
  script: |
    sql() { {{pack.client}} -BNe "set sql_log_bin = 0; $1"; }
    version=$(sql 'select version()')
    if [[ $version = *MariaDB* ]]; then
      plugin=unix_socket rights='binlog monitor, slave monitor'
      accounts="{{pack.mariadbAccounts}}"
    else
      plugin=auth_socket rights='replication client'
      accounts="{{pack.mysqlAccounts}}"
      if [ "$(sql 'select @@super_read_only')" = 1 ]; then
        trap "sql 'set global super_read_only = 1'" EXIT
        sql 'set global super_read_only = 0'
      fi
      [[ $(sql 'show plugins') = *auth_socket* ]] || sql "install plugin auth_socket soname 'auth_socket.so'"
    fi
    me="'{{user}}'@localhost"
    sql "create user if not exists $me identified with $plugin with max_user_connections 10; grant process, $rights on *.* to $me;
      create database if not exists medic; create or replace view medic.login_expiry as select user, host, $accounts;
      grant select on medic.login_expiry to $me; grant select on performance_schema.* to $me"

# There is no `port`: the server logs each bare TCP probe, and blocks its address after `max_connect_errors` of them.
unit: "{{pack.unit}}"
configFiles: [/etc/mysql/my.cnf]
dataDirs: ["{{pack.dataDir}}"]
role: "mysqld.clustered == 1 ? 'member' : mysqld.channels > 0 ? 'replica' : 'primary'"
lag: mysqld.lag_s > 300
unsafeStart:
  - { roles: [primary], check: maybe-promoted }
operations:
  validate:
    run: >-
      if test -x {{pack.binDir}}/mariadbd; then {{pack.binDir}}/mariadbd --help --verbose > /dev/null;
      else {{pack.binDir}}/mysqld --validate-config; fi
  start-replication:
    description: start the replication threads, without skipping anything
    roles: [replica]
    stops: false
    run: sudo -n bash -c "{{pack.client}} -e 'start /*M! all slaves */ /*!80000 replica */'"
  unblock-hosts:
    description: empty the host cache, which unblocks clients
    stops: false
    run: sudo -n bash -c "{{pack.client}} -e 'set global host_cache_size = @@host_cache_size'"

sources:
  # The replica's fields are those of a broken channel, if there is one. `needs_log` is the number of the oldest binary log
  # that this node has not fully applied, or 0 if that is uncertain.
  mysqld:
    readOnly: true
    format: info
    timeout: 10s
    command: |
      sql="set lock_wait_timeout = 3;
      with p as (select * from information_schema.processlist), t as (select * from information_schema.innodb_trx),
      w as (select time from p where state like 'Waiting for%lock' or state = 'Waiting for table flush'
        or id in (select trx_mysql_thread_id from t where trx_state = 'LOCK WAIT'))
      select 1 head, concat(@@read_only) not in ('0', 'OFF') read_only, @@max_connections max_connections,
        /*M! @@wsrep_on */ /*!80000 exists(select 1 from information_schema.plugins where plugin_name in ('group_replication', 'wsrep')) */ clustered,
        (select count(*) from p where command like 'Binlog Dump%') readers,
        (select concat(count(*), ' belong to ', user, ' from ', client, ', ', sum(command = 'Sleep'), ' of them idle')
          from (select user, command, regexp_replace(host, ':[0-9]+$', '') client from p) c group by user, client order by count(*) desc limit 1) top_client,
        (select count(*) from w) waiting, (select coalesce(max(time), 0) from w) wait_s,
        coalesce((select concat('session ', id, ' of ', user, ', idle for ', time, ' s') from p join t on id = trx_mysql_thread_id
          where command = 'Sleep' order by time desc limit 1), 'none') idle;
      show global status where variable_name in ('Threads_connected', 'Aborted_connects');
      {{pack.replicaStatus}}"
      all=$({{pack.ask}}) || { code=$?; echo "$all" | tail -n 1; exit $code; }
      printf '%s\n' "$all" | awk -F '\t' 'BEGIN { need = 1e9 } NF < 2 { next } NF == 2 { print tolower($1) ":" $2; next }
        $1 ~ /^(head|Connection_name|Replica_IO_State)$/ { $0 = tolower($0); gsub(/master/, "source"); gsub(/slave_|replica_/, ""); split($0, h); next }
        h[1] == "head" { for (i = 2; i <= NF; i++) print h[i] ":" $i; next }
        { for (i = 1; i <= NF; i++) r[h[i]] = $i
          if (r["channel_name"] ~ /^group_replication/) next
          n++; s = r["seconds_behind_source"] - r["sql_delay"]; if (s > lag) lag = s
          f = r["relay_source_log_file"]; sub(/.*\./, "", f); if (r["io_running"] != "Yes") f = 0; if (f + 0 < need) need = f + 0
          if (r["io_running"] r["sql_running"] != "YesYes" && !(e + 0)) {
            state = "receiver " r["io_running"] ", applier " r["sql_running"]
            k = r["last_sql_errno"] + 0 ? "last_sql_" : "last_io_"; e = r[k "errno"]; why = r[k "error"] } }
        END { printf "channels:%d\nlag_s:%d\nneeds_log:%d\nbroken:%s\nerrno:%d\nerror:%s\n", n, lag, need, state, e, substr(why, 1, 500) }'
  # A value that cannot be read is left out. `logs` begins with the newest, and listing them hangs on a full disk.
  # No client can be blocked with `skip_name_resolve`.
  upkeep:
    readOnly: true
    format: info
    every: 30s
    timeout: 10s
    command: |
      base=$({{pack.client}} -BNe 'select @@log_bin_basename') || exit
      echo "log_base:$base"
      {{pack.client}} -BNe "select concat('expired:', coalesce(group_concat(user, '@', host), '')) from {{pack.logins}} where locked is not true
          and unix_timestamp() - 86400e0 * nullif(coalesce(days, @@default_password_lifetime), 0) - changed between 0 and 604800;
        select concat('performance_schema_blocked:', coalesce(min(ip), '')) from performance_schema.host_cache
          where sum_connect_errors >= @@max_connect_errors and last_error_seen > now() - interval 1 hour having @@performance_schema or @@skip_name_resolve" 2>/dev/null
      case "$base" in /*) ;; *) echo log_disk_percent:0; exit 0 ;; esac
      df -Pk "${base%/*}" 2>/dev/null | awk 'NR == 2 { print "log_disk_kib:" $3; print "log_disk_percent:" $5 + 0; exit $5 + 0 < 50 }' || exit 0
      timeout 3 {{pack.client}} -BNe 'show binary logs' 2>/dev/null |
        awk '{ all = $1 " " all; sum += $2 } END { if (NR) printf "logs:%s\nlog_kib:%.0f\n", all, sum / 1024 }'

sql:
  # The statement reaches the server as a string, so the client cannot act on it. PREPARE takes exactly one statement.
  command: &sql |
    hex=$(printf %s "$MEDIC_SQL" | od -An -v -tx1 | tr -d ' \n')
    echo "database: ${MEDIC_DATABASE:-information_schema}"; echo "format: tsv"
    {{pack.client}} -B --quick --connect-timeout=3 --default-character-set=utf8mb4 --database="${MEDIC_DATABASE:-information_schema}" -e "
      set @statement = convert(x'$hex' using utf8mb4), lock_wait_timeout = 3, sql_select_limit = $MEDIC_MAX_ROWS
        /*M! , max_statement_time = $MEDIC_TIMEOUT_MS / 1000 */ /*!80000 , max_execution_time = $MEDIC_TIMEOUT_MS */;
      start transaction read only; prepare medic from @statement; execute medic"
  free:
    command: *sql
    # Any account may change its own password and end its own sessions, and a comment can lift the time limit.
    allow: ['(?!.*/\*)(select|with|show|explain|describe)\b.*']
    check: show grants
    # The database `mysql` has the password hashes, so SELECT must not cover it.
    harmless:
      - 'GRANT ((USAGE|PROCESS|SHOW DATABASES|SHOW VIEW|REPLICATION CLIENT|(BINLOG|SLAVE|REPLICA) MONITOR),? )+ON \S+ TO (?!.*GRANT OPTION).*'
      - 'GRANT ((SELECT( \([^)]*\))?|SHOW VIEW),? )+ON `(?![m_][y_][s_][q_][l_]`)[^`%]+`\.\S+ TO \S+'
    setup: |
      -- `medic` is the account that Medic logs in with. It may have only monitoring rights, and SELECT outside `mysql`.
      GRANT PROCESS ON *.* TO medic@localhost;
      -- For each database whose rows Claude may read: GRANT SELECT ON app.* TO medic@localhost;

console:
  language: sql
  enabled: repair-hosts
  description: >-
    It is the MySQL client, as root. SET GLOBAL lasts until a restart. To purge binary logs, use the listed
    action. START SLAVE succeeds even if replication then stops again.
  user: root
  # Binary mode turns off the client's own commands.
  command: '{{pack.client}} -B --binary-mode --show-warnings --skip-reconnect --local-infile=0 --connect-timeout=5 --init-command="set lock_wait_timeout = 30" --database="${CONSOLE_DATABASE:-information_schema}"'
  # OPTIMIZE TABLE and ANALYZE TABLE report a failure as a row.
  error: "[[:space:]](optimize|analyze|check)[[:space:]][Ee]rror[[:space:]]"

queries:
  databases:
    description: The databases that free SQL may read
    sql: show databases
  sessions:
    description: Sessions by user, client and state, with the IDs of the five that have been in that state longest
    command: |
      sql="select user, regexp_replace(host, ':[0-9]+$', '') client, db, command, state, count(*) sessions, max(time) seconds,
        substring_index(group_concat(id order by time desc), ',', 5) ids,
        left(max(info), 200) example from information_schema.processlist group by 1, 2, 3, 4, 5 order by 6 desc limit 40"
      {{pack.ask}}
  transactions:
    description: Open transactions, oldest first, with their session and locked rows
    command: |
      sql="select id, user, host, command, time, state, trx_started, trx_state, trx_rows_locked, trx_rows_modified, left(info, 200) query
        from information_schema.innodb_trx left join information_schema.processlist on id = trx_mysql_thread_id order by trx_started limit 40"
      {{pack.ask}}
  replication:
    description: This replica's threads, positions, lag and last errors
    command: "{{pack.client}} -Ee '{{pack.replicaStatus}}'"
  binlogs:
    description: The binary logs with their sizes, path and expiry, and how many replicas MariaDB's expiry waits for
    command: '{{pack.client}} -Be "show global variables where variable_name rlike ''expire_logs|needed_for_purge|log_bin_basename''; show binary logs"'
  accounts:
    description: Each account, whether it is locked, and its password's lifetime and expiry (1970 if expired by hand)
    command: |
      {{pack.client}} -Be "select user, host, locked, from_unixtime(nullif(changed, 0)) last_changed,
        coalesce(days, concat('default: ', @@default_password_lifetime)) lifetime_days, from_unixtime(if(changed = 0, 1,
        changed + 86400 * nullif(coalesce(days, @@default_password_lifetime), 0))) expires, now() from {{pack.logins}} limit 200"
  # The server hides a table's definition from an account that may not read its rows.
  ids:
    description: The auto-increment columns that are closest to their limit, with their type and the table's size
    command: |
      sql="set lock_wait_timeout = 3 /*M! , max_statement_time = 4 */ /*!80000 , max_execution_time = 4000, information_schema_stats_expiry = 0 */;
        select table_schema, table_name, column_name, column_type, auto_increment next_id, round(100 * (auto_increment / pow(2,
          8 * elt(1 + field(data_type, 'tinyint', 'smallint', 'mediumint', 'int'), 8, 1, 2, 3, 4) - (column_type not like '%unsigned%')))) percent_used,
          table_rows, data_length from information_schema.columns join information_schema.tables using (table_schema, table_name)
        where extra like '%auto_increment%' order by percent_used desc limit 20"
      echo "$sql" | sudo -n bash -c '{{pack.client}} -B --connect-timeout=3' 2>/dev/null && exit
      echo 'Only the databases that Medic may read:'
      {{pack.ask}}
  innodb:
    description: InnoDB's status, with the latest deadlock, lock waits and the purge backlog
    command: "{{pack.client}} -Ee 'show engine innodb status'"
  setting:
    description: The settings and status counters whose names contain a word
    parameters: { name: name }
    command: |
      sql="show global variables like '%{{name}}%'; show global status like '%{{name}}%'"
      {{pack.ask}}
