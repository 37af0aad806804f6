# Databases, key-value stores and search engines. A client may run only the statements that are spelled out here.

- program: postgres mysqld mongod etcd
  read: --version
  notRead: --data-dir /srv/a

# The text of a query can hold a password, and so can a setting such as `primary_conninfo`.
- program: psql
  options: -<flags:AtxXqw> | -{U,d} <id> | -p <number> | -h {localhost,127.0.0.1,/var/run/postgresql,/run/postgresql}
  privilegedRead: |
    --version | -l | --list
    -{<flags:AtxXq>,}c "{\\l,\\l+,\\du,\\dx}"
    -{<flags:AtxXq>,}c "select {version(),pg_{is_in_recovery,is_wal_replay_paused,current_wal_lsn,last_wal_{receive,replay}_lsn,postmaster_start_time}()}"
    -{<flags:AtxXq>,}c "select {now() - ,}pg_last_xact_replay_timestamp()"
    -{<flags:AtxXq>,}c "select {*,count(*)} from pg_{stat_{replication,archiver,database,bgwriter,progress_vacuum},replication_slots,locks,prepared_xacts}"
    -{<flags:AtxXq>,}c "select count(*) from pg_stat_activity{ where state = '{active,idle,idle in transaction}',}"
    -{<flags:AtxXq>,}c "select {state,usename,datname,wait_event},{ ,}count(*) from pg_stat_activity group by {1,state,usename,datname,wait_event}"
    -{<flags:AtxXq>,}c "select pid{\, datname,}{\, usename,}{\, state,}{\, wait_event_type,}{\, wait_event,}{\, xact_start,} from pg_stat_activity"
    -{<flags:AtxXq>,}c "select datname, {age(datfrozenxid),pg_size_pretty(pg_database_size(datname))} from pg_database"
    -{<flags:AtxXq>,}c "show {max_<id>,<id>_timeout,shared_buffers,work_mem,wal_level,archive_mode,autovacuum,data_directory,{config,hba}_file}"
  notRead: -c checkpoint
  routine: |
    [<id>] -c "{checkpoint,select pg_reload_conf()}"
    [<id>] -c "{analyze,vacuum analyze,vacuum (analyze)}{ <word>,}"
    [<id>] -c "reindex {index,table} concurrently <word>"

- program: vacuumdb
  routine: (-<flags:azZv> | --{all,analyze,analyze-only,analyze-in-stages,freeze} | -{U,d,j} <id> | -t <word> | <id>)...

- program: reindexdb
  options: -{U,d} <id> | -{t,i} <word> | -v
  routine: --concurrently <options> [<id>]

- program: pg_config
  read: "[--<id>...]"
  notRead: "> /etc/motd"

- program: pg_lsclusters
  privilegedRead: "[<name> | -<flags:hjs> | --{no-header,json,start-conf}]..."
  notRead: "> /etc/motd"

- program: pg_ctlcluster
  privilegedRead: <number><version> <name> status
  notRead: 15 main promote
  routine: <number><version> <name> reload

- program: pg_ctl
  options: -D <path>
  privilegedRead: status
  notRead: promote
  routine: reload

- program: patronictl
  privilegedRead: "[{-c,--config-file} <path>.{yml,yaml}] {list,topology,history} [<name> | -e | {-f,--format} <id>]..."
  notRead: failover
  routine: "[{-c,--config-file} <path>.{yml,yaml}] reload [--force] <name> [<name>] [--force]"

- program: patronictl gitlab-patronictl
  destructive: reinit | remove

- program: repmgr
  privilegedRead: "[-f <path>/repmgr.conf] (cluster show | {node,service} status)"
  notRead: standby promote
  destructive: standby clone

- program: dropdb initdb pg_restore pg_resetwal pg_resetxlog pg_rewind pg_dropcluster pg_archivecleanup pg_upgrade pg_upgradecluster
  destructive: <nothing>

- program: pg_recvlogical pg_receivewal
  destructive: --drop-slot

- program: createuser dropuser
  changesCredentials: <nothing>

- program: mysql mariadb
  options: -<flags:BNEst> | -u <id> | -u<id>
  privilegedRead: |
    --version
    -e "show {{replica,slave,master} status,binary logs,{global ,}status{ like '<id>{%,}',}}{\\G,}"
    -e "show {databases,processlist,{global ,}variables like '{max_<id>,<id>_timeout,innodb_buffer_pool_size,{super_,}read_only}'}{\\G,}"
    -e "select {version(),@@{version,hostname,max_connections,{super_,}read_only}}"
  notRead: -e shutdown
  routine: '[<id>] -e "{flush {hosts,{error,slow} logs},analyze table <word>}"'

