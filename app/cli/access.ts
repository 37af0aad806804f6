import { spawnSync } from 'node:child_process';
import { userInfo } from 'node:os';
import { MedicError } from '../../src/domain/errors.js';
import { listHostGrants } from '../../src/host/access.js';
import { ACCESS_LEVELS, type AccessLevel, type HostSettings } from '../../src/host/settings.js';
import { groupBy } from '../../src/util/group-by.js';
import { listGrantedHosts } from '../config/grants.js';
import { mapPhysicalMachines } from '../config/hosts.js';
import { loadMedicConfig, type MedicConfig } from '../config/medic.js';
import { resolvePack } from '../config/packs.js';
import { buildAccessPlay, buildAccessScript, type HostSetup } from './access-script.js';
import { resolveConfigFile } from './config-file.js';
import { EXIT } from './exit-codes.js';
import type { Screen } from './screen.js';

interface AccessOptions {
  readonly config?: string;
  readonly host?: string;
  readonly user?: string;
  readonly ansible?: boolean;
}

/** Implements `medic access`. It connects to no host. */
export async function printAccess(level: AccessLevel | undefined, options: AccessOptions, screen: Screen) {
  const config = await loadMedicConfig(resolveConfigFile(options.config));
  const setups = listHostSetups(config, level, options);
  for (const line of (options.ansible ? buildAccessPlay : buildAccessScript)(setups).split('\n')) screen.out(line);
  if (level && config.hosts.some(({ name, access }) => access !== level && (options.host ?? name) === name))
    screen.err(`Also set \`access: ${level}\` on the hosts in medic.yaml, or Medic will not use this level.`);
  return EXIT.ok;
}

/** Merges the needs of the services that share a login. `level` replaces each host's own. */
export function listHostSetups(
  { subjects, hosts }: Pick<MedicConfig, 'subjects' | 'hosts'>,
  level: AccessLevel | undefined,
  options: AccessOptions,
): readonly HostSetup[] {
  const atLevel = (host: HostSettings): HostSettings => ({ ...host, access: level ?? host.access });
  const uses = [
    ...hosts.map((host) => ({ host: atLevel(host), alias: host.alias, scripts: [] })),
    ...subjects.flatMap((subject) => {
      const scripts = resolvePack(subject)?.access.scripts ?? [];
      const granted = listGrantedHosts({ ...subject, hosts: subject.hosts.map(atLevel) });
      return granted.map((host) => ({ host, alias: undefined, scripts: host.container ? [] : scripts }));
    }),
  ].filter(({ host }) => host.transport !== 'none' && host.access);
  const logins = groupBy(uses, ({ host }) => `${host.ssh?.user} ${mapPhysicalMachines([host]).get(host.name)}`);
  const setups = [...logins.values()].flatMap((same): HostSetup[] => {
    const collect = (pick: (use: (typeof uses)[number]) => readonly string[]) => [...new Set(same.flatMap(pick))];
    const names = collect(({ host, alias }) => [alias ?? host.name, host.name, host.ssh?.address ?? host.address]);
    if (!same[0] || (options.host !== undefined && !names.includes(options.host))) return [];
    const user = options.user ?? findLoginUser(same[0].host);
    if (!/^\w[\w.@-]*$/.test(user) || user === 'ALL')
      throw new MedicError('MEDIC_USAGE', `\`${user}\` cannot be the login on ${names[0]}`, 'Name it with --user.');
    // User units are controlled without sudo, whatever the level.
    const needs = (one: AccessLevel) => same.some(({ host }) => host.access === one && host.systemd !== 'user');
    const grants = collect(({ host }) => host.grants ?? listHostGrants(host));
    const scripts = collect((use) => use.scripts).map((script) => script.replaceAll('{{user}}', user));
    return [{ names, user, level: ACCESS_LEVELS.findLast(needs) ?? 'read', grants, scripts }];
  });
  if (setups.length > 0) return setups;
  throw new MedicError(
    'MEDIC_USAGE',
    `medic.yaml has no host${options.host ? ` named ${options.host}` : ''} with a transport${level ? '' : ' and `access`'}`,
    level ? 'See docs/hosts.md.' : 'Name a level, as in `medic access read`.',
  );
}

/** `ssh -G` prints the settings that it would use, without connecting. */
function findLoginUser({ transport, address, ssh = {} }: HostSettings): string {
  if (transport === 'local') return userInfo().username;
  if (ssh.user) return ssh.user;
  const args = ['-G', ...(ssh.config ? ['-F', ssh.config] : []), ssh.address ?? address];
  return /^user (.*)$/m.exec(spawnSync('ssh', args, { encoding: 'utf8' }).stdout ?? '')?.[1] ?? '';
}
