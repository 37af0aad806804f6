import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it, jest } from '@jest/globals';
import { execa } from 'execa';
import { loadMedicConfig } from '../../../app/config/medic.js';
import { ansibleSearch } from '../../../app/config/playbooks.js';
import { openInventoryWatch } from '../../../app/worker/inventory-watch.js';
import { ensureAnsible } from '../../../src/playbooks/ansible/program.js';
import { withHome } from '../../src/evidence/home.js';
import { loadWithFiles, MIXED_INVENTORY, writeFiles } from './inventory-files.js';

let bin: string;
beforeAll(async () => {
  ({ bin } = await ensureAnsible(ansibleSearch(process.env), () => {}));
}, 600_000);

async function loadHosts(path: string) {
  const { hosts } = await loadWithFiles(`inventory: { ansible: ${path} }`);
  return Object.fromEntries(hosts.map((host) => [host.name, { ...host, groups: new Set(host.groups) }]));
}

it('reads the same hosts from plain files as from the output of Ansible', () =>
  withHome(async (folder) => {
    writeFiles(folder, MIXED_INVENTORY);
    const { stdout } = await execa(join(bin, 'ansible-inventory'), ['-i', join(folder, 'prod'), '--list']);
    writeFiles(folder, { 'saved.json': stdout });
    expect(await loadHosts(join(folder, 'prod'))).toEqual(await loadHosts(join(folder, 'saved.json')));
  }));

it('runs a script through Ansible once, and again after it has changed', () =>
  withHome(async (folder) => {
    const script = join(folder, 'cloud');
    writeFiles(folder, {
      cloud: `#!/bin/sh\necho run >> "$0.log"\necho '{"web":["a"],"_meta":{"hostvars":{"a":{"ansible_host":"192.0.2.1"}}}}'`,
    });
    await loadHosts(script);
    expect(await loadHosts(script)).toMatchObject({ a: { address: '192.0.2.1' } });
    expect(readFileSync(`${script}.log`, 'utf8')).toBe('run\n');
    writeFiles(folder, { cloud: '#!/bin/sh\nexit 1' });
    await expect(loadHosts(script)).rejects.toThrow('`ansible-inventory --list` failed');
  }));

/** Follows the inventory `hosts` for a service that runs on its group `web`. */
async function follow(folder: string) {
  const subject = '{ name: shop, type: service, environment: production, unit: shop, hosts: { group: web } }';
  writeFiles(folder, { 'medic.yaml': `version: 1\ninventory: { ansible: hosts }\nsubjects: [${subject}]` });
  const configFile = join(folder, 'medic.yaml');
  const { hosts, subjects, inventoryPath } = await loadMedicConfig(configFile);
  const [settings, changed] = [{ configFile, hosts, subjects }, [] as string[]];
  const watch = await openInventoryWatch({
    settings,
    inventoryPath,
    onChange: async (names) => void changed.push(...names),
  });
  return async () => {
    await watch.read();
    const list = (found: readonly { name: string }[]) => found.map(({ name }) => name).join();
    const problem = (await watch.check.find(null))?.text;
    return { all: list(settings.hosts), shop: list(settings.subjects[0].hosts), changed: changed.splice(0), problem };
  };
}

it('follows hosts that come and go, and keeps them all while the inventory is empty', () =>
  withHome(async (folder) => {
    writeFiles(folder, { hosts: '[web]\na\nb\n' });
    const read = await follow(folder);
    expect(await read()).toEqual({ all: 'a,b', shop: 'a,b', changed: [] });
    writeFiles(folder, { hosts: 'spare\n[web]\nb\nc\n' });
    expect(await read()).toEqual({ all: expect.stringContaining('spare'), shop: 'b,c', changed: ['shop'] });
    writeFiles(folder, { hosts: '' });
    expect(await read()).toMatchObject({ shop: 'b,c', changed: [], problem: expect.stringContaining('no hosts') });
    writeFiles(folder, { hosts: '[web]\nc\n' });
    expect(await read()).toEqual({ all: 'c', shop: 'c', changed: ['shop'] });
  }));

it('runs a dynamic inventory again after five minutes, and keeps the hosts if it fails', () =>
  withHome(async (folder) => {
    writeFiles(folder, { hosts: '#!/bin/sh\ncat "$0.json"', 'hosts.json': '{"web":["a"],"_meta":{"hostvars":{}}}' });
    const read = await follow(folder);
    const [startMs, now] = [Date.now(), jest.spyOn(Date, 'now')];
    try {
      writeFiles(folder, { 'hosts.json': '{"web":["a","b"],"_meta":{"hostvars":{}}}' });
      expect(await read()).toMatchObject({ shop: 'a' });
      now.mockReturnValue(startMs + 301_000);
      expect(await read()).toMatchObject({ shop: 'a,b', changed: ['shop'] });
      writeFiles(folder, { 'hosts.json': 'the cloud is down' });
      now.mockReturnValue(startMs + 602_000);
      expect(await read()).toMatchObject({ shop: 'a,b', problem: expect.stringContaining('ansible-inventory') });
    } finally {
      now.mockRestore();
    }
  }));