# It takes several commands at once.
- program: mysqladmin mariadb-admin
  options: -u <name> | -u<name>
  privilegedRead: "{status,ping,version,extended-status,processlist}..."
  notRead: status shutdown
  routine: flush-{hosts,status}
  destructive: drop
  changesCredentials: password

- program: mysqlcheck mariadb-check
  options: -u <id> | -u<id> | -A | --all-databases
  routine: (-a | --analyze) <options> [<id>...]

- program: mysqlimport mysql_install_db mongorestore mongoimport pd-recover
  destructive: <nothing>

- program: mongosh mongo
  options: --quiet | --norc | --port <number> | --host <host>
  read: |
    --version
    [<id>] <options> (--eval "rs.{status,conf,printReplicationInfo,printSecondaryReplicationInfo}(){.<word>,}")
    [<id>] <options> (--eval "db.{serverStatus,stats,hello,isMaster,version,getReplicationInfo,getProfilingStatus}(){.<word>,}")
    [<id>] <options> (--eval "{sh.{status,getBalancerState},db.<id>.{stats,getIndexes,estimatedDocumentCount}}()")
    [<id>] <options> (--eval "db.{admin,run}Command({'ping',\{{ ,}ping:{ ,}1{ ,}\}})")
  notRead: --eval 'rs.stepDown()'
  routine: |
    [<id>] <options> (--eval "sh.{start,stop}Balancer()")
    [<id>] <options> (--eval "db.adminCommand(\{{ ,}logRotate:{ ,}1{ ,}\})")
  destructive: '*.{drop{<id>,},remove,delete<id>,update{<id>,},replaceOne}\(*'
  changesCredentials: '*.{createUser,changeUserPassword,grantRolesToUser}\(*'

- program: mongostat mongotop
  options: --json | --port <number> | --host <host>
  read: (-n {1,2,3,4,5} | --rowcount {1,2,3,4,5}) [1]
  notRead: --config /tmp/a

- program: redis-cli valkey-cli keydb-cli
  options: -h <host> | -{p,n} <number>
  read: |
    "{ping,dbsize,role,lastsave}" | "info" [<id>] | "cluster" "{info,nodes}"
    "memory" "{stats,doctor}" | "latency" "{latest,doctor}" | "slowlog" "len"
    "client" "list" | "{llen,xlen,scard,zcard,ttl}" <name>
    "config" "get" "{maxmemory,maxmemory-policy,maxclients,appendonly,save,dir,timeout}"
  notRead: shutdown
  # `bgsave` and `bgrewriteaof` replace the file from which deleted keys could still be restored.
  routine: '"memory" "purge"'

# The clients of key-value stores share their commands.
- program: "*-cli"
  destructive: flush{all,db} | del | unlink | {h,x,z}del | {l,x}trim | {l,s,z}rem* | cluster reset | shutdown nosave | --pipe
  changesCredentials: acl {set,del}user | config set {requirepass,masterauth}

- program: "*-check-aof"
  destructive: --fix

# `gcstats` resets the counters.
- program: nodetool
  read: |
    {status,info,ring,version,describecluster,gossipinfo,compactionhistory,listsnapshots} [<name>...] [-H]
    {{tp,net,compaction,table,cf}stats,{proxy,table}histograms,status{binary,gossip,handoff}} [<name>...] [-H]
  notRead: drain
  routine: |
    gcstats | flush [<id>...] | snapshot [-t <id>] [<id>...]
    enable{handoff,autocompaction}
  destructive: removenode | assassinate | clearsnapshot | truncatehints | decommission

- program: etcdctl etcdutl
  destructive: del | rm | put | snapshot restore | member remove
  changesCredentials: "{user,role} {add,delete,passwd,grant*,revoke*} | auth {en,dis}able"

- program: "*-ctl"
  destructive: unsafe* | tombstone

# Elasticsearch, OpenSearch and Prometheus
- program: curl
  options: -<flags:sSf>
  routine: (-X POST | -XPOST) <options> {http://,}{localhost,127.0.0.1}:9200/{_cluster/reroute?retry_failed{=true,},{<word>/,}_{cache/clear,flush,refresh,ilm/retry}}
  destructive: |
    (-{<flags:sSfk>,}X DELETE | -*X{DELETE,delete} | --request DELETE) *:9200*
    *:9200* (-{<flags:sSfk>,}X DELETE | -*X{DELETE,delete} | --request DELETE)
    *{_delete_by_query,delete_series,accept_data_loss}*

- program: elasticsearch-node elasticsearch-shard opensearch-node opensearch-shard
  destructive: <nothing>

- program: elasticsearch-reset-password elasticsearch-setup-passwords
  changesCredentials: <nothing>

- program: solr
  read: status | version
  notRead: stop -all
  destructive: delete | zk rm

- program: influx
  read: ping | version
  notRead: write a
  destructive: delete | restore

- program: ldapdelete slapadd
  destructive: <nothing>
