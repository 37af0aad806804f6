import { getAddressParameters } from '../../../src/subject/address.js';
import type { SubjectNode } from '../../../src/subject/members.js';
import type { RedisState, Server } from '../state.js';
import { getLastInfo } from './lookup.js';

/**
 * Lists the servers and the Sentinels. A server that is not responding keeps its last known role. If it has never
 * responded, its role is `unknown`.
 */
export function listRedisNodes({ servers, sentinels, units = [] }: RedisState): readonly SubjectNode[] {
  const toNode = ({ name, address }: Pick<Server, 'name' | 'address'>, role: string): SubjectNode => {
    const unit = units.find(({ node }) => node === name);
    const parameters = { ...getAddressParameters(address), ...(unit && { host: unit.host, unit: unit.name }) };
    return { name, role, parameters };
  };
  return [
    ...servers.map((server) => toNode(server, getLastInfo(server)?.role ?? 'unknown')),
    ...sentinels.map((sentinel) => toNode(sentinel, 'sentinel')),
  ];
}
