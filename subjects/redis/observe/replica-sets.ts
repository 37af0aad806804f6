import type { Target } from '../../../src/domain/ids.js';

export interface ReplicationMember {
  readonly name: Target;
  /** IDs of the replication streams that the server's data comes from. Empty if the server is not responding. */
  readonly streams: readonly string[];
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
    // Process each replica after its upstream server, because a replica without data is assigned to the upstream
    // server's set.
    const upstreams = new Map(members.map(({ name, primary }) => [name, primary]));
    const sorted = [...members].sort((a, b) => getDepth(a.name, upstreams) - getDepth(b.name, upstreams));
    for (const { name, streams, primary } of sorted) {
      const known = streams.map((stream) => ofStream.get(stream)).find((set) => set !== undefined);
      const set = (primary && ofServer.get(primary)) ?? known ?? ofServer.get(name) ?? primary ?? name;
      ofServer.set(name, set);
      for (const stream of streams) ofStream.set(stream, set);
    }
    return new Map(ofServer);
  };
}

/** Counts the servers upstream of this one. The count is capped, in case they replicate in a cycle. */
function getDepth(name: Target, upstreams: ReadonlyMap<Target, Target | null>): number {
  let depth = 0;
  for (let above = upstreams.get(name); above && depth < upstreams.size; above = upstreams.get(above)) depth += 1;
  return depth;
}
