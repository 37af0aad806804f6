import { isLimited, listHostGrants } from '../../src/host/access.js';
import type { HostSettings } from '../../src/host/settings.js';
import { getSubjectType } from '../../subjects/registry.js';
import { resolvePack } from './packs.js';
import type { FleetSubject } from './subject.js';

/** Returns a service's hosts, each with the commands that its level grants for the service's units and pack. */
export function listGrantedHosts(subject: FleetSubject): readonly HostSettings[] {
  if (!subject.hosts.some(({ access }) => isLimited(access))) return subject.hosts;
  const { read = [], sudo = [] } = resolvePack(subject)?.access ?? {};
  const type = getSubjectType(subject.type);
  return subject.hosts.map((host) => {
    if (!isLimited(host.access) || host.systemd === 'user') return host;
    const services = type.listUnits?.(subject, host.name) ?? host.services;
    const declared = host.access === 'read' ? read : [...read, ...sudo, ...(type.listSudoCommands?.(subject) ?? [])];
    return { ...host, grants: [...listHostGrants({ ...host, services }), ...declared] };
  });
}
