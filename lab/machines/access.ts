import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { MachineFile, MachinePlan } from './machine.js';
import { tagOf } from './network.js';
import { system } from './system.js';

/** The user of the machines by whom people and Medic come; `sudo` asks him for no password. */
export const USER = 'medic';

/** Of `ssh`, for `-F`: it knows the machines of a lab by their names and addresses. */
export const sshConfigOf = (dir: string): string => join(dir, 'ssh', 'config');

/** The same for whoever logs in often, as docs/hosts.md advises: commands share a connection. */
export const sharingConfigOf = (dir: string): string => join(dir, 'ssh', 'sharing');

/**
 * The keys of a lab, made at its first start, and a configuration of ssh in which its machines are known hosts.
 *
 * @returns what each machine needs, to let the user in and to be known
 */
export async function provideAccess(dir: string, machines: readonly MachinePlan[]): Promise<readonly MachineFile[]> {
  const folder = join(dir, 'ssh');
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const [user, host] = [join(folder, 'id_ed25519'), join(folder, 'host_key')];
  for (const key of [user, host])
    if (!existsSync(key)) await system('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', 'medic-lab', '-f', key]);
  const text = (file: string) => readFileSync(file, 'utf8');
  const addresses = machines.map(({ address }) => address);
  writeFileSync(join(folder, 'known_hosts'), `${addresses.join()} ${text(`${host}.pub`)}`);
  writeFileSync(sshConfigOf(dir), configText(folder, machines));
  writeFileSync(sharingConfigOf(dir), configText(folder, machines) + sharingText(dir));
  return [
    { path: `/home/${USER}/.ssh/authorized_keys`, text: text(`${user}.pub`) },
    { path: '/etc/ssh/ssh_host_ed25519_key', text: text(host), mode: 0o600 },
    { path: '/etc/ssh/sshd_config.d/lab.conf', text: 'HostKey /etc/ssh/ssh_host_ed25519_key\nUseDNS no\n' },
  ];
}

const configText = (folder: string, machines: readonly MachinePlan[]): string =>
  [
    ...machines.map(({ name, address }) => `Host ${name}\n  HostName ${address}\n`),
    'Host *',
    `  User ${USER}`,
    `  IdentityFile "${join(folder, 'id_ed25519')}"`,
    '  IdentitiesOnly yes',
    `  UserKnownHostsFile "${join(folder, 'known_hosts')}"`,
    '  StrictHostKeyChecking yes',
    // The usual one takes most of the processor time of a login, and these never leave this machine.
    '  KexAlgorithms curve25519-sha256',
    '',
  ].join('\n');

/** The folder of a lab may have a longer name than a socket can. */
const sharingText = (dir: string): string =>
  `  ControlMaster auto\n  ControlPath /run/medic-${tagOf(dir)}-%h\n  ControlPersist 20\n`;
