/** A store's metadata about its peer of a region, written atomically with the Raft log. */
export interface PeerRecord {
  /**
   * ID of the newest peer of the region on this store. Peer IDs only increase, so a message for a lower ID is addressed
   * to an older peer.
   */
  readonly peer: number;
  /**
   * The version (`conf_ver`) of a membership configuration that included the peer. If a newer configuration does not
   * include the peer, the peer was removed.
   */
  readonly since: number;
  /** Set if the peer and its data were removed (TiKV: `PeerState::Tombstone`). */
  readonly gone?: true;
}

export function encodePeerRecord(note: PeerRecord): string {
  return JSON.stringify(note);
}

/**
 * Parses a stored peer record.
 *
 * @throws SyntaxError if the text was not produced by {@link encodePeerRecord}.
 */
export function decodePeerRecord(text: string): PeerRecord {
  return JSON.parse(text) as PeerRecord;
}
