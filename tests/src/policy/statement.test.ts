import { describe, expect, it } from '@jest/globals';
import { classifyStatement, type StatementRules } from '../../../src/policy/changes/statement.js';

const FOR_A_PERSON = { code: 'MEDIC_POLICY_FORBIDDEN' };

describe('a SQL statement', () => {
  const classify = (statement: string) => classifyStatement(statement, { language: 'sql' });

  it.each([
    'START SLAVE',
    "start replica sql_thread for channel 'eu'",
    'PURGE BINARY LOGS BEFORE DATE_SUB(NOW(), INTERVAL 3 DAY)',
    'SET GLOBAL expire_logs_days=7',
    'set @@global.max_allowed_packet = 64*1024*1024',
    'KILL QUERY 12',
    "ALTER USER 'app'@'10.0.0.%' WITH MAX_USER_CONNECTIONS 5",
    'ALTER USER `app`@`%` PASSWORD EXPIRE NEVER',
    'VACUUM (ANALYZE, VERBOSE) public."Orders"',
    'ANALYZE orders',
    'ALTER TABLE orders SET (autovacuum_enabled = true)',
    'CREATE INDEX CONCURRENTLY ON orders(customer_id)',
    'CREATE INDEX CONCURRENTLY orders_lower_email_idx ON public.orders (lower(email))',
    "create index concurrently on t using gin ((data->>'a)'), b desc) include (c) where state in ('x', 'y') and not(d)",
    'ALTER TABLE orders ADD INDEX by_email ((lower(email)), name(10)), ALGORITHM=INPLACE, LOCK=NONE',
    "ALTER SYSTEM SET work_mem = '64MB'",
    'ALTER SYSTEM RESET default_transaction_read_only',
    "ALTER ROLE app SET statement_timeout TO '2min'",
    "ALTER ROLE app VALID UNTIL 'infinity'",
    'SET GLOBAL sync_binlog = 1',
    'REINDEX INDEX CONCURRENTLY orders_pkey',
    'select pg_terminate_backend(4711)',
    "select pg_terminate_backend(pid) from pg_stat_activity where usename = 'app' and state = 'idle in transaction'",
    "select pg_terminate_backend(pid) from pg_stat_activity where xact_start <= now() - interval '10 minutes'",
    'ALTER SYSTEM RESET archive_command',
    'ALTER ROLE app CONNECTION LIMIT -1',
    'select pg_reload_conf()',
    "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE query LIKE 'delete%' AND pid <> pg_backend_pid()",
  ])('is routine: %s', (statement) => expect(classify(statement)).toEqual({ effect: 'routine' }));

  it.each([
    ['SHUTDOWN', 'stops'],
    ['STOP SLAVE', 'unknown'],
    ['SET GLOBAL read_only = 0', 'unknown'],
  ])('may stop its node: %s', (statement, effect) => expect(classify(statement)).toEqual({ effect }));

  it.each([
    "ALTER DATABASE shop SET default_transaction_read_only TO 'on'",
    'ALTER ROLE app CONNECTION LIMIT 0',
    "ALTER ROLE app VALID UNTIL 'yesterday'",
    'ALTER USER app WITH MAX_QUERIES_PER_HOUR 10',
    "ALTER SYSTEM SET statement_timeout = '10ms'",
    "ALTER SYSTEM SET work_mem = '1TB'",
    'ALTER SYSTEM SET a_future_setting = 1',
    'SET GLOBAL max_connections = 500*0',
    'SET GLOBAL max_connections = 500-499',
    'VACUUM(ANALYZE,"full") orders',
    'REINDEX DATABASE shop',
    'CREATE INDEX ON orders (id)',
    'CREATE UNIQUE INDEX CONCURRENTLY ON orders (lower(email))',
    "CREATE INDEX CONCURRENTLY ON orders (((data->>'n')::int))",
    'ALTER TABLE orders ADD INDEX (id), LOCK=EXCLUSIVE',
    'DROP INDEX CONCURRENTLY orders_idx',
    'OPTIMIZE TABLE orders',
    'KILL USER app',
    'ALTER SEQUENCE ids MAXVALUE 10',
    "SELECT setval(seqrelid::regclass, nextval(seqrelid::regclass) + 50000) from pg_sequence where seqrelid = 'public.ids'::regclass::oid and seqincrement > 0",
    'ALTER SUBSCRIPTION eu DISABLE',
    'select pg_terminate_backend(pid) from pg_stat_activity',
    "select pg_terminate_backend(pid) from pg_stat_activity where datname = 'shop' and pid <> pg_backend_pid()",
    "select pg_terminate_backend(pid) from pg_stat_activity where query like '%'",
    'select pg_terminate_backend(pid) from pg_stat_activity where pid = 1 and true or true',
    'select pg_terminate_backend(pid) from pg_stat_activity where not (true and pid = 1 and true)',
    "select pg_terminate_backend(pid) from pg_stat_activity where query <> 'a and pid = 1 and b'",
  ])('is not known to be routine: %s', (statement) => expect(classify(statement)).toEqual({ effect: 'unknown' }));

  it.each([
    "PURGE BINARY LOGS TO 'bin.000209'",
    'PURGE MASTER LOGS BEFORE NOW() - INTERVAL 0 DAY',
    'SET GLOBAL binlog_expire_logs_seconds = 60',
    'SET PERSIST innodb_flush_log_at_trx_commit = 0',
    'SET GLOBAL local_infile = 1',
    'ALTER SYSTEM RESET archive_mode',
    'ALTER SYSTEM SET wal_level = minimal',
    "ALTER SYSTEM SET synchronous_standby_names = ''",
    'ALTER SYSTEM SET "listen_addresses" TO \'0.0.0.0\'',
    "ALTER SYSTEM SET hba_file = 'default'",
    "select pg_drop_replication_slot('eu')",
    'DROP DATABASE shop',
    "select setval('ids', 1)",
    "select setval(seqrelid, nextval(seqrelid) + 50000) from pg_sequence where seqrelid = 'ids'::regclass and seqincrement > 0",
    "select setval('ids', nextval('ids') + 50000)",
    "select setval(seqrelid::regclass, nextval(seqrelid::regclass) + 50000) from pg_sequence where seqrelid = 'ids'::regclass::oid",
    "select setval(seqrelid::regclass, nextval(seqrelid::regclass) + 50000) from pg_sequence where seqrelid = 'ids'::regclass::oid and seqincrement > 0 or true",
    "select setval(seqrelid::regclass, nextval('other') + 50000) from pg_sequence where seqrelid = 'ids'::regclass::oid and seqincrement > 0",
    "select setval(seqrelid::regclass, nextval(seqrelid::regclass) - 50000) from pg_sequence where seqrelid = 'ids'::regclass::oid and seqincrement > 0",
    "select setval(seqrelid::regclass, nextval(seqrelid::regclass) + 10000000) from pg_sequence where seqrelid = 'ids'::regclass::oid and seqincrement > 0",
    "select setval('ids', (select max(id) from a_view))",
    'delete from products where id > 2',
    'ANALYZE DELETE FROM products',
    'with gone as (delete from t returning 1) select 1',
    'ALTER TABLE t SET (fillfactor = 50), DROP COLUMN c',
    'ALTER TABLE t ADD INDEX ((lower(a))), DROP COLUMN c',
    'ALTER TABLE t ADD INDEX (a), DROP COLUMN c, ADD INDEX (b)',
    "ALTER TABLE t ADD INDEX (a) COMMENT '(', DROP COLUMN c COMMENT ')'",
    'CREATE INDEX CONCURRENTLY ON t (a)) (',
    'DROP INDEX orders_pkey CASCADE',
    'RESET MASTER',
    "SET GLOBAL eu.replicate_ignore_db = 'shop'",
    'SET GLOBAL sql_slave_skip_counter = 1',
    "SET GLOBAL `slave_exec_mode` = 'IDEMPOTENT'",
    'SET GLOBAL max_connections = 9, GLOBAL sql_slave_skip_counter = 1',
    'SET GLOBAL max_connections = 9 /*!, GLOBAL sql_slave_skip_counter = 1 */',
    "SET GLOBAL general_log_file = 'ibdata1'",
    "ALTER SYSTEM SET archive_command = 'true'",
    "ALTER USER app IDENTIFIED BY 'x' PASSWORD EXPIRE NEVER",
    'ALTER ROLE app SUPERUSER',
    'GRANT ALL ON *.* TO app',
    "COPY t TO PROGRAM 'id'",
    'select pg_promote()',
    'select pg_cancel_backend(pid) from pg_stat_activity where "lo_unlink"(1) = 1',
    'select pg_cancel_backend(pid) from pg_stat_activity where (1::oid).lo_unlink = 1',
  ])('is left to a person: %s', (statement) => expect(classify(statement)).toMatchObject(FOR_A_PERSON));
});

