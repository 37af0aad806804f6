import { getValueOrNull, isUnavailable } from '../../../src/domain/monitor/reading.js';
import type { CheckResult } from '../../../src/domain/monitor/violation.js';
import { findStore } from '../state/lookup.js';
import { countFailedRegions, describeReadErrors, outlastsElection } from '../state/reads.js';
import type { Store, TikvState } from '../state.js';
import type { TikvCheck } from './define.js';

export const REGIONS_SERVE_READS = 'regions-serve-reads';

const STORE_ADVICE =
  'One store fails these reads. Check its disk, its CPU and its tikv.log, and consider evicting its leaders.';
const CLUSTER_ADVICE =
  "Do not go by PD's leaders: it keeps showing a region's last one. Check that the stores reach each other on their client ports, and search tikv.log for why they elect no leader or refuse reads.";

/**
 * Tests what a client would get. The target is always the cluster, so the failure stays on one ticket while stores stop
 * and start. One lost store does not explain it, because its regions elect other leaders.
 */
export const regionsServeReadsCheck: TikvCheck = {
  name: REGIONS_SERVE_READS,
  title: "every sampled region serves Medic's test reads",
  failsWhen:
    'The stores have failed every read of a sampled region for 20 s, which is longer than an election takes. If Medic gets no answer from the leader, the check has no result.',
  use: 'files',
  needsNetwork: true,
  provesService: true,
  explains: ['probe-ok', 'clients-served', 'regions-no-pending-peer', 'regions-no-down-peer'],
  check(state) {
    const { reads } = state.health;
    const unknown: CheckResult = { invariant: REGIONS_SERVE_READS, known: false, broken: [] };
    if (!reads || isUnavailable(reads)) return { ...unknown, unavailable: true, neverKnown: true };
    if (!reads.known) return explainIfPortsFail(unknown, state.health.stores.some(hasFailingPort));
    const { failed, lost } = reads.value;
    const result = { ...unknown, known: true, asOf: reads.observedAt };
    if (failed && outlastsElection(state, failed)) {
      const message = `reads are failing on ${countFailedRegions(reads.value, failed)} (${describeReadErrors(failed)})`;
      const source = failed.store ? { advice: STORE_ADVICE, involves: [failed.store] } : { advice: CLUSTER_ADVICE };
      return { ...result, broken: [{ target: 'cluster', severity: 'critical', message, ...source }] };
    }
    if (failed) return unknown;
    return lost ? explainIfPortsFail(unknown, areAllPortsFailing(state, lost.stores)) : result;
  },
};

/** A port that has stopped accepting connections has a ticket of its own. */
const explainIfPortsFail = (unknown: CheckResult, doFail: boolean): CheckResult =>
  doFail ? { ...unknown, explained: true } : unknown;

const hasFailingPort = (store: Store | null): boolean =>
  store !== null && (getValueOrNull(store.clientPort)?.kind ?? 'open') !== 'open';

const areAllPortsFailing = (state: TikvState, names: readonly string[]): boolean =>
  names.every((name) => hasFailingPort(findStore(state, name)));
