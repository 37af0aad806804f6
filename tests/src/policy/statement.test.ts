import { describe, expect, it } from '@jest/globals';
import { classifyStatement, type StatementRules } from '../../../src/policy/changes/statement.js';

const FOR_A_PERSON = { code: 'MEDIC_POLICY_FORBIDDEN' };

describe('a SQL statement', () => {
  const classify = (statement: string) => classifyStatement(statement, { language: 'sql' });

  it.each([
    'START SLAVE',
    "start replica sql_thread for channel 'eu'",
    "PURGE BINARY LOGS TO 'bin.000209'",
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
    "ALTER SYSTEM SET work_mem = '64MB'",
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
    'DROP DATABASE shop',
    'delete from products where id > 2',
    'ANALYZE DELETE FROM products',
    'with gone as (delete from t returning 1) select 1',
    'ALTER TABLE t SET (fillfactor = 50), DROP COLUMN c',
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
