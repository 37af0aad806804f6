import { createHash } from 'node:crypto';
import type { NodeReport } from '../../lab/labd/report.js';
import { MedicError } from '../../src/domain/errors.js';
import type { TargetSelector } from '../protocol.js';

export interface TargetChoice {
  readonly selector: TargetSelector;
  /** All nodes in the lab. */
  readonly nodes: readonly NodeReport[];
  /** Returns PD's leader counts by store name. Called only if the target selector needs them. */
  readonly leaders: () => Promise<ReadonlyMap<string, number>>;
}

/**
 * Chooses the running store to target.
 *
 * @throws MedicError `MEDIC_CHAOS_TARGET` if the named node is not a running store, or no store is running.
 */
export async function chooseStore({ selector, nodes, leaders }: TargetChoice): Promise<NodeReport> {
  const running = nodes.filter(({ role, state }) => role === 'store' && state === 'running');
  const found =
    selector.pick === 'named'
      ? running.find(({ name }) => name === selector.name)
      : await pick({ selector, running, leaders });
  if (found) return found;
  const what = selector.pick === 'named' ? `${selector.name} is not a running store` : 'no store is running';
  throw new MedicError(
    'MEDIC_CHAOS_TARGET',
    `${what}; running: ${running.map(({ name }) => name).join(', ') || 'none'}`,
  );
}

interface PickOptions {
  readonly selector: Exclude<TargetSelector, { pick: 'named' }>;
  readonly running: readonly NodeReport[];
  readonly leaders: TargetChoice['leaders'];
}

async function pick({ selector, running, leaders }: PickOptions): Promise<NodeReport | undefined> {
  if (selector.pick === 'seeded') return pickBySeed(running, selector.seed);
  const counts = await leaders();
  return pickHighestRanked(running, ({ name }) => counts.get(name) ?? 0);
}

/** Picks a node deterministically from a seed. */
export const pickBySeed = <T extends Named>(nodes: readonly T[], seed: number): T | undefined =>
  pickHighestRanked(nodes, ({ name }) => hashRank(seed, name));

interface Named {
  readonly name: string;
}

/** Returns the highest-ranked node. Ties are broken by name, so that the choice is repeatable. */
function pickHighestRanked<T extends Named>(nodes: readonly T[], rank: (node: T) => number): T | undefined {
  const byName = [...nodes].sort((a, b) => a.name.localeCompare(b.name));
  return byName.reduce<T | undefined>((top, node) => (top && rank(top) >= rank(node) ? top : node), undefined);
}

/**
 * Computes a store's rank from a hash of the seed and its name. Each rank is independent of the other stores, so
 * removing a store that was not chosen does not change the choice.
 */
function hashRank(seed: number, name: string): number {
  return createHash('sha256').update(`${seed}/${name}`).digest().readUInt32BE(0);
}
