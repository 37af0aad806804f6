/** A store's metadata about its peer of a region, written atomically with the Raft log. */
export interface PeerNote {
  /** ID of the newest peer of the region on this store. IDs increase, so any other peer named in a message is older. */
  readonly peer: number;
  /**
   * The `conf_ver` of a configuration that included the peer. A newer configuration without the peer means that it was
   * removed.
   */
  readonly since: number;
  /** Set if the peer and its data were removed (TiKV: `PeerState::Tombstone`). */
  readonly gone?: true;
}

export function encodeNote(note: PeerNote): string {
  return JSON.stringify(note);
}

/** @throws SyntaxError if the text was not produced by {@link encodeNote}. */
export function decodeNote(text: string): PeerNote {
  return JSON.parse(text) as PeerNote;
}
