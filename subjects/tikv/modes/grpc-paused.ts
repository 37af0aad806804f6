import type { Target } from '../../../src/domain/ids.js';
import type { Assessment } from '../../../src/subject/candidate.js';
import type { FailureMode } from '../../../src/subject/failure-mode.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { unanswered } from '../../shared/processes/reported.js';
import { open, refuted, supported, tooEarly, undecided } from '../../shared/verdicts/assessment.js';
import { allOf, no, unknown, yes } from '../../shared/verdicts/verdict.js';
import {
  describeStartupGrace,
  getHostReport,
  getStatusPortReport,
  isInStartupGrace,
  type TikvFacts,
} from '../diagnosis/facts.js';
import { checkStoreServing } from '../diagnosis/recovery.js';
import { getProcessCommands } from '../processes.js';
import { buildStatusPortQuery } from '../services.js';
import { describeClientPort, describeReachability } from '../state/format.js';
import { findStore, getTimings, isResponding } from '../state/lookup.js';
import { getClientPortClosedMs, getLeaderLoss, isDrained } from '../state/trends.js';
import type { TikvState } from '../state.js';

/** PD keeps reporting such a store as Up. */
export const grpcPaused: FailureMode<TikvState> = {
  id: 'grpc-paused',
  title: 'a store is running and sending heartbeats, but accepts no connections from clients or peers',
  advice: "Check the store's log and the firewall for its client port. Restart the store if the port stays closed.",
  explains: ['store-degraded'],
  diagnose: ({ target: store, state }) => ({
    claim: `${store} accepts no connections from clients or peers`,
    queries: [getProcessCommands(state, store).status, buildStatusPortQuery(store)],
    assess: (facts) => assessPaused(facts, store),
  }),
  isGone: (state, store) => allOf(checkStoreServing(state, store), checkClientPortOpen(state, store)),
};

function assessPaused(facts: TikvFacts, store: Target): Assessment {
  const host = getHostReport(facts, store);
  const port = getStatusPortReport(facts, store);
  const endpoint = findStore(facts.state, store)?.clientPort;
  if (!host.value) return unanswered(0.2, host);
  if (!port.value || !endpoint) return open(0.2, port.why || `${store} is not among the nodes that Medic knows`);
  if (host.value.state !== 'running')
    return refuted(`the host shows ${store} ${host.value.state}`, { against: [host.id] });
  const against = [host.id, port.id, facts.stateId];
  if (!isResponding(port.value))
    return refuted(`the store's status port is also failing: ${describeReachability(port.value)}`, { against });
  if (endpoint.known && endpoint.value.kind === 'open')
    return refuted("the store's client port accepts connections", { against });
  if (endpoint.known && isInStartupGrace(facts.state, host.value))
    return tooEarly(0.3, describeStartupGrace(facts.state, store, host.value));
  if (endpoint.known && getClientPortClosedMs(facts.state, store) < getTimings(facts.state).storeHeartbeatMs / 2)
    return tooEarly(
      0.3,
      `the store's client port is not accepting connections: ${describeClientPort(endpoint.value)}; the store may be starting or shutting down`,
    );
  if (endpoint.known) {
    const message = `the client port is failing (${describeClientPort(endpoint.value)}), but the status port responds`;
    return supported(endpoint.value.kind === 'refused' ? 0.9 : 0.7, message, { for: against });
  }
  const description = `the store's client port was not checked (${endpoint.reason})`;
  if (!getLeaderLoss(facts.state, store)) return open(0.2, `${description}, and the store's leader count is unknown`);
  if (!isDrained(facts.state, store))
    return refuted(
      `${description}, and there is no sign that the store lost its leaders while it was still sending heartbeats to PD`,
      { against },
    );
  return undecided(`${description}, and the store lost its leaders although it is running`, {
    checkNext: `connectivity to the client port of ${store}`,
  });
}

function checkClientPortOpen(state: TikvState, name: Target): CheckVerdict {
  const endpoint = findStore(state, name)?.clientPort;
  if (!endpoint?.known)
    return unknown(`the client port of ${name} was not checked: ${endpoint?.reason ?? 'the node is not a store'}`);
  const message = `client port of ${name}: ${describeClientPort(endpoint.value)}`;
  return endpoint.value.kind === 'open' ? yes(message) : no(message);
}
