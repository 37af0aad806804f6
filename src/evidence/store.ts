/**
 * Stores the content of evidence: transcripts, command output and HTTP responses, all already redacted. Content is
 * addressed by its hash, so a retried activity creates no duplicates and a Temporal history needs only the hash.
 */
export interface EvidenceStore {
  /** Stores the content of one piece of evidence. This is idempotent. Text is stored as UTF-8. */
  put(body: string | Uint8Array): Promise<StoredBody>;
  /** Throws `MEDIC_EVIDENCE_MISSING`, or `MEDIC_EVIDENCE_CORRUPT` if the body no longer matches its hash. */
  get(sha256: string): Promise<string>;
  /** Checks whether a body with this hash exists. Does not verify its integrity. */
  has(sha256: string): Promise<boolean>;
}

/** Address of a stored body: its hash in lower-case hexadecimal, and its size in bytes. */
export interface StoredBody {
  readonly sha256: string;
  readonly bytes: number;
}
