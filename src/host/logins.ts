import { listMachines } from './container/machine.js';
import type { Host } from './host.js';
import type { HostSettings, KnownHost } from './settings.js';

/** For each service's own `Host`, the first one that enters the same machine with the same rights. */
const firstWithLogin = new WeakMap<Host, Host>();

/** Every setting counts except the labels, so that sharing cannot lend a service another's user, key or sudo. */
const identifyLogin = ({ name, services, groups, alias, environment, ...login }: Partial<KnownHost>): string =>
  JSON.stringify(Object.entries(login).sort(([a], [b]) => a.localeCompare(b)));

/** Creates a function that lets the hosts passed to it share routine reads, where their logins are the same. */
export function createLoginPool(): (settings: readonly HostSettings[], hosts: ReadonlyMap<string, Host>) => void {
  const byLogin = new Map<string, Host>();
  return (settings, hosts) => {
    // A container's `address` plays no part in reaching the machine that runs it.
    for (const entry of [...listMachines(settings).map((one) => ({ ...one, address: one.name })), ...settings]) {
      const [host, login] = [hosts.get(entry.name), identifyLogin(entry)];
      if (!host) continue;
      const first = byLogin.get(login) ?? host;
      byLogin.set(login, first);
      firstWithLogin.set(host, first);
    }
  };
}

/** Keeps one value for all the services that have the same login on a host. */
export function keepPerLogin<T>(create: (host: Host) => T): (host: Host) => T {
  const values = new WeakMap<Host, T>();
  return (host) => {
    const first = firstWithLogin.get(host) ?? host;
    const value = values.get(first) ?? create(first);
    values.set(first, value);
    return value;
  };
}
