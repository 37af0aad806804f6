import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { buildStepCommand } from '../../../activities/host-access.js';
import { compareLevel } from '../../../app/cli/doctor/access.js';
import { checkPermission } from '../../../src/changes/permission.js';
import { describeStep } from '../../../src/domain/changes/describe-step.js';
import { limitToLevel, listHostGrants } from '../../../src/host/access.js';
import { runAndCollect } from '../../../src/host/collect.js';
import { createLocalHost } from '../../../src/host/local.js';
import { runRead } from '../../../src/host/read.js';
import type { AccessLevel } from '../../../src/host/settings.js';
import { askSudo } from '../../../src/host/sudo-rules.js';
import { createChangeRunner, createHostContext } from '../../support/change-runner.js';

const top = mkdtempSync(join(tmpdir(), 'medic-permission-'));
afterAll(() => rmSync(top, { recursive: true, force: true }));
const LIMITS = { timeoutMs: 20_000, maxBytes: 4_096 };

/** A host whose mock sudo allows the commands that match the shell pattern `allowed`. */
function openHost(access: AccessLevel | undefined, allowed: string, refusal = '') {
  const home = mkdtempSync(join(top, 'host-'));
  const programs = {
    id: 'echo 1000',
    systemctl: 'case $* in *ActiveState*) echo =active ;; *Id*) echo =db.service ;; *) echo =0 ;; esac',
    sudo: `[ "$1" != --version ] || exit 0
shift; [ "$1" != -l ] || { list=1; shift; }
case $* in '' | ${allowed}) ;; *) printf '${refusal}' >&2; exit 1 ;; esac
[ -n "$list" ] || { echo "$1" >> ${home}/ran; exec "$@"; }`,
  };
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(home, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  writeFileSync(join(home, 'ran'), '');
  const control = { sudo: true, manager: 'systemd', access, grants: listHostGrants({ services: ['db'], access }) };
  const raw = { ...createLocalHost({ name: 'a', path: `${home}:/usr/bin:/bin` }), control };
  const host = limitToLevel(raw);
  const context = createHostContext(host);
  const judge = (draft) =>
    createChangeRunner(context, { home }).judgeDrafts([{ ...draft, describe: 'x', target: 'db-1' }]);
  return { raw, host, hosts: context.hosts, judge, home, ran: () => readFileSync(join(home, 'ran'), 'utf8') };
}

const call = (command: string) => ({ kind: 'call', call: { kind: 'shell', host: 'a', command } });
const unit = (operation: string, name?: string) => ({
  kind: 'change',
  change: { kind: 'control-unit', operation, unit: name },
});
const CHMOD = { kind: 'change', change: { kind: 'set-mode', path: '/etc/db.conf', mode: '0644' } };

describe('before anyone is asked', () => {
  it.each([
    ['read', '*', unit('restart'), 'systemctl restart db.service'],
    ['read', '*', call('dbctl purge'), 'dbctl purge'],
    ['restart', '*', unit('restart', 'other'), 'systemctl restart other'],
    ['restart', '*', CHMOD, 'chmod 0644 /etc/db.conf'],
    ['restart', '*', call('env /usr/bin/sudo dbctl purge'), 'env /usr/bin/sudo dbctl purge'],
    ['restart', '*stop*', unit('stop'), 'systemctl stop db.service'],
    ['repair', 'none', call('dbctl purge'), 'dbctl purge'],
    [undefined, 'bash*', call('sudo -n dbctl purge'), 'sudo -n dbctl purge'],
    [undefined, 'none', unit('restart'), 'systemctl restart db.service'],
    [undefined, 'none', CHMOD, 'chmod 0644 /etc/db.conf'],
  ])('at %s, with a rule for %s, turns %j into advice', async (access, allowed, draft, command) => {
    const { judge, ran } = openHost(access, allowed);
    const { ruling, manualSteps } = await judge(draft);
    expect(ruling).toMatchObject({ kind: 'forbidden', reason: expect.stringContaining('medic access --host a') });
    expect([manualSteps[0].commands.at(-1), ran()]).toEqual([command, '']);
  });

  it.each([
    ['restart', 'systemctl*', unit('restart'), ''],
    [undefined, 'bash*', unit('restart'), ''],
    [undefined, '*stop*', unit('stop'), ''],
    [undefined, 'bash*', call("sudo -n bash -c 'sudo -u db dbctl purge'"), ''],
    [undefined, 'none', call('sudo -n dbctl purge'), 'sudo: the directory server is down'],
  ])('at %s, with a rule for %s, lets %j through', async (access, allowed, draft, refusal) => {
    const { ruling, proposal } = await openHost(access, allowed, refusal).judge(draft);
    expect([ruling.kind, proposal.steps[0].runsAs]).toEqual(['needs-approval', undefined]);
  });

  it.each(['timeout 5 sudo -n cat /etc/db.conf', "sh -c 'sudo -n cat /etc/db.conf'"])(
    'keeps the query step `%s` within the level',
    async (command) => {
      const step = { ...call(command), action: null, isCheck: true, inverse: { kind: 'none' } };
      expect(await checkPermission(step, openHost('restart', '*').hosts)).toHaveProperty('refusal');
    },
  );

  it('refuses an Ansible play for a host below `repair`', async () => {
    const play = {
      kind: 'shell',
      host: 'medic',
      command: 'cd /x && ansible-playbook --inventory hosts --limit a p.yml',
    };
    const step = { action: 'play', call: play, inverse: { kind: 'none' } };
    expect(await checkPermission(step, openHost('restart', '*').hosts)).toHaveProperty('refusal');
  });
});

it('runs a free-form command as root at `repair` and says so, but not once the level is lowered', async () => {
  const { judge, host, hosts, home, ran } = openHost('repair', '*');
  const [step] = (await judge(call(`echo "it's" > ${home}/out`))).proposal.steps;
  expect(describeStep(step)).toMatch(/^root@a/);
  await runAndCollect(host, { ...LIMITS, command: buildStepCommand(step, step.call.command, host, hosts).value });
  expect([ran(), readFileSync(join(home, 'out'), 'utf8')]).toEqual(['bash\n', "it's\n"]);
  const lowered = openHost(undefined, '*');
  expect(buildStepCommand(step, step.call.command, lowered.host, lowered.hosts).ok).toBe(false);
});

it.each([runAndCollect, runRead])('keeps %p within `read`, although sudo allows everything', async (run) => {
  const { host, ran } = openHost('read', '*');
  await run(host, { ...LIMITS, command: 'sudo -n cat /etc/hostname; sudo -n ls -A /etc -l; sudo -n ls -A /etc' });
  expect(ran()).toBe('ls\n');
});

it.each([
  ['repair', '*', 'ok'],
  ['repair', 'systemctl*', 'fix'],
  ['restart', '[!b]*', 'ok'],
  ['restart', 'ls*', 'fix'],
  ['read', '*', 'absent'],
])('has doctor report %s with a rule for %s as %s', async (access, allowed, state) => {
  const { raw } = openHost(access, allowed);
  expect((await compareLevel('a', raw.control, raw)).state).toBe(state);
});

it('has doctor report a missing level if sudo-rs asks for a password', async () => {
  const { raw } = openHost('repair', 'nothing', 'sudo: interactive authentication is required');
  expect((await compareLevel('a', raw.control, raw)).state).toBe('fix');
});

it('does not take the silence of sudo-rs about a missing program for a refusal', async () => {
  const { raw, home } = openHost('read', 'nothing');
  writeFileSync(join(home, 'sudo'), '#!/bin/sh\n[ "$1" = --version ] && echo sudo-rs 0.2.13\n');
  expect((await askSudo(raw, [['ls'], ['not-installed']])).answers).toEqual(['denied', 'unknown']);
});
