import type { BasisFact } from '../../../src/domain/approval/proposal.js';
import type { Target } from '../../../src/domain/ids.js';
import type { RedisState } from '../picture.js';
import { findSettingChange, serverIn } from './changes.js';
import { lastInfo, serverNamed, getProcessStatus } from './look-up.js';

/**
 * Identifies a server by its role and its process. The process is identified by the host's status, or otherwise by the
 * server's run ID.
 */
export function getIdentityFacts(picture: RedisState, target: Target): readonly BasisFact[] {
  const name = serverIn(target);
  const server = serverNamed(picture, name);
  const info = server && lastInfo(server);
  const witness = getProcessStatus(picture, name);
  const change = findSettingChange(picture, target);
  const process = witness.known
    ? `${witness.value.state}, started ${witness.value.startedAt}`
    : (info?.runId ?? 'unknown');
  return [
    equal('target', `${name} (${info?.role ?? 'no server of data'})`),
    equal('process', process),
    ...(witness.known ? [equal('stopped by request', String(witness.value.stoppedByRequest))] : []),
    ...(change ? [equal(change.name, change.now)] : []),
  ];
}

const equal = (fact: string, value: string): BasisFact => ({ fact, value, compare: 'equal' });
