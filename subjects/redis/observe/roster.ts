import type { Target } from '../../../src/domain/ids.js';
import type { ObservationTier } from '../../../src/subject/observer.js';
import type { NodeObservation, NodePoller, StoredNode } from './node.js';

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

/** Maximum number of discovery rounds. Sentinels report servers, which report further servers. */
const MAX_DISCOVERY_ROUNDS = 4;
/** Maximum number of nodes. A larger deployment cannot be polled every few seconds. */
const MAX_NODES = 1_000;
/** A server is considered decommissioned once it has been unresponsive for this long and no node reports it. */
const FORGOTTEN_AFTER_MS = 24 * 3_600_000;

export function createRoster({ given, kept, createPoller, clock }: RosterOptions): Roster {
  const nodes = new Map<string, NodePoller>();
  const meet = (address: string) => {
    if (nodes.has(address) || nodes.size >= MAX_NODES || !/^\S+:\d+$/.test(address)) return;
    nodes.set(address, createPoller(kept.find((one) => one.address === address) ?? buildUnknownNode(address)));
  };
  for (const address of [...given, ...kept.map((one) => one.address)]) meet(address);

  function forget(observations: readonly NodeObservation[]): void {
    const named = new Set([...given, ...observations.flatMap(({ names }) => names.map((one) => one.address))]);
    for (const { address, reach } of observations) {
      if (named.has(address) || reach.kind !== 'silent') continue;
      if (clock() - Date.parse(reach.since) < FORGOTTEN_AFTER_MS) continue;
      nodes.get(address)?.connection.close();
      nodes.delete(address);
    }
  }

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
      forget([...observations.values()]);
      return [...observations.values()];
    },
    close() {
      for (const { connection } of nodes.values()) connection.close();
    },
  };
}

const buildUnknownNode = (address: Target): StoredNode => ({ address, kind: null, before: null, settings: null });
