import type { Target } from '../../../src/domain/ids.js';
import type { ObservationTier } from '../../../src/subject/observer.js';
import type { NodeObservation, NodePoller, StoredNode } from './node.js';
import { createRemovalTracker } from './removals.js';

export interface RosterOptions {
  /** Addresses from medic.yaml, which are never removed from the list of known nodes. */
  readonly given: readonly string[];
  readonly kept: readonly StoredNode[];
  readonly createPoller: (kept: StoredNode) => NodePoller;
  /** Returns milliseconds since the epoch. */
  readonly clock: () => number;
}

/** The known nodes, which are the configured addresses and every node that they report. */
export interface Roster {
  /** Queries all known nodes, and then any nodes that are newly discovered. */
  poll(tier: ObservationTier, signal?: AbortSignal): Promise<readonly NodeObservation[]>;
  node(address: string): NodePoller | undefined;
  close(): void;
}

/** Maximum number of discovery rounds. Sentinels report servers, which report chains of replicas. */
const MAX_DISCOVERY_ROUNDS = 6;
/** Maximum number of nodes. A larger deployment cannot be polled every few seconds. */
const MAX_NODES = 1_000;

export function createRoster({ given, kept, createPoller, clock }: RosterOptions): Roster {
  const nodes = new Map<string, NodePoller>();
  const meet = (address: string) => {
    if (nodes.has(address) || nodes.size >= MAX_NODES || !/^\S+:[1-9]\d*$/.test(address)) return;
    nodes.set(address, createPoller(kept.find((one) => one.address === address) ?? buildUnknownNode(address)));
  };
  for (const address of [...given, ...kept.map((one) => one.address)]) meet(address);

  const findRemoved = createRemovalTracker({ given, clock });

  return {
    node: (address) => nodes.get(address),
    async poll(tier, signal) {
      const observations = new Map<string, NodeObservation>();
      for (let round = 0; round < MAX_DISCOVERY_ROUNDS; round += 1) {
        const due = [...nodes].filter(([address]) => !observations.has(address));
        if (due.length === 0) break;
        const fresh = await Promise.all(due.map(([, node]) => node.poll(tier, signal)));
        for (const observation of fresh) observations.set(observation.address, observation);
        for (const { address } of fresh.flatMap(({ names }) => names)) meet(address);
      }
      for (const address of findRemoved([...observations.values()])) {
        nodes.get(address)?.connection.close();
        nodes.delete(address);
        observations.delete(address);
      }
      return [...observations.values()];
    },
    close() {
      for (const { connection } of nodes.values()) connection.close();
    },
  };
}

const buildUnknownNode = (address: Target): StoredNode => ({ address, kind: null, before: null, settings: null });
