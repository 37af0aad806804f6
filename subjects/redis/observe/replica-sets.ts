import type { Target } from '../../../src/domain/ids.js';

export interface ReplicationMember {
  readonly name: Target;
  /** IDs of the replication streams that the server's data comes from. Empty if the server is not responding. */
  readonly streams: readonly string[];
  /** The primary that the server replicates from. */
  readonly primary: Target | null;
}

/**
 * Groups the servers that hold the same data into replica sets. Each set is named after its first known primary and
 * keeps that name after a failover. An unresponsive server stays in its set.
 */
export function createReplicaSetGrouper(): (copies: readonly ReplicationMember[]) => ReadonlyMap<Target, Target> {
  const ofStream = new Map<string, Target>();
  const ofServer = new Map<Target, Target>();
  return (members) => {
    // Primaries are handled first, because a replica that has no data yet is assigned to its primary's set.
    for (const { name, streams, primary } of [...members].sort(comparePrimariesFirst)) {
      const known = streams.map((stream) => ofStream.get(stream)).find((set) => set !== undefined);
      const set = (primary && ofServer.get(primary)) ?? known ?? ofServer.get(name) ?? primary ?? name;
      ofServer.set(name, set);
      for (const stream of streams) ofStream.set(stream, set);
    }
    return new Map(ofServer);
  };
}

const comparePrimariesFirst = (a: ReplicationMember, b: ReplicationMember): number =>
  Number(a.primary !== null) - Number(b.primary !== null);
