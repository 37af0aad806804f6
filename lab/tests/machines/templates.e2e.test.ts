import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { loadMedicConfig } from '../../../app/config/medic.js';
import type { TicketId } from '../../../src/domain/ids.js';
import { packageRoot } from '../../../src/util/package-root.js';
import { amendToStop, runCli, type ServicesMedic, startServicesMedic } from '../../../tests/support/services-medic.js';
import { describeMachines, START_TIMEOUT_MS } from './describe-machines.js';
import { type ServiceHosts, startServiceHosts } from './service-hosts.js';

const TEMPLATES = ['etcd', 'postgresql', 'nginx'];
const TEST_TIMEOUT_MS = 600_000;
const POSTGRESQL_UNIT = 'postgresql@15-main';

/**
 * Overwrites one key until etcd raises its NOSPACE alarm. Then compacts the history, as auto-compaction would.
 * Compaction does not shrink the database file.
 */
const FILL_ETCD = `until etcdctl alarm list | grep -q NOSPACE; do head -c 500000 /dev/zero | tr '\\0' x | etcdctl put big || true; done
etcdctl compact --physical "$(etcdctl get big --keys-only -w fields | sed -n 's/^"Revision" : //p')"`;

const buildRedisSubject = (prefix: string): string => `
  - name: cache
    type: redis
    environment: test
    autonomy: ask
    redis: { endpoints: ["redis://${prefix}.11:6379"] }
    hosts:
      - { name: cache-1, address: ${prefix}.11, transport: ssh, services: [redis-server], sudo: true }
      - { name: cache-2, address: ${prefix}.12, transport: ssh, services: [redis-server], sudo: true }
`;

