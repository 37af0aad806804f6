import type { LimiterLab } from '../../lab/limiter/client.js';
import type { LimiterRole } from '../../lab/limiter/topology.js';
import { MedicError } from '../../src/domain/errors.js';
import type { TargetSelector } from '../protocol.js';
import { runRedisCommand } from './own-lab.js';

/**
 * Chooses a running node with the given role. If the selector does not name a node, the choice for Redis is the
 * primary. For other roles, the seed determines the node, or the first node is used if there is no seed.
 *
 * @throws MedicError `MEDIC_CHAOS_TARGET` if there is no such node.
 */
export async function chooseNode(lab: LimiterLab, role: LimiterRole, selector: TargetSelector): Promise<string> {
  const running = (await lab.ps()).filter((node) => node.role === role && node.state === 'running');
  const names = running.map(({ name }) => name);
  const found = await selectName(lab, names, selector);
  if (found !== undefined && names.includes(found)) return found;
  const requestedName = selector.pick === 'named' ? selector.name : role;
  throw new MedicError(
    'MEDIC_CHAOS_TARGET',
    `no ${requestedName} is running; running nodes: ${names.join(', ') || 'none'}`,
  );
}

async function selectName(
  lab: LimiterLab,
  names: readonly string[],
  selector: TargetSelector,
): Promise<string | undefined> {
  if (selector.pick === 'named') return selector.name;
  if (names[0]?.startsWith('redis')) return findPrimary(lab, names);
  return names[selector.pick === 'seeded' ? selector.seed % names.length : 0];
}

async function findPrimary(lab: LimiterLab, names: readonly string[]): Promise<string | undefined> {
  for (const name of names) if ((await runRedisCommand(lab, name, 'ROLE'))[0] === 'master') return name;
  return undefined;
}
