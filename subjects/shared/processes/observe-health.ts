import { createHostManager } from './host-manager.js';
import type { Service } from './manager.js';
import { HOST_QUERY_TIMEOUT_MS, observeProcesses, type ProcessQuery, type ProcessStatusLookup } from './observe.js';

const INTERVAL_MS = 10_000;
const MAX_AGE_MS = 3 * INTERVAL_MS;

/**
 * For a service that does not otherwise ask its hosts between tickets. The returned function adds the status of each
 * container that has a health check. The engine is asked in the background, so that it cannot delay a sample.
 */
export function watchContainerHealth({ hosts, clock }: Pick<ProcessQuery, 'hosts' | 'clock'>) {
  let latest: { readonly atMs: number; readonly lookup: ProcessStatusLookup } | undefined;
  let dueAtMs = 0;
  return (units: readonly Service[], own: ProcessStatusLookup): ProcessStatusLookup => {
    const containers = units.filter(({ engine }) => engine);
    const atMs = clock();
    if (containers.length > 0 && atMs >= dueAtMs) {
      dueAtMs = atMs + INTERVAL_MS;
      const manager = createHostManager(() => containers, []);
      observeProcesses({ manager, hosts, clock, timeoutMs: HOST_QUERY_TIMEOUT_MS, otherwise: 'it is not a container' })
        .then((lookup) => {
          latest = { atMs, lookup };
        })
        .catch(() => {});
    }
    return (node) => {
      const status = latest && atMs - latest.atMs <= MAX_AGE_MS ? latest.lookup(node) : undefined;
      return status?.known && status.value.health ? status : own(node);
    };
  };
}
