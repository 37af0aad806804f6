import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { ansibleSearch, createAnsibleHost } from '../../../app/config/playbooks.js';
import { runAndCollect } from '../../../src/host/collect.js';
import type { Host } from '../../../src/host/host.js';
import { preparePlay, toDryRunCommand } from '../../../src/playbooks/ansible/prepare-play.js';
import { ensureAnsible } from '../../../src/playbooks/ansible/program.js';
import { readProject } from '../../../src/playbooks/ansible/project.js';
import { loadPlaybook } from '../../../src/playbooks/load.js';
import { buildPlaybookYaml, withFiles } from './folder.js';

const HOSTS = [{ name: 'kv-1', address: '127.0.0.1', transport: 'local', services: [], sudo: false }] as const;

const SITE = `- hosts: all
  gather_facts: false
  roles: [motto]
`;
const MOTTO = '- {name: write the motto, copy: {dest: "{{ file }}", content: "{{ motto }}\\n"}}';

describe('a play run by real Ansible', () => {
  let here: Host;
  beforeAll(async () => {
    here = createAnsibleHost(await ensureAnsible(ansibleSearch(process.env), () => {}), process.env);
  }, 300_000);

  it(
    'changes nothing in a dry run, and then runs as loaded, only on its own host',
    () =>
      withFiles(
        {
          'tidy.yaml': buildPlaybookYaml('- {play: motto/site.yml, describe: write it, undo: {needless: words}}'),
          'motto/site.yml': SITE,
          'motto/roles/motto/tasks/main.yml': MOTTO,
          'motto/ansible.cfg': '[defaults]\nroles_path = /nowhere\ntimeout = 7\n',
        },
        async (folder) => {
          const { projects } = await loadPlaybook(join(folder, 'tidy.yaml'));
          const project = projects.get('motto/site.yml');
          if (!project) throw new Error('the play was not read');
          const cache = join(folder, 'cache');
          mkdirSync(cache);
          const play = join(folder, 'motto/site.yml');
          const ready = await preparePlay({ play, project }, { folder: cache, hosts: HOSTS });
          // Editing the files after the Ansible play has been loaded has no effect on what runs.
          writeFileSync(join(folder, 'motto/roles/motto/tasks/main.yml'), '- {name: other, debug: {}}');

          const file = join(folder, 'motto.txt');
          const motto = `it's "done"; $(id)`;
          const command = ready.command('kv-1', { file, motto });
          const run = (text: string) => runAndCollect(here, { command: text, timeoutMs: 60_000, maxBytes: 100_000 });

          const tried = await run(toDryRunCommand(command));
          expect(tried.output).toContain('changed: [kv-1]');
          expect(tried.output).toContain(`+it's "done"; $(id)`);
          expect(existsSync(file)).toBe(false);

          const { outcome, output } = await run(command);
          expect(outcome.exitCode).toBe(0);
          expect(output).toContain('"changed": true');
          expect(readFileSync(file, 'utf8')).toBe(`${motto}\n`);
        },
      ),
    120_000,
  );

  /** Returns the exit codes of the dry run and the real run on kv-1. */
  const getExitCodes = (files: Readonly<Record<string, string>>) =>
    withFiles(files, async (folder) => {
      if (files.inventory?.startsWith('#!')) chmodSync(join(folder, 'inventory'), 0o755);
      const play = { play: join(folder, 'site.yml'), project: await readProject(folder) };
      const command = (await preparePlay(play, { folder: join(folder, 'cache'), hosts: HOSTS })).command('kv-1', {});
      const run = async (text: string) =>
        (await runAndCollect(here, { command: text, timeoutMs: 60_000, maxBytes: 100_000 })).outcome.exitCode;
      return [await run(toDryRunCommand(command)), await run(command)];
    });
  const playOn = (hosts: string) => `- {hosts: ${hosts}, gather_facts: false, tasks: [debug: {}]}\n`;

  it.each([
    ['its group does not exist', {}],
    ['the host is in another group', { inventory: '[pd_servers]\nkv-1\n[tikv_servers]\nkv-2\n' }],
  ])('fails when %s', async (_, files) => {
    expect(await getExitCodes({ 'site.yml': playOn('tikv_servers'), ...files })).toEqual([1, 1]);
  });

  it('succeeds when one of several plays matches the host', async () => {
    expect(await getExitCodes({ 'site.yml': playOn('pd_servers') + playOn('all') })).toEqual([0, 0]);
  });

  it('finds its host through an inventory script', async () => {
    const inventory = `#!/bin/sh\necho '{"tikv_servers": ["kv-1"], "_meta": {"hostvars": {}}}'\n`;
    expect(await getExitCodes({ 'site.yml': playOn('tikv_servers'), inventory })).toEqual([0, 0]);
  });
});
