import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import type { EvidenceId, Target } from '../../../src/domain/ids.js';
import type { Facts } from '../../../src/subject/candidate.js';
import { gatherNodeFacts, type NodeFacts } from '../../shared/processes/assess.js';
import { getReportedLog } from '../../shared/processes/reported.js';
import { getProcessCommands, getProcessManager } from '../processes.js';
import { findNode, isResponding } from '../state/lookup.js';
import type { RedisState } from '../state.js';

export type RedisFacts = Facts<RedisState>;

/**
 * Collects the facts about one server or Sentinel: its process status from the host, and whether it responds to Medic's
 * client.
 */
export function getNodeFacts(facts: RedisFacts, node: Target): NodeFacts {
  const { state } = facts;
  const found = findNode(state, node);
  return gatherNodeFacts(facts, {
    node,
    manager: getProcessManager(state),
    commands: getProcessCommands(state, node),
    sampled: found?.witness,
    doesAnswer: found !== null && isResponding(found),
  });
}

/** Returns the last lines of a node's log. */
export const getNodeLog = (facts: RedisFacts, node: Target) =>
  getReportedLog(facts, getProcessManager(facts.state), getProcessCommands(facts.state, node).log);

/**
 * Returns the ID under which a query's response is stored, so that a diagnosis can cite it as evidence. Returns `null`
 * if the query did not succeed.
 */
export function getEvidenceId(facts: RedisFacts, call: HttpCall): EvidenceId | null {
  const answer = facts.getResponse(call);
  return answer && answer.evidence.exit === 200 ? answer.evidence.id : null;
}
