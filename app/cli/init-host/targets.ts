import { existsSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import { dirname, relative, resolve } from 'node:path';
import { parseMedicYaml } from '../../../src/config/services-key.js';
import { readConfigText } from '../../../src/config/yaml-file.js';
import { MedicError } from '../../../src/domain/errors.js';
import { toOneLine } from '../../../src/domain/text/plain-text.js';
import type { HostSettings, KnownHost } from '../../../src/host/settings.js';
import { loadMedicConfig } from '../../config/medic.js';
import { applySharedHosts } from '../../config/select-hosts.js';
import {
  DEFAULT_ENVIRONMENT,
  type EstateSettings,
  loadSharedHosts,
  type SharedHosts,
} from '../../config/shared-hosts.js';
import type { FleetSubject } from '../../config/subject.js';

export interface HostOptions {
  readonly out: string;
  /** Each is `local`, or `[USER@]HOST[:PORT]` to log in over SSH. */
  readonly host?: string | readonly string[];
  /** An Ansible inventory file or folder. */
  readonly inventory?: string;
  /** An SSH configuration file to reach the hosts with, instead of the user's own. */
  readonly sshConfig?: string;
  readonly access?: HostSettings['access'];
}

export interface Targets {
  readonly hosts: readonly KnownHost[];
  /** The hosts that the file will have without a new entry in `hosts`. */
  readonly shared: SharedHosts;
  /** The top-level settings to write. */
  readonly settings: EstateSettings;
  /** The services that the file already has. */
  readonly subjects: readonly FleetSubject[];
  readonly warnings: readonly string[];
}

const TARGET = /^(?:(\w[\w.-]{0,63})@)?(?:(\w[\w.-]{0,252})|\[([\da-f:]{2,45})\])(?::(\d{1,5}))?$/i;

/** A level that can repair is pointless unless approved plans may run. `undefined` leaves the default, `observe`. */
export const getAutonomy = (access: HostOptions['access']): 'ask' | undefined =>
  access === 'restart' || access === 'repair' ? 'ask' : undefined;

export const getLoginKey = ({ transport, address, ssh, container }: HostSettings): string =>
  [container, transport === 'local' ? '' : [ssh?.address ?? address, ssh?.port ?? 22, ssh?.jump]].join().toLowerCase();

/** Lists the hosts to inspect. One that the output file already shares keeps the settings that it has there. */
export async function listTargets(options: HostOptions): Promise<Targets> {
  const path = resolve(options.out);
  const isNew = !existsSync(path);
  const { subjects } = await loadMedicConfig(path);
  const source = parseMedicYaml({ path, text: isNew ? '{}' : (await readConfigText(path)).text });
  const existing = applySharedHosts(source, path);
  const { environment = DEFAULT_ENVIRONMENT } = source.value as EstateSettings;
  // A relative path in medic.yaml would start at that file's directory.
  const config = options.sshConfig === undefined ? undefined : resolve(options.sshConfig);
  if (config && !existsSync(config)) throw new MedicError('MEDIC_USAGE', `--ssh-config: ${config} does not exist`);
  const inventory = options.inventory
    ? {
        ansible: relative(dirname(path), options.inventory) || '.',
        access: options.access ?? 'read',
        autonomy: getAutonomy(options.access),
        ...(!isNew && { environment }),
        ...(config && { ssh: { config } }),
      }
    : undefined;
  const listed = loadSharedHosts(
    { inventory },
    {
      configFile: path,
      getEnvironment: () => environment,
      report(_, message) {
        throw new MedicError('MEDIC_CONFIG_INVALID', message);
      },
    },
  );
  const named = [options.host ?? []].flat().map(
    (host): KnownHost => ({
      services: [],
      sudo: false,
      groups: [],
      environment,
      ...parseTarget(host, config, options.access),
    }),
  );
  const byLogin = new Map(existing.hosts.map((host) => [getLoginKey(host), host]));
  const unique = new Map([...listed.hosts, ...named].map((host) => [getLoginKey(host), host]));
  // An inventory's names and groups could change what existing services select, so its hosts are then copied instead.
  const isReferenced = inventory && existing.hosts.length + existing.unusable.length === 0;
  return {
    hosts: [...unique].map(([key, host]) => byLogin.get(key) ?? host),
    shared: isReferenced ? listed : existing,
    settings: { ...(isNew && { environment }), ...(isReferenced && { inventory }) },
    subjects,
    warnings: listed.warnings,
  };
}

export function parseTarget(
  host: string,
  config: string | undefined,
  access: HostOptions['access'],
): Omit<HostSettings, 'services' | 'sudo'> {
  if (host.toLowerCase() === 'local') return { name: 'this machine', address: '127.0.0.1', transport: 'local', access };
  const [, user, name, bracketed, port] = TARGET.exec(isIPv6(host) ? `[${host}]` : host) ?? [];
  const address = name ?? bracketed;
  if (address === undefined || (port !== undefined && (Number(port) < 1 || Number(port) > 65_535)))
    throw new MedicError(
      'MEDIC_USAGE',
      `--host must be \`local\` or \`[USER@]HOST[:PORT]\`, not \`${toOneLine(host, 80)}\``,
    );
  const ssh = { ...(user && { user }), ...(port && { port: Number(port) }), ...(config && { config }) };
  return {
    name: host,
    address,
    transport: 'ssh',
    access: access ?? 'read',
    ...(Object.keys(ssh).length > 0 && { ssh }),
  };
}
