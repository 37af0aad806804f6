import { isUnavailable } from '../../../src/domain/monitor/reading.js';
import type { Assessment, CandidateCause } from '../../../src/subject/candidate.js';
import { getReportedStatuses, type ReportedFact, unanswered } from '../../shared/processes/reported.js';
import { describeProcessStatus, type ProcessStatus } from '../../shared/processes/status.js';
import { open, refuted } from '../../shared/verdicts/assessment.js';
import { getProcessManager } from '../processes.js';
import { buildStoresQuery } from '../services.js';
import { isUp } from '../state/pd-store-view.js';
import type { TikvState } from '../state.js';
import { getEvidenceId, type TikvFacts } from './facts.js';

/**
 * Lists the store failures that could be behind uneven or missing leaders and replicas. They are checked before PD's
 * scheduler configuration is changed. This takes one query to PD, plus one to the host if a single host runs all nodes.
 * A store that turns out to be affected gets its own ticket.
 */
export function listUpstreamCandidates(state: TikvState): readonly CandidateCause<TikvState>[] {
  const host = buildSingleHostQuery(state);
  const queries = [...(host ? [host] : []), buildStoresQuery()];
  const candidate = (name: string, claim: string, assess: (facts: TikvFacts) => Assessment) => ({
    cause: { class: name, target: 'cluster' },
    claim,
    queries,
    assess,
  });
  return [
    candidate('process-dead', 'a store died', (facts) => assessProcesses(facts, 'exited')),
    candidate('process-frozen', 'a store is frozen', (facts) => assessProcesses(facts, 'paused')),
    candidate('link-loss', 'a store is cut off from the network', assessLinks),
  ];
}

function buildSingleHostQuery(state: TikvState) {
  const [question, ...others] = getProcessManager(state).listStatusQueries();
  return question && others.length === 0 ? question : null;
}

function assessProcesses(facts: TikvFacts, wrong: ProcessStatus['state']): Assessment {
  const host = buildSingleHostQuery(facts.state);
  const hosts = host ? getReportedStatuses(facts, getProcessManager(facts.state), host) : getStatusesFromState(facts);
  if (!hosts.value) return assessByHeartbeats(facts) ?? unanswered(0.2, hosts);
  const hit = [...hosts.value].filter(([, { state }]) => state === wrong);
  if (hit.length === 0)
    return refuted(`none of the ${hosts.value.size} nodes has the process status "${wrong}"`, {
      against: [hosts.id, ...(host ? [] : [getEvidenceId(facts, buildStoresQuery())])],
    });
  return open(0.4, hit.map(([node, status]) => `${node} ${describeProcessStatus(status)}`).join(', '), {
    for: [hosts.id],
  });
}

/** Returns the process statuses from the cluster state. Each host was already queried when that state was collected. */
function getStatusesFromState({ state, stateId: id }: TikvFacts): ReportedFact<ReadonlyMap<string, ProcessStatus>> {
  const nodes = [...state.health.pd, ...state.health.stores];
  const hidden = nodes.map(({ witness }) => witness).find(({ known }) => !known);
  if (hidden && !hidden.known) return { value: null, id, why: hidden.reason, isUnavailable: isUnavailable(hidden) };
  const known = nodes.flatMap(({ name, witness }) => (witness.known ? [[name, witness.value] as const] : []));
  return { value: new Map(known), id, why: '' };
}

/** Only a running process sends heartbeats. Returns `null` if any store lacks a fresh one. */
function assessByHeartbeats(facts: TikvFacts): Assessment | null {
  const storesEvidenceId = getEvidenceId(facts, buildStoresQuery());
  const { state, stateId } = facts;
  const hasFreshHeartbeats = state.health.stores.every(({ name }) => isUp(state, name));
  if (storesEvidenceId === null || !hasFreshHeartbeats) return null;
  return refuted('PD has recent heartbeats from every store, so all stores are running', {
    against: [storesEvidenceId, stateId],
  });
}

function assessLinks(facts: TikvFacts): Assessment {
  const { state, stateId } = facts;
  const storesEvidenceId = getEvidenceId(facts, buildStoresQuery());
  const unheard = state.health.stores.filter(({ name }) => !isUp(state, name));
  if (storesEvidenceId === null) return open(0.2, "PD's store list has not been queried yet");
  if (unheard.length === 0)
    return refuted('PD has recent heartbeats from every store', { against: [storesEvidenceId, stateId] });
  return open(0.4, `PD does not report ${unheard.map(({ name }) => name).join(', ')} as Up with a recent heartbeat`, {
    for: [stateId],
  });
}
