import { buildEnvironmentTest } from '../dispatch/alert-scope.js';
import type { AlertEstate } from '../dispatch/resolve-alert.js';
import { type NewChange, UNKNOWN_ENVIRONMENT } from './logged-change.js';

/**
 * Returns a change from outside once for each environment whose tickets should see it, with its service and host under
 * their configured names. It belongs to the environment of that service or host, or else to all. Its own `environment`
 * rules environments out as an alert's label does, so `prod` means `production`.
 */
export function placeChange(change: NewChange, estate: AlertEstate): NewChange[] {
  const { environments: configured = [], services } = estate;
  const given = change.environment;
  const fits = buildEnvironmentTest(given ? { environment: given } : {}, configured, () => false);
  const service = [...services.keys()].find((name) => name === change.service?.toLowerCase());
  const host = change.host === undefined ? null : estate.findHost(change.host, fits);
  const own = (service && services.get(service)?.environment) ?? host?.environment;
  const fitting = own !== undefined && fits(own) ? [own] : configured.filter((one) => fits(one));
  // Where the catch-all has no environment, neither have the tickets of alerts that match no service or host.
  const unknown = own === undefined && estate.catchAllEnvironment === undefined ? [UNKNOWN_ENVIRONMENT] : [];
  const environments = new Set([...fitting, ...unknown]);
  return [...(environments.size > 0 ? environments : [given ?? UNKNOWN_ENVIRONMENT])].map((environment) => ({
    ...change,
    environment,
    service: service ?? change.service,
    host: host?.placement.target ?? change.host,
    summary: given && !namesEnvironment(given, environment) ? `${change.summary} (in ${given})` : change.summary,
  }));
}

/** A name such as `preview` rules no environment out, and a reader must not take it for `production`. */
const namesEnvironment = (given: string, environment: string): boolean => environment.startsWith(given.toLowerCase());
