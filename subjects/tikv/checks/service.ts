import { broken, buildCheck, checkEach, PASSED, UNKNOWN } from '../../shared/verdicts/check.js';
import { THRESHOLDS } from '../profiles.js';
import { describeClientProblem, describeSlowness, isFailing } from '../state/clients.js';
import { defineCheck, gapToFinding, type TikvCheck } from './define.js';

/** Writing and reading a key in every region shows what a client experiences, which PD's status cannot. */
export const probeOkCheck = defineCheck(
  { name: 'probe-ok', title: 'a key in every region can be written and read', use: 'files', optional: true },
  (state) => {
    const { probe } = state.health;
    if (!probe.known) return gapToFinding(probe, state);
    const { regionsOk, regionsFailed, errors } = probe.value;
    if (regionsFailed === 0) return PASSED;
    const kinds = Object.entries(errors).map(([kind, count]) => `${count} ${kind}`);
    return broken(
      'high',
      `Medic's test reads and writes are failing on ${regionsFailed} of ${regionsOk + regionsFailed} regions (${kinds.join(', ')})`,
    );
  },
);

/** Opens no tickets, because on a loaded machine the probe's latency says little about the cluster. */
export const probeLatencyCheck = defineCheck(
  { name: 'probe-fast', title: "Medic's test reads and writes have low latency", use: 'evidence' },
  ({ health: { probe } }) => {
    if (!probe.known || probe.value.p99Ms === null) return UNKNOWN;
    const { p99Ms } = probe.value;
    if (p99Ms <= THRESHOLDS.probeP99Ms) return PASSED;
    return broken('info', `the slowest region took ${p99Ms} ms to write and read a key`);
  },
);

/** Checks that each store serves its clients as usual. Applies to clusters with client metrics. */
export const clientsServedCheck: TikvCheck = {
  name: 'clients-served',
  needsNetwork: true,
  explains: ['store-rejects-writes', 'store-refuses-writes'],
  title: 'every store serves client requests normally',
  use: 'files',
  optional: true,
  check: (state) => {
    const { clients } = state.health;
    if (!clients?.known) return buildCheck('clients-served', null, clients ? gapToFinding(clients, state) : UNKNOWN);
    const stores = Object.entries(clients.value).map(([name, served]) => ({ name, served }));
    const isMajority = (some: typeof stores) => some.length > 1 && 2 * some.length > stores.length;
    const failing = stores.filter(({ served: { now } }) => isFailing(now));
    if (isMajority(failing))
      return buildCheck(
        'clients-served',
        null,
        broken('high', `clients of ${failing.length} stores are getting errors`),
      );
    // If most stores are slow at once, the cause may be on the client side.
    const slowEverywhere = isMajority(
      stores.filter(({ served }) => describeClientProblem(served) ?? describeSlowness(served)),
    );
    return checkEach('clients-served', stores, ({ name, served }) => {
      if (slowEverywhere && !isFailing(served.now)) return PASSED;
      const problemText = describeClientProblem(served);
      // A store without leaders serves no requests, which is normal.
      return problemText ? broken('high', `clients of ${name}: ${problemText}`) : PASSED;
    });
  },
};
