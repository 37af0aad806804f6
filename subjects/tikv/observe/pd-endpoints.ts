import type { TikvInventory } from '../inventory.js';
import type { HttpAccess } from './http.js';

/** One PD endpoint. */
export interface PdEndpoint {
  /** Name of the member behind the endpoint, or the endpoint's address if no member advertises it. */
  readonly name: string;
  readonly clientUrl: string;
  /** Set if PD advertised the endpoint and no operator configured it. */
  readonly isAdvertised?: true;
}

/**
 * Lists the configured endpoints first, followed by the advertised ones. Configured endpoints are always kept, because
 * members can be reachable through a forwarded port, load balancer or proxy when their own addresses are not.
 */
export function listPdEndpoints(members: TikvInventory['pd'], given: readonly string[]): readonly PdEndpoint[] {
  const isMembers = (origin: string) => members.find(({ clientUrl }) => clientUrl === origin);
  return [
    ...given.map((origin) => ({ name: isMembers(origin)?.name ?? new URL(origin).host, clientUrl: origin })),
    ...members
      .filter(({ clientUrl }) => !given.includes(clientUrl))
      .map(({ name, clientUrl }) => ({ name, clientUrl, isAdvertised: true as const })),
  ];
}

/**
 * Drops advertised endpoints if a token is configured. An operator who puts an authenticating proxy in front of PD
 * wants all traffic to go through it.
 */
export const filterUsableEndpoints = (
  endpoints: readonly PdEndpoint[],
  access: HttpAccess | undefined,
): readonly PdEndpoint[] =>
  access?.token === undefined ? endpoints : endpoints.filter(({ isAdvertised }) => !isAdvertised);
