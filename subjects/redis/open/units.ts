import { isAddressOf } from '../../../src/host/container/names.js';
import { parseAddress } from '../../../src/subject/address.js';
import type { HostSettings } from '../../../src/subject/settings.js';
import { buildService } from '../../shared/processes/build-service.js';
import type { Service } from '../../shared/processes/manager.js';
import type { NodeIdentity } from '../observe/compose.js';

/**
 * Maps servers and Sentinels to their units on hosts that Medic can access. If a host runs several nodes, each is
 * matched by the port in its unit name, as in `redis-server@6380`. A Sentinel's unit has "sentinel" in its name.
 */
export const mapNodesToUnits = (nodes: readonly NodeIdentity[], hosts: readonly HostSettings[]): readonly Service[] =>
  hosts
    .filter(({ transport }) => transport !== 'none')
    .flatMap((host) => {
      const here = nodes.filter(({ address }) => isAddressOf(host, parseAddress(address).host));
      return here.flatMap((node) => {
        const name = host.container ?? findUnit(node, host.services, here);
        return name === null ? [] : [buildService(host, { node: node.name, name })];
      });
    });

const isSentinelUnit = (name: string): boolean => /sentinel/i.test(name);

function findUnit(
  { address, kind }: NodeIdentity,
  services: readonly string[],
  here: readonly NodeIdentity[],
): string | null {
  const names = services
    .map((service) => service.replace(/\.service$/, ''))
    .filter((name) => isSentinelUnit(name) === (kind === 'sentinel'));
  const isAlone = here.filter((other) => other.kind === kind).length === 1 && names.length === 1;
  const byPort = names.find((name) => new RegExp(`(^|\\D)${parseAddress(address).port}$`).test(name));
  return byPort ?? (isAlone ? (names[0] ?? null) : null);
}
