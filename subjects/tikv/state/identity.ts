import type { ApprovalFact } from '../../../src/domain/approval/proposal.js';
import type { Target } from '../../../src/domain/ids.js';
import type { TikvState } from '../state.js';
import { findPdMember, findStore, getProcessStatus } from './lookup.js';

/**
 * Returns the facts that identify a node: its ID in PD and its process start time. If PD itself is down, the ID is
 * `unknown` and the process status alone identifies the process.
 */
export function getIdentityFacts(state: TikvState, target: Target): readonly ApprovalFact[] {
  const processStatus = getProcessStatus(state, target);
  const store = findStore(state, target);
  const role = store ? 'store' : findPdMember(state, target) ? 'pd' : 'none';
  const id = store?.pd.known ? (store.pd.value?.id ?? 'not listed') : 'unknown';
  return [
    buildEqualityFact('target', `${target} (${role})`),
    ...(store ? [buildEqualityFact('store id', id)] : []),
    buildEqualityFact(
      'process',
      processStatus.known ? `${processStatus.value.state}, started ${processStatus.value.startedAt}` : 'unknown',
    ),
    ...(processStatus.known
      ? [buildEqualityFact('stopped by request', String(processStatus.value.stoppedByRequest))]
      : []),
  ];
}

const buildEqualityFact = (fact: string, value: string): ApprovalFact => ({ fact, value, compare: 'equal' });
