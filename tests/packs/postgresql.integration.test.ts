import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { resolvePack } from '../../app/config/packs.js';
import type { ConsoleSettings } from '../../src/checks/console/schema.js';
import type { SqlSettings } from '../../src/checks/queries/schema.js';
import { openService, runStatement } from '../src/checks/query-helpers.js';
import { type Build, isAvailable, startPostgresql } from '../support/postgresql.js';
import { until } from '../support/until.js';
import { openPack } from './open-pack.js';

for (const build of ['Debian', 'conda-forge'] as const) {
  if (!isAvailable(build)) process.stderr.write(`NOT RUN: the tests that need ${build}'s package postgresql\n`);
  (isAvailable(build) ? describe : describe.skip)(`the PostgreSQL pack, on ${build}'s server`, () => testPack(build));
}

function testPack(build: Build) {
  let server: Awaited<ReturnType<typeof startPostgresql>>;
  let sql: SqlSettings;
  let service: Awaited<ReturnType<typeof openService>>;
  let beforeSetup: { prompt: string; free: unknown; declared: unknown };

  const admin = (input: string) => server.admin(input);
  const inShop = (input: string) => admin(`\\connect "My shop"\n${input}`);
  const open = () => openService({ sql, queries: { one: { description: 'One.', sql: 'select 1 as n -- one' } } });
  const run = (statement: string, { ask } = service) =>
    ask(`queries a GET /sql?statement=${encodeURIComponent(statement)}`);

  beforeAll(async () => {
    server = await startPostgresql(build);
    admin(`create role medic login in role pg_monitor; grant execute on function pg_switch_wal to medic;
      create table jobs as select 1 as id; grant all on jobs to medic`);
    admin('create database "My shop"; create role app login');
    inShop('create table orders as select 1 as id');
    sql = resolvePack({ use: 'postgresql', params: server.params })?.defaults.sql as SqlSettings;
    const early = await open();
    beforeSetup = {
      prompt: early.prompt,
      free: await run('select 1', early),
      declared: await early.ask('queries GET /one'),
    };
    admin(sql.free!.setup);
    service = await open();
  }, 240_000);

  afterAll(() => server?.stop());

  it('runs declared queries, and offers no free SQL, until the read-only role exists', () => {
    expect(beforeSetup).toMatchObject({ free: { unavailable: true }, declared: { body: '1 row\n{"n":1}' } });
    expect(beforeSetup.prompt).not.toContain('/sql');
    expect(service.prompt).toContain('/sql');
  });

  it.each([
    ['select current_user;', '{"current_user":"medic_read"}'],
    ['show max_wal_senders', '{"max_wal_senders":"10"}'],
    ['explain select 1', 'QUERY PLAN'],
    [`select ':statement $HOME \`id\` é' as "a b",\n1 as n`, '{"a b":":statement $HOME `id` é","n":1}'],
    ['select generate_series(1, 100000)', 'the first 100 rows'],
    ["select 'hunter2hunter2' as password", '{"password":"['],
  ])('answers %s', async (statement, part) => {
    expect(await run(statement)).toMatchObject({ exit: 200, body: expect.stringContaining(part) });
  });

  it.each([
    ['\\! echo escaped', 'syntax error'],
    ['select 1 \\gexec', 'syntax error'],
    ['select 1; commit; delete from jobs', 'multi-query'],
    ['reset role', 'cannot open'],
    ['copy jobs to stdout', 'cannot open'],
    ['delete from jobs returning *', 'read-only|permission denied'],
    ["select set_config('role', 'medic', true)", 'cannot set parameter'],
    ["select set_config('transaction_read_only', 'off', true)", 'read-write mode'],
    ['select pg_terminate_backend(pg_backend_pid())', 'must be a member|permission denied'],
    ['select pg_switch_wal()', 'permission denied'],
    ["select pg_logical_emit_message(false, 'a', 'b')", 'permission denied'],
    ["select current_setting('primary_conninfo')", 'must be superuser|permission denied'],
    ["select repeat('x', 2000000)", 'larger than'],
    ["select set_config('statement_timeout', '0', false), pg_sleep(60)", 'statement timeout|timed out'],
  ])('fails %s', async (statement, error) => {
    const { exit, body, failure } = await run(statement);
    expect(exit).not.toBe(200);
    expect(failure ?? body).toMatch(new RegExp(error));
    expect(admin('select count(*) from jobs')).toBe('1');
  });

  it.each([
    'update (id) on jobs',
    ...(build === 'conda-forge' ? ['maintain on jobs'] : []),
    'pg_signal_backend',
    'medic_other',
    'execute on function pg_wal_replay_pause',
    'execute on function lo_from_bytea',
  ])('stops as soon as the role is granted %s', async (grant) => {
    admin(`drop role if exists medic_other; create role medic_other login; grant ${grant} to medic_read`);
    const found = await run('select 1');
    admin(`revoke ${grant} from medic_read`);
    expect(found).toMatchObject({ exit: null, unavailable: true, failure: expect.stringContaining('not read-only') });
  });

  it('reads the chosen database, says which, and checks the role there', async () => {
    const statement = 'select relname from pg_stat_user_tables';
    const read = (database: string) => service.ask(`queries a GET /sql?database=${database}&statement=${statement}`);
    expect(await read('My shop')).toMatchObject({ body: 'database My shop: 1 row\n{"relname":"orders"}' });
    for (const other of ['missing', 'template1', 'dbname=postgres']) expect((await read(other)).exit).toBeNull();
    inShop('grant delete on orders to medic_read');
    const found = [await read('My shop'), await run(statement)];
    inShop('revoke delete on orders from medic_read');
    expect(found).toMatchObject([{ unavailable: true }, { body: 'database postgres: 1 row\n{"relname":"jobs"}' }]);
  });

  describe('a query plan', () => {
    const read = (statement: string) => service.ask(`queries a GET /sql?database=My shop&statement=${statement}`);

    it.each(['explain', 'EXPLAIN VERBOSE', 'explain (costs, format json)'])(
      'needs no right to the table: %s',
      async (start) =>
        expect(await read(`${start} select id from orders where id = 1`)).toMatchObject({
          exit: 200,
          body: expect.stringContaining('Seq Scan on orders'),
        }),
    );

    it.each([
      ['select * from orders', 'permission denied'],
      ['explain analyze select * from orders', 'permission denied'],
      ['explain (costs, analyse) select * from orders', 'permission denied'],
      ['explain /**/ analyze select * from orders', 'syntax error'],
      ['explain (costs) (analyze) select * from orders', 'syntax error'],
      ['explain select 1; select * from orders', 'multi-query'],
      ["explain select from orders where id = table_to_xml('orders', true, true, '')::text::int", 'cannot use'],
      ["explain select from pg_authid where rolpassword < 'S'", 'cannot use'],
    ])('gives no rows to %s', async (statement, error) =>
      expect(await read(statement)).toMatchObject({ exit: 500, body: expect.stringContaining(error) }),
    );
  });

  it("takes nothing from the application's roles in its setup", () => {
    expect(inShop('set role app; select lo_create(0) > 0')).toBe('t');
  });

  it('vacuums in the chosen database through the console, and fails if the server skips the table', () => {
    const vacuum = (role: string, database?: string) => {
      const params = { psql: `${server.params.psql} -U ${role}` };
      const client = resolvePack({ use: 'postgresql', params })?.defaults.console as ConsoleSettings;
      return runStatement(client, 'VACUUM (ANALYZE) orders', database).exit;
    };
    expect([vacuum('postgres'), vacuum('app', 'My shop'), vacuum('postgres', 'My shop')]).toEqual([1, 1, 0]);
    expect(inShop("select reltuples from pg_class where relname = 'orders'")).toBe('1');
  });

  it('limits the wait for locks, unless an index is built or dropped concurrently', () => {
    const params = { psql: `${server.params.psql} -U postgres` };
    const client = resolvePack({ use: 'postgresql', params })?.defaults.console as ConsoleSettings;
    admin('create database waits');
    const inConsole = (statement: string) => runStatement(client, statement, 'waits');
    inConsole(`create table t (email text);
      create function tell() returns event_trigger language plpgsql as
        $$ begin raise notice 'waits=%', current_setting('lock_timeout'); end $$;
      create event trigger tell on ddl_command_end execute function tell()`);
    const waits = [
      'CREATE INDEX CONCURRENTLY a ON t (lower(email))',
      'create unique index\n  concurrently b on t (email)',
      'drop index concurrently a',
      "create index c on t (email) where email = '\ncreate index concurrently '",
      'drop index b',
    ].map((statement) => /waits=(\w+)/.exec(inConsole(statement).output)?.[1]);
    admin('drop database waits');
    expect(waits).toEqual(['0', '0', '0', '30s', '30s']);
  });

  it.each([
    ['moves a sequence past imported IDs', 'increment 1', '5002'],
    ['leaves a descending sequence alone', 'increment -1 restart 9000', '9000'],
  ])('%s with the statement that the console describes', (_, options, nextId) => {
    const params = { psql: `${server.params.psql} -U postgres` };
    const client = resolvePack({ use: 'postgresql', params })?.defaults.console as ConsoleSettings;
    admin('create database imported');
    const inConsole = (statement: string) => runStatement(client, statement, 'imported').output.trim();
    inConsole('create table t (id serial primary key); insert into t select generate_series(1, 2000)');
    inConsole(`alter sequence t_id_seq ${options}`);
    // The superuser must not run an application's overloads.
    inConsole(`create function nextval(oid) returns bigint language sql as 'select 1::bigint + 99';
      create function setval(oid, bigint) returns bigint language sql as 'select $2';
      create function never(oid, regclass) returns boolean language sql as 'select false';
      create operator = (leftarg = oid, rightarg = regclass, function = never);
      create function setval(regclass, bigint) returns bigint language sql as 'select $2';
      alter database imported set search_path = public, pg_catalog`);
    const [described] = /select setval[^`]+/.exec(client.description);
    inConsole(described.replace('SCHEMA', 'public').replace('NAME', 't_id_seq').replace(/\bN\b/, '5000'));
    const id = inConsole('insert into t default values returning id');
    admin('drop database imported');
    expect(id).toBe(nextId);
  });

  it("runs none of an application's functions for a built-in statement, and still finds one that is called by name", () => {
    const params = { psql: `${server.params.psql} -U postgres` };
    const client = resolvePack({ use: 'postgresql', params })?.defaults.console as ConsoleSettings;
    admin('create database overloaded owner app');
    const inConsole = (statement: string) => runStatement(client, statement, 'overloaded');
    const calls = [
      ...['pg_terminate_backend(int)', 'pg_cancel_backend(int)', 'pg_reload_conf()', 'pg_wal_replay_resume()'],
      ...['pg_switch_wal()', 'pg_rotate_logfile()'],
    ];
    const overloads = [...calls, 'floor(int)', 'rotate_jobs()'].map(
      (call) => `create function ${call} returns int language plpgsql as $$ begin raise 'ran as %', user; end $$;`,
    );
    inConsole(`set role app; ${overloads.join(' ')} alter database overloaded set search_path = public, pg_catalog`);
    const builtIn = [
      ...calls.map((call) => `select ${call.replace('(int)', '(0)')}`),
      'SELECT pid,\n "pg_cancel_backend"(pid) FROM pg_stat_activity WHERE floor(pid) = 0',
    ];
    const ran = [...builtIn, 'select rotate_jobs()'].filter((one) => inConsole(one).output.includes('ran as postgres'));
    const reload = inConsole('select pg_reload_conf()');
    admin('drop database overloaded');
    expect(ran).toEqual(['select rotate_jobs()']);
    expect(reload.exit).toBe(0);
  });

  it('can apply the setup again, as after one that failed halfway', async () => {
    admin(sql.free!.setup);
    expect(await run('select 1')).toMatchObject({ exit: 200 });
  });

  it('answers every query', async () => {
    const queries = resolvePack({ use: 'postgresql', params: server.params })?.defaults.queries as object;
    const { ask } = await openService({ sql, queries });
    for (const name of Object.keys(queries)) {
      const { exit } = await ask(`queries a GET /${name}${name === 'setting' ? '?name=port' : ''}`);
      expect([name, exit]).toEqual([name, 200]);
    }
  });

  it("reads the server's state, and the log that the collector is writing", async () => {
    const { read } = await openPack({ use: 'postgresql', params: server.params });
    expect(await read('pg')).toMatchObject({ value: { in_recovery: false, archiver: { failing: false } } });
    expect(await read('sessions')).toMatchObject({ value: { limit: 97, waiting_for_standby: 0 } });
    expect(await read('log_access')).toMatchObject({ status: 0, text: '' });
    admin("do $$ begin raise log 'a recent line'; end $$");
    await until('the log has the line', async () => (await read('log')).text?.includes('a recent line') || undefined);
  });

  it('finds a table of dead rows in any database, and a refused login', async () => {
    const { read } = await openPack({ use: 'postgresql', params: server.params });
    expect(await read('dead_rows')).toMatchObject({ status: 0, value: '' });
    admin(`create database shop;
      \\c shop
      create table events with (autovacuum_enabled = off) as select generate_series(1, 20000) as id;
      delete from events where id > 2000`);
    admin(`alter database shop rename to "port=1 it's"`);
    expect((await read('dead_rows')).value).toBe("off 18000 dead rows in public.events of port=1 it's");

    const params = { ...server.params, psql: `${server.params.psql} -U stranger` };
    await (await openPack({ use: 'postgresql', params })).read('pg');
    await until('the login is counted', async () => (await read('logins')).text?.includes('"stranger"') || undefined);
  });

  it.each([
    ['is missing', { logFile: '/nonexistent/postgresql.log' }],
    ['only says that the log is elsewhere', {}],
  ])('fails to read a log that %s', async (_, params) => {
    const { read } = await openPack({
      use: 'postgresql',
      params: { ...server.params, dataDir: '/nonexistent', ...params },
    });
    expect(await read('log')).toMatchObject({ status: 1, value: undefined });
  });
}
