import { limitToLevel, listHostGrants } from '../../src/host/access.js';
import { listMachines } from '../../src/host/container/machine.js';
import { resolveContainerNames } from '../../src/host/container/names.js';
import { getContainerShell } from '../../src/host/container/shell.js';
import type { Host, HostControl } from '../../src/host/host.js';
import { createLocalHost } from '../../src/host/local.js';
import type { HostSettings } from '../../src/host/settings.js';
import { createSshHost } from '../../src/host/ssh.js';
import { createSupervisedHost, type HostShell, LOGIN_SHELL } from '../../src/host/supervised.js';
import type { Env } from '../../src/util/env.js';

export interface TransportDeps {
  readonly path: string;
  /** Environment of the user who started Medic. `ssh` needs its HOME and SSH agent. */
  readonly env: Env;
}

/** Creates the transport for a host in medic.yaml. Returns `null` if the host has none. */
export function createHostTransport(host: HostSettings, deps: TransportDeps): Host | null {
  const transport = connect(host, deps);
  return transport && limitToLevel({ ...transport, control: getControl(host) });
}

function connect(host: HostSettings, { path, env }: TransportDeps): Host | null {
  const { name, address, transport, ssh, sudo, container, containers: engine = 'docker' } = host;
  const shell = container ? getContainerShell({ engine, name: container }, sudo) : LOGIN_SHELL;
  const kept = Object.fromEntries(
    ['HOME', 'USER', 'SSH_AUTH_SOCK'].flatMap((key) => (env[key] === undefined ? [] : [[key, env[key]]])),
  );
  switch (transport) {
    case 'none':
      return null;
    case 'local': {
      // Compose may be installed in the user's home, and its files may refer to `~`.
      const home = host.containers && env.HOME ? { HOME: env.HOME } : undefined;
      return superviseLocalHost(createLocalHost({ name, path, env: home }), shell);
    }
    case 'ssh':
      return createSshHost({
        name,
        address,
        ...ssh,
        shell,
        from: createLocalHost({ name: 'here', path, env: kept }),
        sharingEnv: { ...kept, PATH: path },
      });
  }
}

/** Enforces time and resource limits only on Linux, because Medic cannot measure usage on other systems. */
const superviseLocalHost = (from: Host, shell: HostShell): Host =>
  process.platform === 'linux'
    ? createSupervisedHost({ name: from.name, ...shell, from, explain: (output) => output })
    : from;

/**
 * Returns the hosts on which Medic is configured to run commands, keyed by name. For a host that is a container, the
 * machine that runs it is included too. As a side effect, DNS lookups in this process start to resolve the host names
 * of local containers.
 */
export function openHosts(hosts: readonly HostSettings[], env: TransportDeps['env']): ReadonlyMap<string, Host> {
  const path = env.PATH || '/usr/bin:/bin';
  resolveContainerNames(hosts, env);
  const transports = [...listMachines(hosts), ...hosts].flatMap(
    (host) => createHostTransport(host, { path, env }) ?? [],
  );
  return new Map(transports.map((host) => [host.name, host]));
}

const getControl = (host: HostSettings): HostControl => ({
  // Commands in a container already run as root.
  sudo: host.sudo && !host.container,
  readAsRoot: host.readAsRoot,
  manager: host.containers ?? (host.systemd === 'user' ? 'systemd-user' : 'systemd'),
  ...(host.access && { access: host.access, grants: host.grants ?? listHostGrants(host) }),
});

/** Identifies a host across services, which may give it different names. A container is a host of its own. */
export function getMachineAddress({ address, ssh, container }: HostSettings): string {
  if (container) return address.toLowerCase();
  return `${ssh?.address ?? address}${(ssh?.port ?? 22) === 22 ? '' : `:${ssh?.port}`}`.toLowerCase();
}

/** Identifies the machine whose systemd or container engine runs the processes of each host, by the host's name. */
export const mapPhysicalMachines = (hosts: readonly HostSettings[]): ReadonlyMap<string, string> =>
  new Map(
    [...listMachines(hosts), ...hosts].map((host) => {
      const [machine = host] = listMachines([host]);
      return [host.name, machine.transport === 'local' ? 'localhost' : getMachineAddress(machine)];
    }),
  );
