export interface Route {
  readonly address: string;
  readonly device: string;
  readonly source: string;
  readonly isLocal: boolean;
}

const RESOLVED = /^resolved (\S+) ([\d.]+)$/gm;
const ROUTE = /^(local )?([\d.]+) (?:via \S+ )?dev (\S+) .*?src ([\d.]+)/gm;

/** Parses the output of routes.sh. */
export function parseRoutes(output: string): ReadonlyMap<string, Route> {
  const routes = new Map<string, Route>();
  for (const [, local, address = '', device = '', source = ''] of output.matchAll(ROUTE))
    routes.set(address, { address, device, source, isLocal: local !== undefined });
  for (const [, name = '', address = ''] of output.matchAll(RESOLVED)) {
    const route = routes.get(address);
    if (route) routes.set(name, route);
  }
  return routes;
}
