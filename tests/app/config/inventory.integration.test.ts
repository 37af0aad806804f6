import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from '@jest/globals';
import { execa } from 'execa';
import { ansibleSearch } from '../../../app/config/playbooks.js';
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