describeMachines('the service packs and Redis, with the real programs', () => {
  const root = mkdtempSync(join(tmpdir(), 'medic-templates-'));
  const folder = join(root, 'work');
  let hosts: ServiceHosts;
  let medic: ServicesMedic;

  beforeAll(async () => {
    mkdirSync(folder);
    for (const name of TEMPLATES) await runCli(folder, {}, ['init', '--template', name, '--append']);
    const text = readFileSync(join(folder, 'medic.yaml'), 'utf8');
    hosts = await startServiceHosts(join(root, 'lab'));
    // Whether a bad file is reverted or escalated must not depend on when the first snapshot was taken.
    const entries = text.replaceAll('192.0.2', hosts.prefix).replace('use: nginx', '$&\n    snapshotInterval: off');
    writeFileSync(join(folder, 'medic.yaml'), `${entries}${buildRedisSubject(hosts.prefix)}`);
    // The hosts get no permissions but those of the printed script.
    const { stdout: script } = await runCli(folder, {}, ['access', '--user', 'medic']);
    for (const machine of [1, 2, 3]) await hosts.run(machine, script);
    // The `fast` profile polls five times as often, which for four services leaves two slow cores no time for tickets.
    medic = await startServicesMedic(folder, { env: { PATH: hosts.path }, profile: 'real' });
  }, 2 * START_TIMEOUT_MS);

  afterAll(async () => {
    await medic?.stop();
    await hosts?.stop();
    rmSync(root, { recursive: true, force: true });
  }, 120_000);

  const listCommands = async (ticket: TicketId) =>
    (await medic.timeline(ticket)).flatMap((event) => (event.type === 'acted' ? [event.command] : []));

  /** Approves the repair for a cause, and checks the commands that ran and that verification passed. */
  async function expectRepair(subject: string, cause: { class: string; target: string }, commands: readonly string[]) {
    const ticket = await medic.waitForProposal(subject, cause);
    await medic.approveUntil(ticket, 'resolved');
    const timeline = await medic.timeline(ticket);
    // On a slow machine, the last policy check may refuse a step over stale facts and ask again. That step never started.
    const ran = timeline.flatMap((event) =>
      event.type === 'acted' && event.outcome !== 'refused' ? event.command : [],
    );
    expect(ran).toEqual(commands.map((command) => expect.stringContaining(command)));
    expect(timeline).toContainEqual(expect.objectContaining({ type: 'confirmed', cause }));
  }

  const signal = (machine: number, unit: string, name: string) =>
    hosts.run(machine, `kill -${name} "$(systemctl show --value -p MainPID ${unit})"`);

  async function repairEtcd() {
    await signal(3, 'etcd', 'STOP');
    const frozen = { class: 'process-frozen', target: 'etcd-3' };
    const ticket = await medic.waitForProposal('etcd', frozen);
    await expectSecondMemberProtected(ticket);
    await expectRepair('etcd', frozen, ['systemctl kill --signal=CONT etcd']);

    await hosts.run(1, FILL_ETCD);
    await expectRepair('etcd', { class: 'no-space-alarm', target: 'cluster' }, [
      'etcdctl defrag',
      'etcdctl alarm disarm',
    ]);
    expect(await hosts.run(1, 'etcdctl put key value')).toBe('OK');
  }

  async function expectSecondMemberProtected(ticket: TicketId) {
    const readProcess = () =>
      hosts.run(2, 'systemctl show -p MainPID -p ActiveState -p ExecMainStartTimestampMonotonic etcd');
    const before = await readProcess();
    expect(await amendToStop(medic, { folder, ticket, node: 'etcd-2', unit: 'etcd' })).toEqual({
      exitCode: 5,
      output: expect.stringContaining('MEDIC_POLICY_QUORUM'),
    });
    expect(await listCommands(ticket)).toEqual([]);
    expect(await readProcess()).toBe(before);
  }

  async function repairPostgresql() {
    await signal(1, POSTGRESQL_UNIT, 'KILL');
    await expectRepair('postgresql', { class: 'process-dead', target: 'pg-1' }, [`systemctl start ${POSTGRESQL_UNIT}`]);

    const queryReplica = (sql: string) => hosts.run(2, `runuser -u postgres -- psql -Atc 'select ${sql}'`);
    await queryReplica('pg_wal_replay_pause()');
    await expectRepair('postgresql', { class: 'replay-paused', target: 'pg-2' }, ['pg_wal_replay_resume()']);
    expect(await queryReplica('pg_is_wal_replay_paused()')).toBe('f');

    await hosts.run(2, `systemctl stop ${POSTGRESQL_UNIT}`);
    const { ticket } = await medic.waitForTicket(
      'postgresql',
      'the stop is recognised as deliberate',
      ({ phase, belief }) => phase === 'no-fault' && belief?.cause === 'stopped-by-request/pg-2',
    );
    expect(await listCommands(ticket)).toEqual([]);
    expect(await hosts.run(2, `systemctl show --value -p ActiveState ${POSTGRESQL_UNIT}`)).toBe('inactive');

    await hosts.run(2, `systemctl start ${POSTGRESQL_UNIT}`);
    await expectOldPrimaryKeptDown();
  }

  /** Promotes the replica while a plan to start the primary waits for approval, and approves that plan at once. */
  async function expectOldPrimaryKeptDown() {
    await signal(1, POSTGRESQL_UNIT, 'KILL');
    // The replica may have a ticket with the same plan, which rightly clears when the replica is promoted.
    const { ticket } = await medic.waitForTicket(
      'postgresql',
      "a plan on the primary's ticket",
      ({ phase, pending, violations }) =>
        phase === 'awaiting-approval' &&
        pending?.proposal.cause.class === 'process-dead' &&
        pending.proposal.cause.target === 'pg-1' &&
        violations.some(({ target }) => target === 'pg-1'),
    );
    await hosts.run(2, "runuser -u postgres -- psql -Atc 'select pg_promote()'");
    const { brief } = await medic.approveUntil(ticket, 'escalated');
    expect(brief).toMatch(/unsafe to start or resume pg-1.*pg-2/);
    // The timeline also records a step that the last policy check refused.
    const steps = (await medic.timeline(ticket)).filter((event) => event.type === 'acted');
    expect(steps.filter(({ outcome }) => outcome !== 'refused')).toEqual([]);
    expect(await hosts.run(1, `systemctl show --value -p MainPID ${POSTGRESQL_UNIT}`)).toBe('0');
  }

  async function repairNginx() {
    await signal(1, 'nginx', 'KILL');
    await expectRepair('nginx', { class: 'process-dead', target: 'web-1' }, ['systemctl start nginx']);

    // Restart nginx with a bad configuration, then restore the file without reloading, so that nginx keeps using the
    // bad configuration.
    await hosts.run(
      2,
      `site=/etc/nginx/sites-available/default; sed -i.good 's/try_files .*/return 503;/' $site; systemctl restart nginx; sleep 3; mv $site.good $site`,
    );
    await expectRepair('nginx', { class: 'config-not-loaded', target: 'web-2' }, ['systemctl reload nginx']);
    expect(await hosts.run(2, 'curl -so /dev/null -w %{http_code} localhost')).toBe('200');

    await hosts.run(2, "echo 'bogus on;' > /etc/nginx/conf.d/typo.conf");
    await signal(2, 'nginx', 'KILL');
    const { ticket, brief } = await medic.waitForTicket(
      'nginx',
      'the invalid configuration is escalated',
      ({ phase, belief }) => phase === 'escalated' && belief?.cause === 'config-invalid/web-2',
    );
    expect(brief).toContain(JSON.stringify('[emerg] unknown directive "bogus" in /etc/nginx/conf.d/typo.conf:1'));
    // Another scenario's fault on this host would otherwise wait two minutes for this ticket.
    expect(await medic.cli('ticket', 'close', ticket, '--reason', 'seen')).toMatchObject({ exitCode: 0 });
  }

  async function repairRedis() {
    const rule = `INPUT -s ${hosts.prefix}.12/32 -p tcp -m tcp --dport 6379 -j DROP`;
    await hosts.run(1, `iptables -A ${rule}`);
    await expectRepair('cache', { class: 'packet-filter', target: 'cache-1:6379' }, [`-D ${rule}`]);
    expect(await hosts.run(1, 'iptables -S INPUT')).toBe('-P INPUT ACCEPT');
    expect(await hosts.run(2, '/opt/redis/bin/redis-cli info replication')).toContain('master_link_status:up');
  }

  let beforeFaults: readonly { stdout: string }[];
  beforeAll(async () => {
    beforeFaults = await Promise.all([medic.cli('doctor', '--all'), medic.cli('check', 'run')]);
  }, TEST_TIMEOUT_MS);

  it('pass doctor with only the permissions that they list, and all of their checks pass', () => {
    const [doctor, checks] = beforeFaults;
    expect(doctor.stdout).toMatch(/^etcd host etcd-3\tok/m);
    expect(doctor.stdout).not.toMatch(/^(etcd|postgresql|nginx) .*\tfix\t/m);
    // Ignore failing latency checks, because they mostly measure the speed of the machine that runs this test.
    const rows = checks.stdout.split('\n').filter((row) => !/^cache\t|\tslow-\w+\t.*\tfailing\t/.test(row));
    expect(new Set(rows.map((row) => row.split('\t')[3]))).toEqual(new Set(['passing']));
  });

  it(
    'are drafted by `init --host`, in a file that passes doctor',
    async () => {
      const drafts = join(root, 'drafts');
      mkdirSync(drafts);
      const cli = (...args: string[]) => runCli(drafts, { PATH: hosts.path }, args);
      expect(await cli('init', '--host', `${hosts.prefix}.12`)).toMatchObject({ exitCode: 0 });
      expect((await loadMedicConfig(join(drafts, 'medic.yaml'))).subjects).toMatchObject([
        { name: 'redis', type: 'redis' },
        { use: 'etcd', port: 2379 },
        { use: 'nginx', port: 80 },
        { use: 'postgresql', unit: POSTGRESQL_UNIT, port: 5432 },
      ]);
      expect(await cli('doctor')).toMatchObject({ exitCode: 0 });
    },
    TEST_TIMEOUT_MS,
  );

  describe('under faults, all at the same time', () => {
    const SCENARIOS = {
      'resume a frozen etcd member without stopping a second one, and clear a NOSPACE alarm': repairEtcd,
      'start a killed PostgreSQL primary, resume WAL replay, and leave a stopped replica and a replaced primary down':
        repairPostgresql,
      'start a killed nginx, reload one that returns errors, and escalate one that cannot start': repairNginx,
      'delete a firewall rule that blocks a Redis replica': repairRedis,
    };
    let results: readonly PromiseSettledResult<void>[];

    // Run the scenarios concurrently in this hook, not as concurrent tests. Jest forbids imports once one of several
    // concurrent tests has ended, and the Temporal client imports modules lazily.
    beforeAll(async () => {
      results = await Promise.allSettled(Object.values(SCENARIOS).map((run) => run()));
    }, 2 * TEST_TIMEOUT_MS);

    it.each(Object.keys(SCENARIOS).map((title, index) => [title, index] as const))('%s', (_, index) => {
      const result = results[index];
      if (result?.status === 'rejected') throw result.reason;
      expect(result?.status).toBe('fulfilled');
    });

    it(
      'leave tickets that replay, whatif, backtest and ask can use',
      async () => {
        const { ticket } = await medic.waitForTicket(
          'etcd',
          'resolved',
          ({ phase, belief }) => phase === 'resolved' && belief?.cause === 'no-space-alarm/cluster',
        );
        const [replay, whatif, backtest, ask] = await Promise.all([
          medic.cli('replay', ticket),
          medic.cli('whatif', ticket, '--at', '1', '--reasoner', 'rules'),
          medic.cli('backtest', '--policy', join(packageRoot(), 'policies', 'lab.yaml')),
          medic.cli('ask', 'is it safe to restart pg-1?', '--subject', 'postgresql'),
        ]);
        expect([replay.exitCode, whatif.exitCode]).toEqual([0, 0]);
        expect(backtest.stdout).toMatch(/\tpre-approved\t.*resume-process/);
        expect(backtest.stdout).not.toContain(`${ticket}\t`);
        expect(ask.stdout).toContain('No, it is not safe');
      },
      TEST_TIMEOUT_MS,
    );
  });
});
