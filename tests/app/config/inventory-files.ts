import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { loadMedicConfig } from '../../../app/config/medic.js';
import { withHome } from '../../src/evidence/home.js';

export type Files = Readonly<Record<string, string | Buffer>>;

export function writeFiles(folder: string, files: Files): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text, { mode: text.includes('#!') ? 0o755 : 0o644 });
  }
}

export const loadWithFiles = (settings: string, files: Files = {}) =>
  withHome((folder) => {
    writeFiles(folder, { ...files, 'medic.yaml': `version: 1\n${settings}\n` });
    return loadMedicConfig(join(folder, 'medic.yaml'));
  });

export const MIXED_INVENTORY: Files = {
  'prod/hosts': `; The shop
bastion:2200
[web] # front
web[01:03:2].example.com ansible_user="deploy" # not web02
[db]
db-[a:b] ansible_ssh_common_args='-o ProxyCommand="ssh -qW %h:%p -p 2200 -i /keys/jump ops@bastion"'
[2001:db8::1]:2201
[shop:children]
web
db
[shop:vars]
ansible_user = 'shop'
ansible_port=2202 # not 22
[db:vars]
ansible_user=dba
`,
  'prod/more.yml': `all:
  children:
    cache:
      vars: &login { ansible_user: cache, ansible_group_priority: 5 }
      hosts:
        Cache_1: { ansible_host: "{{ net }}.7" }
        192.0.2.8: { <<: *login, ansible_ssh_common_args: "-J a,b:23" }
    zone: { hosts: { Cache_1: }, vars: { ansible_user: zone } }
`,
  'prod/README.md': 'Not an inventory.',
  'prod/group_vars/all/main.yml': 'net: 192.0.2\nansible_ssh_private_key_file: /keys/all\n',
  'prod/group_vars/web.yml':
    'ansible_port: 2203\nansible_user: loses\nkey: !vault |\n  $ANSIBLE_VAULT;1.1;AES256\n  00\n',
  'prod/host_vars/db-b': 'ansible_host: 192.0.2.22\nansible_password: hunter2\n',
};
