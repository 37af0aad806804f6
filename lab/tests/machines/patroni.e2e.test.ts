import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import {
  amendToStop,
  type ServicesMedic,
  startServicesMedic,
  waitForSnapshot,
} from '../../../tests/support/services-medic.js';
import { describeMachines, START_TIMEOUT_MS } from './describe-machines.js';
import { type PatroniHosts, startPatroniHosts } from './patroni-hosts.js';

const buildConfig = (prefix: string): string => `version: 1
subjects:
  - name: orders
    use: patroni
    environment: test
    autonomy: ask
    hosts:
      - { name: pg-1, address: ${prefix}.11, transport: ssh, sudo: true }
      - { name: pg-2, address: ${prefix}.12, transport: ssh, sudo: true }
      - { name: pg-3, address: ${prefix}.13, transport: ssh, sudo: true }
`;

describeMachines('the Patroni pack, with the real Patroni and etcd', () => {
  const root = mkdtempSync(join(tmpdir(), 'medic-patroni-'));
  const folder = join(root, 'work');
  let hosts: PatroniHosts;
  let medic: ServicesMedic;

  beforeAll(async () => {
    mkdirSync(folder);
    // With full sudo, only Medic can be what refuses a command.
    hosts = await startPatroniHosts(join(root, 'lab'), ['medic ALL=(ALL) NOPASSWD: ALL']);
    writeFileSync(join(folder, 'medic.yaml'), buildConfig(hosts.prefix));
    medic = await startServicesMedic(folder, { env: { PATH: hosts.path } });
  }, 2 * START_TIMEOUT_MS);

  afterAll(async () => {
    await medic?.stop();
    await hosts?.stop();
    rmSync(root, { recursive: true, force: true });
  }, 120_000);

  it('opens no ticket for a switchover and one for a failover, and keeps the only synchronous standby', async () => {
    // Medic then remembers each node in a role that it is about to lose.
    await Promise.all(['pg-1', 'pg-2', 'pg-3'].map((node) => waitForSnapshot(folder, 'orders', node)));
    await hosts.run(1, 'patronictl -c /etc/patroni/config.yml switchover --force');
    const { leader } = await hosts.waitForMembers(3);
    expect(leader).not.toBe(1);
    expect(await medic.listTickets()).toEqual([]);

    await hosts.run(
      leader,
      `mkdir /run/systemd/system/patroni.service.d; printf '[Service]\\nRestart=no\\n' > /run/systemd/system/patroni.service.d/stay-down.conf
      systemctl daemon-reload; systemctl kill --signal=KILL patroni`,
    );
    const ticket = await medic.waitForProposal('orders', { class: 'process-dead', target: `pg-${leader}` });
    const after = await hosts.waitForMembers(2);
    const confirmed = JSON.stringify(await medic.timeline(ticket));
    expect(confirmed).toContain(`pg-${after.leader} has taken over from pg-${leader} as the primary`);

    const readProcess = () => hosts.run(after.standby, 'systemctl show -p MainPID -p ActiveState patroni');
    const before = await readProcess();
    expect(await amendToStop(medic, { folder, ticket, node: `pg-${after.standby}`, unit: 'patroni' })).toEqual({
      exitCode: 5,
      output: expect.stringMatching(/MEDIC_POLICY_QUORUM.*synchronous standbys/s),
    });
    expect((await medic.timeline(ticket)).filter(({ type }) => type === 'acted')).toEqual([]);
    expect(await readProcess()).toBe(before);

    expect(await medic.listTickets()).toMatchObject([{ ticket }]);
  }, 600_000);
});
