import type { Demand } from './clients/demand.js';
import type { ClientsReport } from './clients/report.js';
import type { ServedReport } from './clients/served.js';
import type { LimiterStatus } from './node/status.js';
import type { LimiterNode } from './topology.js';

const REQUEST_TIMEOUT_MS = 1_000;

/** Returns a node's status, or `null` if it is not responding. */
export const fetchLimiterStatus = (node: LimiterNode): Promise<LimiterStatus | null> => fetchJson(node, '/status');

/** Returns the load generator's recent results, or `null` if it is not responding. */
export const fetchClientsReport = (node: LimiterNode): Promise<ClientsReport | null> => fetchJson(node, '/');

/**
 * Returns the clients' results since the previous call, or `null` if they are not responding.
 *
 * @param demand - The traffic pattern to use from now on.
 */
export const takeServedReport = (node: LimiterNode, demand?: Demand): Promise<ServedReport | null> =>
  fetchJson(node, demand ? `/demand?is=${demand}` : '/served', 'POST');

async function fetchJson<T>({ address }: LimiterNode, path: string, method = 'GET'): Promise<T | null> {
  try {
    const response = await fetch(`http://${address}${path}`, {
      method,
      signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
    });
    return response.ok ? ((await response.json()) as T) : null;
  } catch {
    return null;
  }
}
