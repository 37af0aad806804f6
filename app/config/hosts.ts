import type { Host, HostControl } from '../../src/host/host.js';
import { createLocalHost, type LocalHost } from '../../src/host/local.js';
import { createSshHost } from '../../src/host/ssh.js';
import { createSupervisedHost } from '../../src/host/supervised.js';
import type { HostSettings } from '../../src/subject/settings.js';
import type { Env } from '../../src/util/env.js';

export interface TransportDeps {
  readonly path: string;
  /** Environment of the user who started Medic. `ssh` needs its HOME and SSH agent. */
  readonly env: Env;
}

/** Creates the transport for a host in medic.yaml. Returns `null` if the host has none. */
export function createHostTransport(
  { name, address, transport, ssh }: HostSettings,
  { path, env }: TransportDeps,
): Host | null {
  const kept = Object.fromEntries(
    ['HOME', 'USER', 'SSH_AUTH_SOCK'].flatMap((key) => (env[key] === undefined ? [] : [[key, env[key]]])),
  );
  switch (transport) {
    case 'none':
      return null;
    case 'local':
      return superviseLocalHost(createLocalHost({ name, path }));
    case 'ssh':
      return createSshHost({ name, address, ...ssh, from: createLocalHost({ name: 'here', path, env: kept }) });
  }
}

/**
 * Wraps a local host so that the resource usage of its commands is supervised. This is done only on Linux, because the
 * usage cannot be measured on other systems.
 */
const superviseLocalHost = (from: LocalHost): Host =>
  process.platform === 'linux'
    ? createSupervisedHost({ name: from.name, enter: 'bash --noprofile --norc', from, explain: (output) => output })
    : from;

/** Returns the hosts that have a transport, by name. */
export function openHosts(hosts: readonly HostSettings[], env: TransportDeps['env']): ReadonlyMap<string, Host> {
  const path = env.PATH || '/usr/bin:/bin';
  const transports = hosts.map((host) => [host, createHostTransport(host, { path, env })] as const);
  return new Map(
    transports.flatMap(([host, way]) => (way ? [[host.name, { ...way, control: getControl(host) }]] : [])),
  );
}

const getControl = ({ sudo, systemd, containers }: HostSettings): HostControl => ({
  sudo,
  manager: containers ?? (systemd === 'user' ? 'systemd-user' : 'systemd'),
});
