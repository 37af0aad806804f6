import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { protectConfiguredFiles } from '../../../app/worker/protected-files.js';
import { withHome } from '../../src/evidence/home.js';
import { loadWithFiles, MIXED_INVENTORY, writeFiles } from './inventory-files.js';

const INVENTORY = 'inventory: { ansible: hosts }';
const service = (settings: string) => `\nsubjects: [{ name: shop, type: service, unit: shop, ${settings} }]`;
const HOSTS = `hosts:
  - { name: a, address: 192.0.2.1, groups: [web, pd], access: repair }
  - { name: b, address: 192.0.2.2, groups: [web], services: [redis] }
  - { name: idle, address: 192.0.2.3 }`;

describe('shared hosts', () => {
  it.each([
    'hosts: { group: web }',
    'hosts: [a, b]',
    'hosts: [a, { group: web }]',
    'nodes: [{ host: a }, { host: b }]',
  ])('are selected by `%s`', async (selection) => {
    const { subjects, hosts } = await loadWithFiles(HOSTS + service(selection));
    expect(subjects[0]?.hosts).toMatchObject([
      { name: 'a', transport: 'ssh', sudo: true },
      { name: 'b', sudo: false, services: [] },
    ]);
    expect(hosts.map(({ name }) => name)).toEqual(['a', 'b', 'idle']);
  });

  it('run the units of each group that a cluster selects', async () => {
    const { subjects } = await loadWithFiles(`${HOSTS}
subjects:
  - name: kv
    type: tikv
    pd: { endpoints: ['http://192.0.2.1:2379'] }
    hosts: [{ group: web, services: [tikv-20160] }, { group: pd, services: [pd-2379] }]`);
    expect(subjects[0]?.hosts.map(({ services }) => services)).toEqual([['tikv-20160', 'pd-2379'], ['tikv-20160']]);
  });

  it("give no rights to a service's own entry for the same machine", async () => {
    const { subjects, hosts } = await loadWithFiles(
      HOSTS + service('port: 80, hosts: [{ name: a, address: 192.0.2.1 }]'),
    );
    expect(subjects[0]?.hosts).toEqual([
      { name: 'a', address: '192.0.2.1', transport: 'none', sudo: false, services: [] },
    ]);
    expect(hosts).toHaveLength(3);
  });

  it.each([
    [HOSTS + service('hosts: { group: wbe }'), 'Did you mean `web`'],
    [HOSTS + service('hosts: { group: web, sudo: true }'), '`sudo` is not a setting'],
    [HOSTS + service('hosts: [a], environment: staging'), '`hosts[0].environment` is missing'],
    [`environment: production\n${HOSTS}${service('hosts: [a], environment: staging')}`, 'a is in `production`'],
    [`hosts: [{ name: a, address: a, environment: qa }]${service('hosts: []')}`, '`subjects[0].environment`'],
    ['hosts: [{ name: a }]', 'no `address`'],
    [INVENTORY, 'does not exist'],
  ])('reject mistake %#', (settings, message) => expect(loadWithFiles(settings)).rejects.toThrow(message));
});

