import { buildShellScript } from '../../../src/util/shell-file.js';

export interface Route {
  readonly address: string;
  readonly device: string;
  readonly source: string;
  readonly isLocal: boolean;
}

/** Resolves each name on the host and asks its kernel for the route. Sends no packet to the targets. */
export const buildRoutesCommand = (names: readonly string[]): string =>
  buildShellScript('subjects/shared/host-diagnostics/routes.sh', { names: [...new Set(names)] });

const RESOLVED = /^resolved (\S+) ([\d.]+)$/gm;
const ROUTE = /^(local )?([\d.]+) (?:via \S+ )?dev (\S+) .*?src ([\d.]+)/gm;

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
