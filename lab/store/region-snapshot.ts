import type { Rows } from './kv.js';
import type { RegionMeta } from './layout.js';

/** The applied state of a region, with its metadata and data from the same point in time. */
export interface RegionSnapshot {
  readonly region: RegionMeta;
  readonly rows: Rows;
}

/**
 * Serialises a Raft snapshot. Metadata and data are stored in one string, so that a crash cannot leave one without the
 * other.
 */
export function encodeSnapshot(snapshot: RegionSnapshot): string {
  return JSON.stringify(snapshot);
}

/**
 * Parses the data of a Raft snapshot.
 *
 * @throws SyntaxError if the text was not produced by {@link encodeSnapshot}.
 */
export function decodeSnapshot(data: string): RegionSnapshot {
  return JSON.parse(data) as RegionSnapshot;
}