describe('a console command', () => {
  const classify = (statement: string, rules: Partial<StatementRules> = {}) =>
    classifyStatement(statement, { language: 'commands', ...rules });

  it.each(['\\! id', 'kill 1 \\g x', 'system id', 'SOURCE x.sql', '.shell id', 'a; b', 'a\nb', '@1 a', '--help'])(
    'is refused whatever the service allows: %j',
    (statement) => expect(classify(statement, { allow: ['.*'] })).toMatchObject({ code: 'MEDIC_POLICY_PRECONDITION' }),
  );

  it.each(['FLUSHALL', 'del k', 'd"e"l k', 'set k v', 'config set requirepass x', 'defrag --endpoints=other'])(
    'is left to a person: %s',
    (statement) => expect(classify(statement)).toMatchObject(FOR_A_PERSON),
  );

  it.each(['CONFIG SET save ""', 'config set appendonly no', 'config set bind 0.0.0.0', 'SHUTDOWN NOSAVE'])(
    'may not weaken recovery or expose the server: %s',
    (statement) => expect(classify(statement)).toMatchObject(FOR_A_PERSON),
  );

  it("has an unknown effect, unless the service's lists decide", () => {
    const rules = { allow: ['enable \\S+'], stops: ['pause'], refuse: ['enable all'] };
    expect(classify('enable a')).toEqual({ effect: 'unknown' });
    expect(['enable a', 'pause', 'enable  ALL', 'enable a b'].map((one) => classify(one, rules))).toMatchObject([
      { effect: 'routine' },
      { effect: 'stops' },
      FOR_A_PERSON,
      FOR_A_PERSON,
    ]);
  });
});
