import type { ApprovalFact } from '../../../src/domain/approval/proposal.js';
import type { Target } from '../../../src/domain/ids.js';
import type { RedisState } from '../state.js';
import { findSettingChange, getTargetServer } from './changes.js';
import { findServer, getLastInfo, getProcessStatus } from './lookup.js';

/**
 * Returns the facts about a server that must stay the same for a repair's approval to remain valid, including its role
 * and its process. The process is identified by the status that the host reports, or by the server's run ID if that
 * status is unknown.
 */
export function getIdentityFacts(state: RedisState, target: Target): readonly ApprovalFact[] {
  const name = getTargetServer(target);
  const server = findServer(state, name);
  const info = server && getLastInfo(server);
  const processStatus = getProcessStatus(state, name);
  const change = findSettingChange(state, target);
  const process = processStatus.known
    ? `${processStatus.value.state}, started ${processStatus.value.startedAt}`
    : (info?.runId ?? 'unknown');
  return [
    buildEqualityFact('target', `${name} (${info?.role ?? 'no server of data'})`),
    buildEqualityFact('process', process),
    ...(processStatus.known
      ? [buildEqualityFact('stopped by request', String(processStatus.value.stoppedByRequest))]
      : []),
    ...(change ? [buildEqualityFact(change.name, change.now)] : []),
  ];
}

const buildEqualityFact = (fact: string, value: string): ApprovalFact => ({ fact, value, compare: 'equal' });
