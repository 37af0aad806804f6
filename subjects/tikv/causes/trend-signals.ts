import type { Target } from '../../../src/domain/ids.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { describeUnstableLink, isFlapping } from '../../shared/host-diagnostics/link.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { PROFILES } from '../profiles.js';
import { describeClientPort } from '../state/format.js';
import { getFreeRatio } from '../state/free-space.js';
import { checkHostFaults, type HostFaultKind } from '../state/host-faults.js';
import { findStore } from '../state/lookup.js';
import { describeNetworkQuality, getNetworkQuality } from '../state/round-trips.js';
import { describeSchedulingBlocker, listForeignSchedulers, listSchedulingBlockers } from '../state/scheduler-config.js';
import { getNetworkProblems, getSlowScoreRise, getStoreLatency } from '../state/trends.js';
import { getHostState } from '../state/volumes.js';
import type { TikvState } from '../state.js';

/** Checks that no network slow score between this store and another is elevated. */
export function checkNetworkHealthy(state: TikvState, store: Target): CheckVerdict {
  const trouble = getNetworkProblems(state, store);
  if (!trouble.known) return unknown(`scores of ${store}: ${trouble.reason}`);
  const others = [...trouble.value.with].join(', ');
  return others === ''
    ? yes(`no network score of ${store} stands risen`)
    : no(`network scores of ${store} and ${others} stand`);
}

/** Checks that no host fault of this kind on the node's host disrupts traffic to other nodes. */
export function checkNoHostFault(state: TikvState, node: Target, kind: HostFaultKind): CheckVerdict {
  if (!state.units) return yes('the nodes of a lab have no hosts of their own');
  const { obstacles, doubt } = checkHostFaults(state, node, kind);
  const [first] = obstacles;
  if (first) return no(`\`${first.name}\` on ${node} still harms traffic: ${first.evidence}`);
  const traffic = getHostState(state, node)?.traffic;
  // Once connections succeed, a rule that Medic cannot evaluate does not block verification of a repair.
  const connects = traffic?.rulesGap === null && traffic.rules.every(({ status }) => status === 'unverified');
  if (doubt !== null && !(kind === 'packet-filter' && connects)) return unknown(doubt);
  return yes(`no ${kind === 'packet-filter' ? 'rule' : 'queue'} on ${node} is shown to harm traffic between members`);
}

/**
 * Checks that round trips to the node's host are neither slow nor lossy compared with other hosts. Passes if no kernel
 * reports round-trip times.
 */
export function checkRoundTripNormal(state: TikvState, node: Target): CheckVerdict {
  const way = getNetworkQuality(state, node);
  if (!way) return yes('hosts do not tell how long their round trips take');
  return way.isSlow || way.isLossy ? no(describeNetworkQuality(node, way)) : yes(describeNetworkQuality(node, way));
}

/** Checks that no network interface on the node's host is flapping. */
export function checkLinkStable(state: TikvState, node: Target): CheckVerdict {
  if (!state.units) return yes('the nodes of a lab have no hosts of their own');
  const links = getHostState(state, node)?.links;
  if (!links) return unknown(`the links of the host of ${node} cannot be seen`);
  const flapping = links.find(isFlapping);
  return flapping ? no(describeUnstableLink(node, flapping)) : yes(`the host of ${node} keeps its link`);
}

/** Checks that this store's `slow_score` in PD is not elevated. */
export function checkSlowScoreNormal(state: TikvState, store: Target): CheckVerdict {
  const rise = getSlowScoreRise(state, store);
  if (!rise.known) return unknown(`slow_score of ${store}: ${rise.reason}`);
  return rise.value
    ? no(`slow_score of ${store} stands at ${rise.value.to}`)
    : yes(`slow_score of ${store} has not risen`);
}

/** Checks that the store is not slower than the others. A store that serves no regions is not compared and passes. */
export function checkStoreLatency(state: TikvState, store: Target): CheckVerdict {
  if (!state.vitals.probe.known) return unknown(`the probe: ${state.vitals.probe.reason}`);
  const service = getStoreLatency(state, store);
  if (!service?.isSlow) return yes(`${store} serves no slower than the others`);
  return no(`${store} serves in ${Math.round(service.p50Ms)} ms, the others in ${Math.round(service.othersMs)} ms`);
}

/** Checks that the port for clients and peers accepts connections. */
export function checkClientPortOpen(state: TikvState, name: Target): CheckVerdict {
  const endpoint = findStore(state, name)?.clientPort;
  if (!endpoint?.known) return unknown(`client port of ${name}: ${endpoint?.reason ?? 'it is no store'}`);
  const words = `client port of ${name}: ${describeClientPort(endpoint.value)}`;
  return endpoint.value.kind === 'open' ? yes(words) : no(words);
}

export function hasSpace(state: TikvState, name: Target): CheckVerdict {
  const pd = findStore(state, name)?.pd;
  const ratio = pd?.known && pd.value ? getFreeRatio(pd.value) : null;
  if (ratio === null) return unknown(`free space of ${name} is not known`);
  const words = `${name} has ${Math.round(ratio * 100)} % of its space left`;
  return ratio >= PROFILES[state.profile].remark.freeRatio ? yes(words) : no(words);
}

export function checkNoForeignScheduler({ vitals: { scheduling } }: TikvState): CheckVerdict {
  const foreign = listForeignSchedulers(scheduling);
  if (foreign === null) return unknown('the schedulers of PD are not known');
  return foreign.length === 0 ? yes('PD has only its own schedulers') : no(`PD has ${foreign.join(', ')}`);
}

export function checkSchedulingUnblocked(state: TikvState): CheckVerdict {
  const brakes = listSchedulingBlockers(state);
  if (brakes === null) return unknown('limits and pauses of PD are not known');
  return brakes.length === 0
    ? yes('nothing keeps PD from scheduling')
    : no(brakes.map(describeSchedulingBlocker).join(', '));
}
