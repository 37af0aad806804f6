import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { buildAccessScript, type HostSetup } from '../../../app/cli/access-script.js';
import { runCli } from './command-runner.js';

const top = mkdtempSync(join(tmpdir(), 'medic-access-'));
afterAll(() => rmSync(top, { recursive: true, force: true }));

/** A folder that takes the place of each system path in the script, with mocks of the administrator's tools. */
function createHost(mocks: Record<string, string> = {}) {
  const root = mkdtempSync(join(top, 'host-'));
  for (const folder of ['sbin', 'sudoers.d', 'kernel']) mkdirSync(join(root, folder));
  const programs = {
    id: `case $* in -u) echo 0 ;; -g*) echo ${userInfo().gid} ;; *ghost) exit 1 ;; *) echo 1001 ;; esac`,
    usermod: `touch ${root}/groups`,
    hostname: 'echo $ADDRESS',
    sudo: 'false',
    getent: ':',
    visudo: ':',
    apparmor_parser: ':',
    tool: 'echo ran "$@"',
    ...mocks,
  };
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(root, 'sbin', name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  const run = (script: string, { hostname = 'a', address = '', name = '' } = {}) => {
    const moved = script.replace(/\/(?:usr\/local|etc|proc\/sys)\/(sbin|sudoers\.d|apparmor\.d|kernel)/g, `${root}/$1`);
    const env = { PATH: process.env.PATH, HOSTNAME: hostname, ADDRESS: address };
    return spawnSync('bash', ['--norc', '-s', name], { input: moved, env, encoding: 'utf8' });
  };
  const read = (path: string) => readFileSync(join(root, path), 'utf8');
  const has = (path: string) => existsSync(join(root, path));
  const isUnchanged = () => !has('groups') && readdirSync(join(root, 'sudoers.d')).length === 0;
  return { root, run, read, has, isUnchanged, rules: () => read('sudoers.d/medic-access-ops') };
}

const SETUP: HostSetup = { names: ['a'], addresses: [], user: 'ops', level: 'read', grants: [], scripts: [] };
const build = (...setups: Partial<HostSetup>[]) => buildAccessScript(setups.map((one) => ({ ...SETUP, ...one })));

describe('choosing the host', () => {
  const hosts = [
    { name: 'live-web', address: '192.0.2.1', access: 'read' },
    { name: 'web', address: '192.0.2.2', access: 'repair' },
    { name: 'mq', address: 'mq.trial.test', access: 'repair' },
    { name: 'vault', address: '192.0.2.4' },
  ];
  const config = join(top, 'medic.yaml');
  writeFileSync(config, JSON.stringify({ version: 1, hosts }));
  const print = async (...flags: string[]) =>
    (await runCli('access', '--config', config, '--user', 'ops', ...flags)).out.join('\n');

  it.each([
    [{ hostname: 'other', address: '192.0.2.1' }, 'read'],
    [{ hostname: 'LIVE-WEB.live.test' }, 'read'],
    [{ hostname: 'web', address: '192.0.2.2' }, 'repair'],
    [{ hostname: 'mq.trial.test' }, 'repair'],
    [{ hostname: 'web', address: '192.0.2.1', name: 'live-web' }, 'read'],
    [{ name: 'web' }, 'repair'],
  ])('grants %j only the level %s', async (identity, level) => {
    const host = createHost();
    expect(host.run(await print(), identity).stdout.match(/the level \w+/g)).toEqual([`the level ${level}`]);
    expect(host.rules().includes('NOPASSWD: ALL')).toBe(level === 'repair');
  });

  it.each([
    [{ hostname: 'web.live.test', address: '192.0.2.1' }, []],
    [{ address: '192.0.2.1 192.0.2.2' }, []],
    [{ hostname: 'web', address: '192.0.2.20' }, []],
    [{ hostname: 'mq.live.test' }, []],
    [{ hostname: 'web', address: '192.0.2.4' }, []],
    [{ hostname: 'other' }, []],
    [{ name: 'live-web web' }, []],
    [{ address: '192.0.2.1' }, ['--host', 'web']],
    [{ name: 'live-web' }, ['--host', 'web']],
  ])('changes nothing on %j with the flags %j', async (identity, flags) => {
    const host = createHost();
    const result = host.run(await print(...flags), identity);
    expect(result).toMatchObject({ status: 1, stderr: expect.stringContaining('bash -s NAME') });
    expect(host.isUnchanged()).toBe(true);
  });
});

it('gives each login on a host its own level', () => {
  const { stdout } = createHost().run(build({}, { user: 'dba', level: 'restart' }));
  expect(stdout).toMatch(/ops has the level read.*dba has the level restart/s);
});

it.each([
  ['a second login is missing', {}, build({}, { user: 'ghost' })],
  ['visudo rejects the rules', { visudo: 'false' }, build({})],
])('changes nothing if %s', (_, mocks, script) => {
  const host = createHost(mocks);
  expect(host.run(script).status).toBe(1);
  expect(host.isUnchanged()).toBe(true);
});

it("grants a program that a pack's set-up creates, and changes nothing the second time", () => {
  const host = createHost({ getent: 'false' });
  const script = build({ grants: ['/usr/local/sbin/stats'], scripts: ['cp /usr/local/sbin/{tool,stats}'] });
  host.run(script);
  expect(host.rules()).toContain('/sbin/stats ""');
  expect(host.run(script).stdout).toBe('ops has the level read\n');
});

it("lowers the level, and reports the failure, if a pack's set-up fails", () => {
  const host = createHost();
  host.run(build({ level: 'repair' }));
  expect(host.run(build({ scripts: ['false\ntrue'] })).status).toBe(1);
  expect(host.rules()).not.toContain('NOPASSWD: ALL');
});

it('allows operands but no options with sudo-rs', () => {
  const sudo = 'case $1$2 in --version) echo sudo-rs 0.2.13 ;; -n*/medic-sudo-1001) shift; "$@" ;; *) false ;; esac';
  const host = createHost({ sudo });
  host.run(build({ grants: ['tool -c /conf show *', 'tool sh -c kill -CONT 1'] }));
  expect(host.rules()).not.toMatch(/Defaults|[*!]/);
  const allowed = ['tool -c /conf show a b', "tool sh -c 'kill -CONT 1'"];
  const refused = ['tool -c /conf show -x', 'tool -c /conf show a -x', "tool '-c /conf' show a", 'tool sh', 'id', ''];
  for (const prefix of ['/usr/local/sbin/medic-sudo-1001', '/usr/local/sbin/medic-sudo-1001.d/sudo -n'])
    expect([...allowed, ...refused].filter((command) => host.run(`${prefix} ${command}`).stdout)).toEqual(allowed);
  host.run(build({ level: 'repair' }));
  expect(host.has('sbin/medic-sudo-1001')).toBe(false);
});

it('exempts a copy of unshare only where AppArmor restricts user namespaces and the level needs them', () => {
  const host = createHost();
  host.run(build({}));
  expect(host.has('sbin/medic-unshare-1001')).toBe(false);
  writeFileSync(join(host.root, 'kernel/apparmor_restrict_unprivileged_userns'), '1\n');
  host.run(build({}));
  expect(host.read('apparmor.d/medic-unshare-1001')).toMatch(/sbin\/medic-unshare-1001 .*userns,/s);
  expect(host.run('stat -c %a /usr/local/sbin/medic-unshare-1001').stdout).toBe('750\n');
  host.run(build({ level: 'repair' }));
  expect(['sbin', 'apparmor.d'].filter((folder) => host.has(`${folder}/medic-unshare-1001`))).toEqual([]);
});
