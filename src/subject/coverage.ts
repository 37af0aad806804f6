import { CONFIG_SOURCE_HOST } from '../policy/readers/git.js';
import type { MissingSource } from './sources.js';
import type { OpenSubject } from './type.js';

/**
 * Lists the data sources that gave no data in this sample. If Medic cannot access any host, the list includes an entry
 * for host access.
 */
export function listMissingSources<P>({ subject, hosts, noHostReason }: OpenSubject<P>, state: P): MissingSource[] {
  const noHosts = noHostReason !== undefined && [...hosts.keys()].every((name) => name === CONFIG_SOURCE_HOST);
  return [
    ...(subject.missingSources?.(state) ?? []),
    ...(noHosts ? [{ name: 'host access', reason: noHostReason, unavailable: true }] : []),
  ];
}
