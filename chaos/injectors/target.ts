import { createHash } from 'node:crypto';
import type { NodeReport } from '../../lab/labd/report.js';
import { MedicError } from '../../src/domain/errors.js';
import type { TargetSelector } from '../protocol.js';

export type LabNode = NodeReport<string>;

/**
 * Chooses a running node: the one that the selector names, the one that its seed picks, or else the busiest.
 *
 * @param countLeaders - Ranks the nodes by name. Without it, the first node counts as the busiest.
 * @throws MedicError `MEDIC_CHAOS_TARGET` if there is no such node.
 */
export async function chooseNode(
  nodes: readonly LabNode[],
  role: string,
  selector: TargetSelector,
  countLeaders?: () => Promise<ReadonlyMap<string, number>>,
): Promise<LabNode> {
  const running = nodes.filter((node) => node.role === role && node.state === 'running');
  const counts = selector.pick === 'most-leaders' ? await countLeaders?.() : undefined;
  const found =
    selector.pick === 'named'
      ? running.find(({ name }) => name === selector.name)
      : selector.pick === 'seeded'
        ? pickBySeed(running, selector)
        : pickHighest(running, (name) => counts?.get(name) ?? 0);
  if (found) return found;
  const what = selector.pick === 'named' ? `${selector.name} is not a running ${role}` : `no ${role} is running`;
  const names = running.map(({ name }) => name).join(', ');
  throw new MedicError('MEDIC_CHAOS_TARGET', `${what}; running: ${names || 'none'}`);
}

/** Each node's rank is independent of the others, so removing a node that was not chosen does not change the choice. */
export function pickBySeed<T extends { name: string }>(nodes: readonly T[], selector: TargetSelector): T | undefined {
  const seed = selector.pick === 'seeded' ? selector.seed : 0;
  return pickHighest(nodes, (name) => createHash('sha256').update(`${seed}/${name}`).digest().readUInt32BE(0));
}

const pickHighest = <T extends { name: string }>(nodes: readonly T[], rank: (name: string) => number): T | undefined =>
  nodes.toSorted((a, b) => rank(b.name) - rank(a.name) || a.name.localeCompare(b.name))[0];
