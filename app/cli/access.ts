import { spawnSync } from 'node:child_process';
import { userInfo } from 'node:os';
import { MedicError } from '../../src/domain/errors.js';
import { listHostGrants } from '../../src/host/access.js';
import { ACCESS_LEVELS, type AccessLevel, type HostSettings } from '../../src/host/settings.js';
import { groupBy } from '../../src/util/group-by.js';
import { listGrantedHosts } from '../config/grants.js';
import { mapPhysicalMachines } from '../config/hosts.js';
import { DEFAULT_CONFIG_FILE, loadMedicConfig, type MedicConfig } from '../config/medic.js';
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
  const config = await loadMedicConfig(resolveConfigFile(options.config ?? DEFAULT_CONFIG_FILE));
  const setups = listHostSetups(config, level, options);
  const text = options.ansible
    ? buildAccessPlay(setups)
    : buildAccessScript(setups, listOtherAddresses(config, setups));
  for (const line of text.split('\n')) screen.out(line);
  if (level && config.hosts.some(({ name, access }) => access !== level && (options.host ?? name) === name))
    screen.err(`Also set \`access: ${level}\` on the hosts in medic.yaml, or Medic will not use this level.`);
  return EXIT.ok;
}

/** Lists the hosts that have no `access`, or that `--host` leaves out. */
function listOtherAddresses({ hosts }: MedicConfig, setups: readonly HostSetup[]): readonly string[] {
  const covered = new Set(setups.flatMap(({ names, addresses }) => [...names, ...addresses]));
  const reached = hosts.filter(({ transport }) => transport === 'ssh');
  return [...new Set(reached.map(getLoginAddress))].filter((address) => !covered.has(address));
}

const getLoginAddress = ({ ssh, address }: HostSettings): string => ssh?.address ?? address;

/** Merges the needs of the services that share a login. `level` replaces each host's own. */
export function listHostSetups(
  { subjects, hosts }: Pick<MedicConfig, 'subjects' | 'hosts'>,
  level: AccessLevel | undefined,
  options: AccessOptions,
): readonly HostSetup[] {
  const atLevel = (host: HostSettings): HostSettings => ({ ...host, access: level ?? host.access });
  const uses: HostUse[] = [
    ...hosts.map((host) => ({ host: atLevel(host), alias: host.alias, scripts: [] })),
    ...subjects.flatMap((subject) => {
      const scripts = resolvePack(subject)?.access.scripts ?? [];
      const granted = listGrantedHosts({ ...subject, hosts: subject.hosts.map(atLevel) });
      return granted.map((host) => ({ host, scripts: host.container ? [] : scripts }));
    }),
  ].filter(({ host }) => host.transport !== 'none' && host.access);
  const machines = [...groupBy(uses, ({ host }) => identifyMachine(host)).values()].filter(
    (same) => options.host === undefined || listNames(same).includes(options.host),
  );
  const namesakes = groupBy(machines.flatMap(listNames), (name) => name);
  const setups = machines.flatMap((same) => {
    // By a name that another machine has too, a host could get that machine's level.
    const names = listNames(same).filter((name) => namesakes.get(name)?.length === 1);
    if (names.length === 0)
      throw new MedicError(
        'MEDIC_USAGE',
        `several machines are named ${listNames(same)[0]}`,
        'Give each its own `name`.',
      );
    const logins = [...groupBy(same, ({ host }) => `${host.ssh?.user} ${host.ssh?.config}`).values()];
    const byUser = groupBy(logins, ([first]) => options.user ?? (first ? findLoginUser(first.host) : ''));
    const addresses = collect(same, ({ host }) => [getLoginAddress(host), host.address]);
    return [...byUser].map(([user, own]) => mergeUses(own.flat(), { names, addresses, user }));
  });
  if (setups.length > 0) return setups;
  throw new MedicError(
    'MEDIC_USAGE',
    `medic.yaml has no host${options.host ? ` named ${options.host}` : ''} with a transport${level ? '' : ' and `access`'}`,
    level ? 'See docs/hosts.md.' : 'Name a level, as in `medic access read`.',
  );
}

interface HostUse {
  readonly host: HostSettings;
  readonly alias?: string;
  readonly scripts: readonly string[];
}

/** Networks behind different jump hosts often reuse addresses. */
const identifyMachine = (host: HostSettings): string =>
  `${host.ssh?.jump} ${mapPhysicalMachines([host]).get(host.name)}`;

const collect = (uses: readonly HostUse[], pick: (use: HostUse) => readonly string[]) => [
  ...new Set(uses.flatMap(pick)),
];

const listNames = (uses: readonly HostUse[]): string[] =>
  collect(uses, ({ host, alias }) => [alias ?? host.name, host.name, getLoginAddress(host)]);

function mergeUses(
  uses: readonly HostUse[],
  { names, addresses, user }: Pick<HostSetup, 'names' | 'addresses' | 'user'>,
): HostSetup {
  if (!/^\w[\w.@-]*$/.test(user) || user === 'ALL')
    throw new MedicError('MEDIC_USAGE', `\`${user}\` cannot be the login on ${names[0]}`, 'Name it with --user.');
  // User units are controlled without sudo, whatever the level.
  const needs = (one: AccessLevel) => uses.some(({ host }) => host.access === one && host.systemd !== 'user');
  const grants = collect(uses, ({ host }) => host.grants ?? listHostGrants(host));
  const scripts = collect(uses, (use) => use.scripts).map((script) => script.replaceAll('{{user}}', user));
  return { names, addresses, user, level: ACCESS_LEVELS.findLast(needs) ?? 'read', grants, scripts };
}

/** `ssh -G` prints the settings that it would use, without connecting. */
function findLoginUser({ transport, address, ssh = {} }: HostSettings): string {
  if (transport === 'local') return userInfo().username;
  if (ssh.user) return ssh.user;
  const args = ['-G', ...(ssh.config ? ['-F', ssh.config] : []), ssh.address ?? address];
  return /^user (.*)$/m.exec(spawnSync('ssh', args, { encoding: 'utf8' }).stdout ?? '')?.[1] ?? '';
}
