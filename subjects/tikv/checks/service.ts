import type { HealthCheck } from '../../../src/subject/health-check.js';
import { broken, buildCheck, checkEach, type Finding, PASSED, UNKNOWN } from '../../shared/verdicts/check.js';
import { PROFILES } from '../profiles.js';
import { describeClientProblem, isFailing } from '../state/clients.js';
import type { TikvState } from '../state.js';
import { gapToFinding } from './overload.js';

/**
 * Checks that a key in every region can be written and read. This shows what a client experiences, which PD's status
 * cannot.
 */
export const probeOkCheck: HealthCheck<TikvState> = {
  name: 'probe-ok',
  title: 'a key in every region can be written and read',
  use: 'files',
  optional: true,
  check: (state) => buildCheck('probe-ok', null, checkProbe(state)),
};

/**
 * Checks the latency of Medic's test reads and writes. It opens no tickets and serves only as evidence, because on a
 * loaded machine latency says little about the cluster.
 */
export const probeLatencyCheck: HealthCheck<TikvState> = {
  name: 'probe-fast',
  title: "Medic's test reads and writes have low latency",
  use: 'evidence',
  check: (state) => buildCheck('probe-fast', null, checkProbeLatency(state)),
};

/** Checks that each store serves its clients as usual. Applies to clusters with client metrics. */
export const clientsServedCheck: HealthCheck<TikvState> = {
  name: 'clients-served',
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
    const slowEverywhere = isMajority(stores.filter(({ served }) => (describeClientProblem(served) ?? 'ok') !== 'ok'));
    return checkEach('clients-served', stores, ({ name, served }) => {
      if (slowEverywhere && !isFailing(served.now)) return PASSED;
      const problemText = describeClientProblem(served);
      // `null` can mean that the store served no requests. That is normal for a store without leaders, so the check
      // passes.
      return problemText === null || problemText === 'ok'
        ? PASSED
        : broken('high', `clients of ${name}: ${problemText}`);
    });
  },
};

function checkProbe(state: TikvState): Finding {
  const { probe } = state.health;
  if (!probe.known) return gapToFinding(probe, state);
  const { regionsOk, regionsFailed, errors } = probe.value;
  if (regionsFailed === 0) return PASSED;
  const kinds = Object.entries(errors).map(([kind, count]) => `${count} ${kind}`);
  return broken(
    'high',
    `Medic's test reads and writes are failing on ${regionsFailed} of ${regionsOk + regionsFailed} regions (${kinds.join(', ')})`,
  );
}

function checkProbeLatency({ profile, health: { probe } }: TikvState): Finding {
  if (!probe.known || probe.value.p99Ms === null) return UNKNOWN;
  const { p99Ms } = probe.value;
  if (p99Ms <= PROFILES[profile].thresholds.probeP99Ms) return PASSED;
  return broken('info', `the slowest region took ${p99Ms} ms to write and read a key`);
}
