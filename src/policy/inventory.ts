export interface Inventory {
  /** Maps `host:port` to an API name. Used to recognize HTTP requests that a program sends. */
  readonly endpoints: Readonly<Record<string, string>>;
  /** Host names and addresses, in addition to those in the endpoints. */
  readonly hosts?: readonly string[];
  /** Names that may be looked up in DNS, but not connected to. */
  readonly resolvableNames?: readonly string[];
  /** The service's own systemd units on the host where a command runs, without `.service`. */
  readonly units?: readonly string[];
}

const LOOPBACK = /^(localhost|127\.\d+\.\d+\.\d+|::1)$/;

export const isLoopback = (host: string): boolean => LOOPBACK.test(host);

/** Checks whether traffic may be sent to a host, which must be either loopback or in the service's inventory. */
export function isKnownHost(named: string, { endpoints, hosts = [] }: Inventory): boolean {
  const host = named.replace(/^\[(.*)\]$/, '$1').toLowerCase();
  if (isLoopback(host)) return true;
  return [...hosts, ...Object.keys(endpoints).map(getEndpointHost)].some((known) => known.toLowerCase() === host);
}

export const getEndpointHost = (endpoint: string): string => endpoint.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');

/** A loopback address, such as `127.0.0.1:2379`, is matched by its port if only one API uses that port. */
export function findApiAtEndpoint(endpoint: string, { endpoints }: Inventory): string | undefined {
  if (Object.hasOwn(endpoints, endpoint)) return endpoints[endpoint];
  if (!isLoopback(getEndpointHost(endpoint))) return undefined;
  const port = /:\d+$/.exec(endpoint)?.[0] ?? '';
  const apis = new Set(Object.entries(endpoints).flatMap(([at, api]) => (port && at.endsWith(port) ? [api] : [])));
  return apis.size === 1 ? [...apis][0] : undefined;
}
