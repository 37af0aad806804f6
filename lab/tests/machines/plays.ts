import { execFileSync, spawn } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, beforeEach, expect, it } from '@jest/globals';
import { ansibleSearch, createAnsibleHost } from '../../../app/config/playbooks.js';
import { runAndCollect } from '../../../src/host/collect.js';
import type { Host } from '../../../src/host/host.js';
import { createJournal } from '../../../src/host/journal.js';
import { preparePlay, toDryRunCommand } from '../../../src/playbooks/ansible/prepare-play.js';
import { type Ansible, ensureAnsible } from '../../../src/playbooks/ansible/program.js';
import { readProject } from '../../../src/playbooks/ansible/project.js';
import { compiledFile } from '../../../src/util/package-root.js';
import { until } from '../../../tests/support/until.js';
import { getSshConfigPath } from '../../machines/access.js';
import { START_TIMEOUT_MS } from './describe-machines.js';

/**
 * An Ansible play that needs root. It succeeds only if the `sudo` setting in medic.yaml or in an inventory takes
 * effect.
 */
const PLAY = `- hosts: all
  gather_facts: false
  tasks:
    - {name: begin, shell: echo began >> /root/ran}
    - {name: settings, copy: {dest: /etc/motto, content: "{{ motto }}\\n"}}
    - {name: take a while, command: sleep 2}
    - {name: end, shell: echo ended >> /root/ran}
`;

/** Ansible settings that reduce the number of SSH round trips. */
const CONFIGURATION = '[defaults]\ninterpreter_python = /usr/bin/python3\n[ssh_connection]\npipelining = true\n';

const WORKER = `
const [journal, playbooks, given] = process.argv.slice(1);
const { createJournal } = await import(journal);
const { createAnsibleHost } = await import(playbooks);
const { ansible, dir, once } = JSON.parse(given);
await createJournal({ host: createAnsibleHost(ansible, process.env), dir }).runOnce(once);
`;

/** @param dir - The folder of a running lab that has the host `kv`. */
export function definePlayTests(dir: string, address: string): void {
  const journal = () => createJournal({ host: here, dir: join(dir, 'journal') });
  let ansible: Ansible;
  let here: Host;

  /** Returns the command that runs the play, in a directory that also contains `files`. */
  async function buildPlayCommand(
    name: string,
    files: Readonly<Record<string, string>>,
    motto: string,
  ): Promise<string> {
    const folder = join(dir, name);
    for (const [file, text] of Object.entries({ 'site.yaml': PLAY, 'ansible.cfg': CONFIGURATION, ...files })) {
      mkdirSync(dirname(join(folder, file)), { recursive: true });
      writeFileSync(join(folder, file), text);
    }
    const kv = { name: 'kv', address: 'kv', transport: 'ssh', services: [], sudo: true } as const;
    const hosts = [{ ...kv, ssh: { config: getSshConfigPath(dir) } }];
    const given = { play: join(folder, 'site.yaml'), project: await readProject(folder) };
    return (await preparePlay(given, { folder: join(dir, 'copies'), hosts })).command('kv', { motto });
  }
  const run = (command: string) => runAndCollect(here, { command, timeoutMs: 150_000, maxBytes: 100_000 });
  const onHost = (command: string) =>
    execFileSync('ssh', ['-F', getSshConfigPath(dir), 'kv', `sudo -n ${command}`], { encoding: 'utf8' });

  beforeAll(async () => {
    ansible = await ensureAnsible(ansibleSearch(process.env), () => {});
    here = createAnsibleHost(ansible, process.env);
  }, START_TIMEOUT_MS);
  beforeEach(() => void onHost('rm -f /root/ran /etc/motto'));

  it('changes nothing in a dry run, and then runs against the hosts in medic.yaml', async () => {
    const command = await buildPlayCommand('ours', {}, 'as in medic.yaml');
    expect((await run(toDryRunCommand(command))).output).toContain('+as in medic.yaml');
    expect(onHost('find /root/ran /etc/motto 2>/dev/null || true')).toBe('');
    expect((await run(command)).outcome).toMatchObject({ exitCode: 0 });
    expect(onHost('cat /etc/motto /root/ran')).toBe('as in medic.yaml\nbegan\nended\n');
  }, 300_000);

  it('uses the connection settings of an inventory in its directory', async () => {
    const inventory = `kv ansible_host=${address} ansible_become=true ansible_ssh_common_args="-F ${getSshConfigPath(dir)}"\n`;
    const command = await buildPlayCommand('theirs', { 'inventory.ini': inventory }, 'as in theirs');
    expect(command).toContain('--inventory inventory.ini');
    expect((await run(command)).outcome).toMatchObject({ exitCode: 0 });
    expect(onHost('cat /etc/motto')).toBe('as in theirs\n');
  }, 180_000);

  it('continues when its worker dies, is tracked to completion, and never runs twice', async () => {
    const command = await buildPlayCommand('lost', {}, 'once');
    const key = { run: 'r1', proposal: 'p1', step: 1, try: 1 };
    const once = { key, command, limits: { timeoutMs: 150_000 } };
    const given = JSON.stringify({ ansible, dir: join(dir, 'journal'), once });
    const modules = ['src/host/journal.ts', 'app/config/playbooks.ts'].map(compiledFile);
    const worker = spawn(process.execPath, ['--input-type=module', '-e', WORKER, '--', ...modules, given], {
      env: { ...process.env, NODE_OPTIONS: '' },
      stdio: ['ignore', 'ignore', 'inherit'],
    });
    const ran = () => onHost('cat /root/ran 2>/dev/null || true');
    await until('the play to begin', async () => ran() === 'began\n' || undefined, { deadlineMs: 120_000 });
    worker.kill('SIGKILL');
    expect(await journal().runOnce(once)).toMatchObject({
      kind: 'already',
      entry: { state: 'started', running: true },
    });
    const entry = await until(
      'the play to end',
      async () => {
        const now = await journal().read(key);
        return now.state === 'finished' ? now : undefined;
      },
      { deadlineMs: 120_000 },
    );
    expect(entry.outcome).toMatchObject({ exitCode: 0 });
    expect(ran()).toBe('began\nended\n');
  }, 300_000);
}
