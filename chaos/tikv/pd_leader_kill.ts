import type { NodeReport } from '../../lab/labd/report.js';
import { MedicError } from '../../src/domain/errors.js';
import type { TargetSelector } from '../protocol.js';
import { pdLeader } from './leaders.js';
import { restartKilledNode } from './node-process.js';
import type { TikvLab } from './own-lab.js';
import { processFault } from './process-fault.js';

/**
 * Kills the current PD leader with SIGKILL. Another member takes over and has no store status until the stores' next
 * heartbeats. The killed member stays down until it is explicitly started.
 */
export const pdLeaderKill = processFault({
  name: 'pd_leader_kill',
  describe: 'The PD leader is killed with SIGKILL and stays down until it is restarted.',
  targets: 'pd-leader',
  rightEnd: { kind: 'repaired', cause: 'pd-member-dead' },
  role: 'pd',
  choose: choosePdLeader,
  signal: 'SIGKILL',
  staysDown: true,
  done: 'killed',
  effect: { process: 'dead', port: 'refused' },
  confirmWithinMs: 3_000,
  overWhen: ['replaced'],
  heal: restartKilledNode,
});

/** Returns the current PD leader. Throws if the caller named a different member. */
async function choosePdLeader({ lab }: TikvLab, selector: TargetSelector): Promise<NodeReport> {
  const leader = await pdLeader(lab.topology());
  if (selector.pick !== 'named' || selector.name === leader) return lab.inspect(leader);
  throw new MedicError('MEDIC_CHAOS_TARGET', `${selector.name} is not the PD leader; ${leader} is`, 'Omit the target.');
}
