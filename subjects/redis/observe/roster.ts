import type { Target } from '../../../src/domain/ids.js';
import type { ObservationTier } from '../../../src/subject/observer.js';
import type { NodeObservation, NodePoller, StoredNode } from './node.js';
import { createRemovalTracker } from './removals.js';

export interface RosterOptions {
  /** Addresses from medic.yaml, which are never removed from the list of known nodes. */
  readonly given: readonly string[];
  readonly kept: readonly StoredNode[];
  /** Maps a node's former address to its current address, for example after a pod gets a new IP address. */
  readonly relocate?: (address: string) => string;
  readonly createPoller: (kept: StoredNode) => NodePoller;
  readonly clock: () => number;
}

/** Sentinels report servers, servers report their replicas, and replicas may have replicas of their own. */
const MAX_DISCOVERY_ROUNDS = 6;
/** Maximum number of nodes. A larger deployment cannot be polled every few seconds. */
const MAX_NODES = 1_000;

export type Roster = ReturnType<typeof createRoster>;

/** Tracks the known nodes, which are the configured addresses and every node that they report. */
export function createRoster(options: RosterOptions) {
  const { given, kept, createPoller, clock, relocate = (address) => address } = options;
  const nodes = new Map<string, NodePoller>();
  let previous: readonly NodeObservation[] = [];
  const meet = (reported: string, stored = kept.find((one) => one.address === reported)) => {
    const address = relocate(reported);
    if (nodes.has(address) || nodes.size >= MAX_NODES || !/^\S+:[1-9]\d*$/.test(address)) return;
    nodes.set(address, createPoller({ ...(stored ?? buildUnknownNode(address)), address }));
  };
  for (const address of [...given, ...kept.map((one) => one.address)]) meet(address);

  const findRemoved = createRemovalTracker(given, clock);

  /** The old address of a node that has moved may be reassigned to another program. */
  function followMovedNodes(): void {
    const moved = [...nodes].filter(([address]) => relocate(address) !== address);
    for (const [address, { connection }] of moved) {
      connection.close();
      nodes.delete(address);
    }
    for (const [address] of moved) {
      const last = previous.find((one) => one.address === address);
      meet(address, last && { ...buildUnknownNode(address), kind: last.kind, before: last.before });
    }
  }

  return {
    node: (address: string) => nodes.get(address),
    /** Queries all known nodes, and then any nodes that are newly discovered. */
    async poll(tier: ObservationTier, signal?: AbortSignal) {
      followMovedNodes();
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
      previous = [...observations.values()];
      return previous;
    },
    close() {
      for (const { connection } of nodes.values()) connection.close();
    },
  };
}

const buildUnknownNode = (address: Target): StoredNode => ({ address, kind: null, before: null, settings: null });
