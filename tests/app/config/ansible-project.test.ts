import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { readInventory } from '../../../app/config/inventory/read.js';
import { withHome } from '../../src/evidence/home.js';
import { type Files, loadWithFiles, writeFiles } from './inventory-files.js';

const PLAYBOOK = '---\n# The site\n- name: all\n  hosts: all\n';
const CONFIG = '[defaults]\nremote_user = deploy';
const USER = 'ansible_user: deploy';

function loadProject(files: Files) {
  const inProject = Object.entries({ 'envs/prod/hosts': '[web]\na', ...files }).map(([name, text]) => [
    `ops/${name}`,
    text,
  ]);
  return loadWithFiles('inventory: { ansible: ops/envs/prod/hosts }', Object.fromEntries(inProject));
}

describe('the project around an inventory', () => {
  it.each<[string, Files, string | undefined]>([
    ['ansible.cfg', { 'ansible.cfg': CONFIG }, 'deploy'],
    ['ansible.cfg from Windows', { 'ansible.cfg': '\ufeff[defaults]\r\n  Remote_User: deploy ; us\r\n' }, 'deploy'],
    ['variables beside a playbook', { 'site.yml': PLAYBOOK, 'group_vars/web.yml': USER }, 'deploy'],
    ['a folder of playbooks', { 'playbooks/site.yml': PLAYBOOK, 'playbooks/host_vars/a/ssh.yml': USER }, 'deploy'],
    ['variables without a playbook', { 'envs/qa.yml': 'all:\n  hosts:', 'envs/group_vars/all': USER }, undefined],
    ['another repository', { 'ansible.cfg': CONFIG, 'envs/.git': '' }, undefined],
    ['another section', { 'ansible.cfg': '[other]\nremote_user = deploy' }, undefined],
  ])('is read as Ansible would, given %s', async (_what, files, user) => {
    expect((await loadProject(files)).hosts.map(({ ssh }) => ssh?.user)).toEqual([user]);
  });

  const RISING = ['group_vars/all', 'group_vars/web', 'host_vars/a'].flatMap((file) => [`envs/prod/${file}`, file]);

  it.each([...RISING.entries()])('gives precedence %i to %s', async (rank) => {
    const files = RISING.slice(0, rank + 1).map((file, index) => [file, `ansible_user: u${index}`]);
    const { hosts } = await loadProject({ 'ansible.cfg': CONFIG, ...Object.fromEntries(files) });
    expect(hosts[0]?.ssh?.user).toBe(`u${rank}`);
  });

  it('supplies the port, the jump host, and files relative to itself', async () => {
    const { hosts } = await loadProject({
      'ansible.cfg':
        '[defaults]\nremote_port=23\nprivate_key_file=id\n[ssh_connection]\nssh_args=-C -F ./ssh.cfg\n  -J gate',
      id: '',
      'ssh.cfg': '',
    });
    expect(hosts[0]?.ssh).toEqual({
      port: 23,
      jump: 'gate',
      identity: expect.stringContaining('/ops/id'),
      config: expect.stringContaining('/ops/ssh.cfg'),
    });
  });

  it.each<[Files, string]>([
    [{ 'group_vars/all': 'ansible_user: "{{ users[0] }}"' }, 'Jinja'],
    [{ 'group_vars/all': 'a: [' }, 'not valid YAML'],
    [{ 'ansible.cfg': '[ssh_connection]\nssh_args = -o ProxyCommand="nc %h %p"' }, 'ProxyCommand'],
    [{ 'group_vars/all': '', 'playbooks/a.yml': PLAYBOOK, 'playbooks/group_vars/all': USER }, 'ops/playbooks'],
  ])('keeps the host, and warns about %j', async (files, why) => {
    expect(await loadProject({ 'ansible.cfg': '', ...files })).toMatchObject({
      hosts: [{ name: 'a' }],
      warnings: [expect.stringContaining(why)],
    });
  });

  it('is read again after a change, and ignored if anyone can write to it', () =>
    withHome(async (folder) => {
      const readUser = () => readInventory(join(folder, 'prod')).hosts[0]?.getVariable('ansible_user');
      writeFiles(folder, { 'prod/hosts': 'a', 'ansible.cfg': CONFIG });
      expect(readUser()).toBe('deploy');
      writeFiles(folder, { 'ansible.cfg': `${CONFIG}er` });
      expect(readUser()).toBe('deployer');
      chmodSync(folder, 0o777);
      expect(readUser()).toBeUndefined();
    }));
});

describe('a login from the environment', () => {
  const loadUser = (expression: string) =>
    loadProject({ 'envs/prod/host_vars/a': JSON.stringify({ ansible_user: `{{ ${expression} }}`, team: 'ops' }) });

  beforeEach(() => {
    Object.assign(process.env, { SHOP_LOGIN: 'ana', SHOP_TOKEN: 'hunter2' });
  });

  it.each([
    ["lookup('env', 'SHOP_LOGIN')", 'ana'],
    ['lookup("ansible.builtin.env","SHOP_LOGIN")|d("x")', 'ana'],
    ["lookup('env', 'SHOP_UNSET') | default(team, true)", 'ops'],
    ["lookup('env', 'SHOP_UNSET', default='x')", 'x'],
    ["lookup('env', 'SHOP_UNSET') or team ~ '-' + lookup('env', 'SHOP_LOGIN')", 'ops-ana'],
    ["other | default(lookup('env', 'SHOP_LOGIN'))", 'ana'],
  ])('evaluates %s', async (expression, user) => {
    expect((await loadUser(expression)).hosts[0]?.ssh?.user).toBe(user);
  });

  it.each([
    ["lookup('env', 'SHOP_UNSET')", 'SHOP_UNSET, which is not set'],
    ["lookup('env', 'SHOP_TOKEN')", 'may hold a secret'],
    ["lookup('pipe', 'whoami')", 'Jinja'],
    ["team if other else 'x'", 'Jinja'],
    ['2200 + 1', 'Jinja'],
  ])('leaves out a host with %s', async (expression, why) => {
    expect(await loadUser(expression)).toMatchObject({ hosts: [], warnings: [expect.stringContaining(why)] });
  });
});
