import type { Target } from '../../../src/domain/ids.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { describeUnstableLink, isFlapping } from '../../shared/host-diagnostics/link.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { describeClientPort } from '../state/format.js';
import { getFreeRatio, getMinFreeRatio } from '../state/free-space.js';
import { checkHostFaults, type HostFaultKind } from '../state/host-faults.js';
import { findStore } from '../state/lookup.js';
import { describeNetworkQuality, getNetworkQuality } from '../state/round-trips.js';
import { describeSchedulingBlocker, listForeignSchedulers, listSchedulingBlockers } from '../state/scheduler-config.js';
import { getNetworkProblems, getSlowScoreRise, getStoreLatency } from '../state/trends.js';
import { getHostState } from '../state/volumes.js';
import type { TikvState } from '../state.js';

/** Checks that no network slow score between this store and another is elevated. */
export function checkNetworkHealthy(state: TikvState, store: Target): CheckVerdict {
  const networkProblems = getNetworkProblems(state, store);
  if (!networkProblems.known)
    return unknown(`the network slow scores of ${store} are unavailable: ${networkProblems.reason}`);
  const others = [...networkProblems.value.with].join(', ');
  return others === ''
    ? yes(`no network slow score of ${store} is elevated`)
    : no(`network slow scores between ${store} and ${others} are elevated`);
}

/**
 * Checks that no firewall rule or traffic shaper (depending on `kind`) on the node's host disrupts traffic to other
 * nodes.
 */
export function checkNoHostFault(state: TikvState, node: Target, kind: HostFaultKind): CheckVerdict {
  if (!state.units) return yes('this check does not apply, because lab nodes do not have their own hosts');
  const { obstacles, doubt } = checkHostFaults(state, node, kind);
  const [first] = obstacles;
  if (first) return no(`\`${first.name}\` on ${node} still disrupts traffic: ${first.evidence}`);
  const traffic = getHostState(state, node)?.traffic;
  // If connections now succeed, let the repair pass verification even if Medic cannot evaluate some firewall rules.
  const connects = traffic?.rulesGap === null && traffic.rules.every(({ status }) => status === 'unverified');
  if (doubt !== null && !(kind === 'packet-filter' && connects)) return unknown(doubt);
  return yes(
    `there is no evidence that a ${kind === 'packet-filter' ? 'firewall rule' : 'traffic shaper'} on ${node} disrupts traffic between cluster members`,
  );
}

/**
 * Checks that round trips to the node's host are neither slow nor lossy compared with other hosts. Passes if no kernel
 * reports round-trip times.
 */
export function checkRoundTripNormal(state: TikvState, node: Target): CheckVerdict {
  const networkQuality = getNetworkQuality(state, node);
  if (!networkQuality) return yes('the hosts do not report round-trip times');
  return networkQuality.isSlow || networkQuality.isLossy
    ? no(describeNetworkQuality(node, networkQuality))
    : yes(describeNetworkQuality(node, networkQuality));
}

/** Checks that no network interface on the node's host is flapping. */
export function checkLinkStable(state: TikvState, node: Target): CheckVerdict {
  if (!state.units) return yes('this check does not apply, because lab nodes do not have their own hosts');
  const links = getHostState(state, node)?.links;
  if (!links) return unknown(`the link state on the host of ${node} could not be read`);
  const flapping = links.find(isFlapping);
  return flapping ? no(describeUnstableLink(node, flapping)) : yes(`the network link on the host of ${node} is stable`);
}

/** Checks that this store's `slow_score` in PD is not elevated. */
export function checkSlowScoreNormal(state: TikvState, store: Target): CheckVerdict {
  const scoreRise = getSlowScoreRise(state, store);
  if (!scoreRise.known) return unknown(`the slow_score of ${store} is unavailable: ${scoreRise.reason}`);
  return scoreRise.value
    ? no(`slow_score of ${store} is elevated at ${scoreRise.value.to}`)
    : yes(`slow_score of ${store} has not risen`);
}

/** Checks that the store is not slower than the others. A store that serves no regions is not compared and passes. */
export function checkStoreLatency(state: TikvState, store: Target): CheckVerdict {
  if (!state.health.probe.known) return unknown(`the client probe has no result: ${state.health.probe.reason}`);
  const service = getStoreLatency(state, store);
  if (!service?.isSlow) return yes(`${store} is no slower than the other stores`);
  return no(
    `${store} serves requests in ${Math.round(service.p50Ms)} ms, the other stores in ${Math.round(service.othersMs)} ms`,
  );
}

/** Checks that the port for clients and peers accepts connections. */
export function checkClientPortOpen(state: TikvState, name: Target): CheckVerdict {
  const endpoint = findStore(state, name)?.clientPort;
  if (!endpoint?.known)
    return unknown(`the client port of ${name} was not checked: ${endpoint?.reason ?? 'the node is not a store'}`);
  const message = `client port of ${name}: ${describeClientPort(endpoint.value)}`;
  return endpoint.value.kind === 'open' ? yes(message) : no(message);
}

export function hasSpace(state: TikvState, name: Target): CheckVerdict {
  const pd = findStore(state, name)?.pd;
  const ratio = pd?.known && pd.value ? getFreeRatio(pd.value) : null;
  if (ratio === null) return unknown(`free disk space on ${name} is not known`);
  const message = `${name} has ${Math.round(ratio * 100)}% free disk space`;
  return ratio >= getMinFreeRatio(state) ? yes(message) : no(message);
}

export function checkNoForeignScheduler({ health: { scheduling } }: TikvState): CheckVerdict {
  const foreign = listForeignSchedulers(scheduling);
  if (foreign === null) return unknown("PD's schedulers are not known");
  return foreign.length === 0
    ? yes('PD has only its default schedulers')
    : no(`PD has non-default schedulers: ${foreign.join(', ')}`);
}

export function checkSchedulingUnblocked(state: TikvState): CheckVerdict {
  const blockers = listSchedulingBlockers(state);
  if (blockers === null) return unknown("PD's limits and paused schedulers are not known");
  return blockers.length === 0
    ? yes('nothing is blocking PD scheduling')
    : no(blockers.map(describeSchedulingBlocker).join(', '));
}
