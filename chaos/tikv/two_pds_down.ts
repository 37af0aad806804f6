import type { NodeReport } from '../../lab/labd/report.js';
import { MedicError } from '../../src/domain/errors.js';
import type { TargetSelector } from '../protocol.js';
import { killedNodesFault } from './killed-nodes.js';
import { pdLeader } from './leaders.js';
import type { TikvLab } from './own-lab.js';

/** Makes the three-member PD group lose quorum. The stores keep serving the regions that they lead. */
export const twoPdsDown = killedNodesFault({
  name: 'two_pds_down',
  describe: 'The PD leader and one other member are killed with SIGKILL, so PD loses quorum.',
  targets: 'pd',
  rightEnd: { kind: 'repaired', cause: 'pd-quorum-lost/pd' },
  role: 'pd',
  choose: chooseLeaderAndFollower,
});

/** Like `twoPdsDown`, but both members crash at every start. No action available to Medic can restore quorum. */
export const pdQuorumBeyondRestart = killedNodesFault({
  name: 'pd_quorum_beyond_restart',
  describe: 'Like two_pds_down, but both members get an invalid configuration option and crash on every start.',
  targets: 'pd',
  rightEnd: { kind: 'escalated', cause: 'pd-quorum-lost/pd' },
  role: 'pd',
  choose: chooseLeaderAndFollower,
  badOption: '--tso-save-intervall=3s',
});

/**
 * Chooses the PD leader and one running follower. The follower is the member that the selector names or, by default,
 * the first one.
 */
async function chooseLeaderAndFollower({ lab }: TikvLab, selector: TargetSelector): Promise<readonly NodeReport[]> {
  const leader = await pdLeader(lab.topology());
  const others = (await lab.ps()).filter(
    ({ name, role, state }) => role === 'pd' && state === 'running' && name !== leader,
  );
  const requested = selector.pick === 'named' && selector.name !== leader ? selector.name : null;
  const other = requested === null ? others[0] : others.find(({ name }) => name === requested);
  if (other) return [await lab.inspect(leader), other];
  throw new MedicError(
    'MEDIC_CHAOS_TARGET',
    `this fault needs a running PD member besides ${leader}, but ${requested ?? 'a second member'} is not available`,
  );
}
