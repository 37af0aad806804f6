import { isNotAvailable } from '../../../src/domain/diagnosis/evidence.js';
import type { Call, ShellCall } from '../../../src/domain/diagnosis/query.js';
import type { EvidenceId, Target } from '../../../src/domain/ids.js';
import { getValueOrNull } from '../../../src/domain/monitor/reading.js';
import type { Facts } from '../../../src/subject/candidate.js';
import { gatherNodeFacts, type NodeFacts } from '../../shared/processes/assess.js';
import type { LogTail } from '../../shared/processes/manager.js';
import {
  getReportedLog,
  getReportedStatus,
  getReportedStatuses,
  type ReportedFact,
} from '../../shared/processes/reported.js';
import type { ProcessStatus } from '../../shared/processes/status.js';
import { getProcessCommands, getProcessManager } from '../processes.js';
import { buildStatusPortQuery } from '../services.js';
import { parseReachability } from '../state/format.js';
import { findPdMember, findStore, isResponding } from '../state/lookup.js';
import type { Reachability, TikvState } from '../state.js';

export type TikvFacts = Facts<TikvState>;

/** Returns one node's process status as reported by its host. */
export const getHostReport = (facts: TikvFacts, node: Target): ReportedFact<ProcessStatus> =>
  getReportedStatus(facts, getProcessManager(facts.state), getProcessCommands(facts.state, node).status);

/** Collects what the host and the cluster state show about a store or a PD member. */
export function getNodeFacts(facts: TikvFacts, node: Target): NodeFacts {
  const { state } = facts;
  const member = findPdMember(state, node);
  const port = member ? { value: getValueOrNull(member.reach), id: null } : getStatusPortReport(facts, node);
  return gatherNodeFacts(facts, {
    node,
    manager: getProcessManager(state),
    commands: getProcessCommands(state, node),
    sampled: (member ?? findStore(state, node))?.witness,
    doesAnswer: port.value !== null && isResponding(port.value),
    answerId: port.id,
  });
}

/** Returns the process statuses of all nodes, as reported by the single host that runs them. */
export const getSingleHostReport = (
  facts: TikvFacts,
  question: ShellCall,
): ReportedFact<ReadonlyMap<Target, ProcessStatus>> =>
  getReportedStatuses(facts, getProcessManager(facts.state), question);

/** Returns the tail of a node's log. */
const getNodeLog = (facts: TikvFacts, node: Target): ReportedFact<LogTail> =>
  getReportedLog(facts, getProcessManager(facts.state), getProcessCommands(facts.state, node).log);

/** Returns the result of the query to a node's status port. */
export function getStatusPortReport(facts: TikvFacts, node: Target): ReportedFact<Reachability> {
  const answer = facts.getResponse(buildStatusPortQuery(node));
  if (!answer) return { value: null, id: null, why: 'the status port has not been checked yet' };
  const { id, exit, durationMs, failure } = answer.evidence;
  if (isNotAvailable(failure)) return { value: null, id: null, why: 'the status port could not be checked' };
  const value: Reachability =
    exit === null ? parseReachability(failure ?? 'no response') : { kind: 'answers', status: exit, ms: durationMs };
  return { value, id, why: '' };
}

/**
 * Checks whether the log ends without a shutdown message. This is only supporting evidence, because a log shows only
 * what the process chose to write.
 */
export function classifyLogEnding(facts: TikvFacts, node: Target): ReportedFact<'ends abruptly' | 'logs a shutdown'> {
  const { value, id } = getNodeLog(facts, node);
  if (!value || value.lines.length === 0) return { value: null, id: null, why: 'no log is available' };
  const hasShutdownMessage = value.lines.some((line) =>
    /\b(SIGTERM|SIGINT|shutting down|stopped gracefully|exiting)\b/i.test(line),
  );
  return { value: hasShutdownMessage ? 'logs a shutdown' : 'ends abruptly', id, why: '' };
}

/**
 * Returns the ID under which a query's response is stored, so that a diagnosis can cite it as evidence. Returns `null`
 * if the query did not succeed.
 */
export function getEvidenceId(facts: TikvFacts, call: Call): EvidenceId | null {
  const answer = facts.getResponse(call);
  return answer && answer.evidence.exit === 200 ? answer.evidence.id : null;
}
