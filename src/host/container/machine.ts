import type { HostSettings } from '../../subject/settings.js';

/**
 * Returns the host name of the machine that runs a container, such as `docker@localhost`. The result cannot clash with
 * a host name in medic.yaml, because those names cannot contain `@`.
 */
export function getMachineName({ containers = 'docker', transport, ssh = {} }: HostSettings): string {
  if (transport === 'local') return `${containers}@localhost`;
  return `${containers}@${ssh.address}${ssh.port === undefined ? '' : `:${ssh.port}`}`;
}

/**
 * Lists the distinct machines on which the configured containers run. Docker or Podman commands run on these machines.
 */
export function listMachines(hosts: readonly HostSettings[]): readonly HostSettings[] {
  const machines = hosts.flatMap(({ container, ...host }) =>
    container === undefined ? [] : [{ ...host, name: getMachineName(host), services: [] }],
  );
  return machines.filter(({ name }, index) => machines.findIndex((other) => other.name === name) === index);
}
