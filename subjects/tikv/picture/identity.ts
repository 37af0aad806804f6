import type { BasisFact } from '../../../src/domain/approval/proposal.js';
import type { Target } from '../../../src/domain/ids.js';
import type { TikvState } from '../picture.js';
import { pdNamed, storeNamed, getProcessStatus } from './look-up.js';

/**
 * Returns the facts that identify a node: its ID in PD and its process start time. If PD itself is down, the ID is
 * `unknown` and the process status alone identifies the process.
 */
export function getIdentityFacts(picture: TikvState, target: Target): readonly BasisFact[] {
  const witness = getProcessStatus(picture, target);
  const store = storeNamed(picture, target);
  const role = store ? 'store' : pdNamed(picture, target) ? 'pd' : 'none';
  const id = store?.pd.known ? (store.pd.value?.id ?? 'not listed') : 'unknown';
  return [
    equal('target', `${target} (${role})`),
    ...(store ? [equal('store id', id)] : []),
    equal('process', witness.known ? `${witness.value.state}, started ${witness.value.startedAt}` : 'unknown'),
    ...(witness.known ? [equal('stopped by request', String(witness.value.stoppedByRequest))] : []),
  ];
}

const equal = (fact: string, value: string): BasisFact => ({ fact, value, compare: 'equal' });
