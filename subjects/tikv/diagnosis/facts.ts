import type { Call } from '../../../src/domain/diagnosis/query.js';
import type { EvidenceId, Target } from '../../../src/domain/ids.js';
import { formatPreciseAge } from '../../../src/domain/text/age.js';
import type { Facts } from '../../../src/subject/candidate.js';
import { getReportedStatus, type ReportedFact } from '../../shared/processes/reported.js';
import { describeProcessStatus, type ProcessStatus } from '../../shared/processes/status.js';
import { getProcessCommands, getProcessManager } from '../processes.js';
import { buildStatusPortQuery, buildStoreQuery, getPdStoreId } from '../services.js';
import { getAgeMs, getTimings } from '../state/lookup.js';
import type { Reachability, TikvState } from '../state.js';

export type TikvFacts = Facts<TikvState>;

export const getHostReport = (facts: TikvFacts, node: Target): ReportedFact<ProcessStatus> =>
  getReportedStatus(facts, getProcessManager(facts.state), getProcessCommands(facts.state, node).status);

export function getStatusPortReport(facts: TikvFacts, node: Target): ReportedFact<Reachability> {
  const answer = facts.getResponse(buildStatusPortQuery(node));
  if (!answer) return { value: null, id: null, why: 'the status port has not been checked yet' };
  const { id, exit, durationMs, failure = 'no response', unavailable, connection } = answer.evidence;
  if (unavailable) return { value: null, id: null, why: 'the status port could not be checked' };
  const value: Reachability =
    exit === null
      ? (connection ?? { kind: 'broken', why: failure })
      : { kind: 'answers', status: exit, ms: durationMs };
  return { value, id, why: '' };
}

export function getEvidenceId(facts: TikvFacts, call: Call): EvidenceId | null {
  const answer = facts.getResponse(call);
  return answer && answer.evidence.exit === 200 ? answer.evidence.id : null;
}

export const citeResponses = (facts: TikvFacts, ...calls: readonly Call[]) => [
  facts.stateId,
  ...calls.map((call) => getEvidenceId(facts, call)),
];

export const listStoreQueries = (state: TikvState, store: Target): readonly Call[] => [
  getProcessCommands(state, store).status,
  buildStatusPortQuery(store),
  buildStoreQuery(getPdStoreId(state, store)),
];

export const describeHostStatus = (store: Target, processStatus: ProcessStatus): string =>
  `the host shows ${store} ${describeProcessStatus(processStatus)}`;

/** Also true if the process started after the cluster state was collected. */
export function isInStartupGrace(state: TikvState, { startedAt }: ProcessStatus): boolean {
  return getAgeMs(state, startedAt) <= 2 * getTimings(state).storeHeartbeatMs;
}

export function describeStartupGrace(state: TikvState, store: Target, { startedAt }: ProcessStatus): string {
  return `${store} started ${formatPreciseAge(getAgeMs(state, startedAt))} ago and its first heartbeat is not due yet`;
}
