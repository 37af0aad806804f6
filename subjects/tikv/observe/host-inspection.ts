import type { TikvState } from '../state.js';

export interface InspectionOptions {
  /** Reads the cluster state, without inspecting the hosts for faults. */
  readonly readCluster: () => Promise<TikvState>;
  readonly inspectHosts: () => Promise<TikvState['hosts']>;
  /** How old the cluster state may be when the inspection ends. */
  readonly maxAgeMs: number;
  readonly clock: () => number;
}

/**
 * The cluster state is read while the hosts are inspected. It is read again only if the inspection ends at least this
 * fraction of `maxAgeMs` after the first read ended. Otherwise, a second read would not be much fresher.
 */
const MIN_WAITING_SHARE = 0.25;

/**
 * Reads the cluster while its hosts are inspected. An inspection can take several rounds of commands, especially during
 * a network fault. Medic allows no repair on the basis of an old cluster state, so the cluster is read again after a
 * slow inspection.
 */
export async function readWithInspection(options: InspectionOptions): Promise<TikvState> {
  const { readCluster, inspectHosts, maxAgeMs, clock } = options;
  const startedMs = clock();
  const [first, hosts] = await Promise.all([
    readCluster().then((state) => ({ state, endedMs: clock() })),
    inspectHosts(),
  ]);
  const hasAged = clock() - startedMs > maxAgeMs && clock() - first.endedMs >= MIN_WAITING_SHARE * maxAgeMs;
  return { ...(hasAged ? await readCluster() : first.state), ...(hosts && { hosts }) };
}