describe('an Ansible inventory', () => {
  it('supplies the hosts of services, with their logins', async () => {
    const config = await loadWithFiles(
      `inventory: { ansible: prod }
subjects:
  - { name: shop, type: service, hosts: { group: web }, unit: shop, port: 8000, dataDirs: [] }
  - { name: orders, use: postgresql, hosts: { group: db } }`,
      MIXED_INVENTORY,
    );
    expect(config.hosts.map(({ name, address, ssh }) => [name, address, ssh?.user, ssh?.port, ssh?.jump])).toEqual([
      ['bastion', 'bastion', undefined, 2200, undefined],
      ['web01', 'web01.example.com', 'deploy', 2203, undefined],
      ['web03', 'web03.example.com', 'deploy', 2203, undefined],
      ['db-a', 'db-a', 'dba', 2202, 'ops@bastion:2200'],
      ['db-b', '192.0.2.22', 'dba', 2202, 'ops@bastion:2200'],
      ['h-2001-db8-1', '2001:db8::1', 'dba', 2201, undefined],
      ['cache-1', '192.0.2.7', 'cache', undefined, undefined],
      ['h-192-0-2-8', '192.0.2.8', 'cache', undefined, 'a,b:23'],
    ]);
    expect(config.hosts[3]).toMatchObject({
      groups: ['shop', 'db'],
      ssh: { identity: '/keys/all', jumpIdentity: '/keys/jump' },
    });
    expect(config.subjects).toMatchObject([
      { environment: 'production', hosts: { length: 2 } },
      { type: 'service', hosts: { length: 3 } },
    ]);
  });

  it('is overridden for all hosts, for a group and for one host', async () => {
    const { hosts, subjects } = await loadWithFiles(
      `environment: live
inventory: { ansible: hosts, access: read, ssh: { user: medic }, groups: { qa: { environment: qa, access: repair } } }
hosts: [{ name: c, sudo: false, ssh: { port: 23 } }]${service('hosts: { group: qa }')}`,
      { hosts: 'a ansible_user="{{ x | y }}"\n[qa]\nb\nc ansible_become=true' },
    );
    expect(hosts.map(({ environment, access, sudo, ssh }) => [environment, access, sudo, ssh])).toEqual([
      ['live', 'read', true, { user: 'medic' }],
      ['qa', 'repair', true, { user: 'medic' }],
      ['qa', undefined, false, { user: 'medic', port: 23 }],
    ]);
    expect(subjects[0]?.environment).toBe('qa');
  });

  it.each([
    ['ansible_connection=winrm', 'not SSH'],
    ['ansible_connection=local', 'not SSH'],
    ['ansible_host="{{ lookup(1) }}"', 'Jinja'],
    ['ansible_host="{{ ansible_host }}"', 'Jinja'],
    ['ansible_user="{{ ansible_password }}" ansible_password=hunter2', 'Jinja'],
    ['ansible_user=$ANSIBLE_VAULT', 'encrypted'],
    ['ansible_host=-v', '`address`'],
    ['ansible_port=ssh', '`ssh.port`'],
    [`ansible_ssh_common_args='-J "a b"'`, '`ssh.jump`'],
    [`ansible_ssh_common_args='-o ProxyCommand="nc %h %p"'`, 'ProxyCommand'],
  ])('warns of a host with %s, and fails if a service needs it', async (variables, why) => {
    const files = { hosts: `[web]\na\nb ${variables}` };
    expect(await loadWithFiles(INVENTORY, files)).toMatchObject({
      hosts: [{ name: 'a' }],
      warnings: [expect.stringContaining(why)],
    });
    await expect(loadWithFiles(INVENTORY + service('hosts: { group: web }'), files)).rejects.toThrow(why);
  });

  it('passes no other SSH option on, and skips an encrypted file', async () => {
    const { hosts, warnings } = await loadWithFiles(INVENTORY, {
      hosts: Buffer.from(
        `\ufeffa ansible_ssh_common_args='-A -o StrictHostKeyChecking=no -oProxyJump=j -F /c'\r\n`,
        'utf16le',
      ),
      'group_vars/all/vault.yml': '$ANSIBLE_VAULT;1.1;AES256\n00',
    });
    expect(hosts[0]?.ssh).toEqual({ jump: 'j', config: '/c' });
    expect(warnings).toEqual([expect.stringContaining('vault.yml')]);
  });

  it('is among the files that no command may touch', () =>
    withHome(async (folder) => {
      writeFiles(folder, { hosts: 'a', 'medic.yaml': `version: 1\n${INVENTORY}` });
      const { ownPaths } = await protectConfiguredFiles({ configFile: join(folder, 'medic.yaml'), ownPaths: [] });
      const names = ['hosts', 'group_vars', 'host_vars', 'playbooks/group_vars', 'playbooks/host_vars', 'ansible.cfg'];
      expect(ownPaths.filter((path) => path.startsWith(folder))).toEqual(names.map((name) => join(folder, name)));
    }));

  it('gives every host its own name', async () => {
    const { hosts } = await loadWithFiles(INVENTORY, { hosts: 'db.eu\ndb.us\nA_1\na-1' });
    expect(hosts.map(({ name }) => name)).toEqual(['db-eu', 'db-us', expect.stringMatching(/^a-1-\w{7}$/), 'a-1']);
  });

  it.each([
    ['a[0:9999]\nb', '10000 hosts'],
    ['a[0:999][0:999][0:999]', '10000 hosts'],
    ['a[9:1]', 'range'],
    ['[a]\nh\n[a:children]\nb\n[b:children]\na', 'contains itself'],
    ['h\n[wbe:vars]\nx=1', 'no section [wbe]'],
    ['a\nb c', 'line 2'],
    ['web:\n  a:', 'under `hosts`'],
    ['', 'no hosts'],
  ])('rejects %j', (hosts, message) => expect(loadWithFiles(INVENTORY, { hosts })).rejects.toThrow(message));
});
