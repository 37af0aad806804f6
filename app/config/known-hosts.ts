import type { HostSettings, KnownHost } from '../../src/host/settings.js';

interface Service {
  readonly environment: string;
  readonly hosts: readonly HostSettings[];
}

/**
 * Lists each host of each environment once: the shared ones, then those that only a service defines. Two services can
 * give one name to different machines, and different rights to one machine, so a service must act through its own
 * `hosts` and never through this list.
 */
export function listKnownHosts(shared: readonly KnownHost[], services: readonly Service[]): KnownHost[] {
  const seen = new Set(shared.map(getHostKey));
  const inline = services.flatMap(({ hosts, environment }) =>
    hosts.map((host) => ({ ...host, environment, groups: [] })),
  );
  return [...shared, ...inline.filter((host) => !seen.has(getHostKey(host)) && seen.add(getHostKey(host)))];
}

export const getHostKey = ({ environment, address, ssh, container }: KnownHost): string =>
  [environment, ssh?.address ?? address, ssh?.port ?? 22, ssh?.jump, container].join(' ').toLowerCase();
