import type { Target } from '../../../src/domain/ids.js';
import type { Tier } from '../../../src/subject/protocol.js';
import type { Kept, Node, NodeLook } from './node.js';

export interface RosterOptions {
  /** Those that medic.yaml names are never forgotten. */
  readonly given: readonly string[];
  readonly kept: readonly Kept[];
  readonly watch: (kept: Kept) => Node;
  /** Epoch ms. */
  readonly clock: () => number;
}

/** Who is there: the addresses that were given, and all that they name. */
export interface Roster {
  /** Asks everybody, at the first time and later also whoever is new. */
  look(tier: Tier, signal?: AbortSignal): Promise<readonly NodeLook[]>;
  node(address: string): Node | undefined;
  close(): void;
}

/** Sentinels name servers, which name others. */
const ROUNDS = 4;
/** More are no Redis that one looks at each few seconds. */
const MOST_NODES = 1_000;
/** A server that is silent for so long and that nobody names was taken away. */
const FORGOTTEN_AFTER_MS = 24 * 3_600_000;

export function createRoster({ given, kept, watch, clock }: RosterOptions): Roster {
  const nodes = new Map<string, Node>();
  const meet = (address: string) => {
    if (nodes.has(address) || nodes.size >= MOST_NODES || !/^\S+:\d+$/.test(address)) return;
    nodes.set(address, watch(kept.find((one) => one.address === address) ?? stranger(address)));
  };
  for (const address of [...given, ...kept.map((one) => one.address)]) meet(address);

  function forget(looks: readonly NodeLook[]): void {
    const named = new Set([...given, ...looks.flatMap(({ names }) => names.map((one) => one.address))]);
    for (const { address, reach } of looks) {
      if (named.has(address) || reach.kind !== 'silent') continue;
      if (clock() - Date.parse(reach.since) < FORGOTTEN_AFTER_MS) continue;
      nodes.get(address)?.connection.close();
      nodes.delete(address);
    }
  }

  return {
    node: (address) => nodes.get(address),
    async look(tier, signal) {
      const looks = new Map<string, NodeLook>();
      for (let round = 0; round < ROUNDS; round += 1) {
        const due = [...nodes].filter(([address]) => !looks.has(address));
        if (due.length === 0) break;
        const fresh = await Promise.all(due.map(([, node]) => node.look(tier, signal)));
        for (const look of fresh) looks.set(look.address, look);
        for (const { address } of fresh.flatMap(({ names }) => names)) meet(address);
      }
      forget([...looks.values()]);
      return [...looks.values()];
    },
    close() {
      for (const { connection } of nodes.values()) connection.close();
    },
  };
}

const stranger = (address: Target): Kept => ({ address, kind: null, before: null, settings: null });
