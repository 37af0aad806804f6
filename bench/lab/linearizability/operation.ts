/** A write to one key. */
export interface WriteOperation {
  readonly kind: 'write';
  readonly key: string;
  readonly value: string;
  readonly calledAt: number;
  /**
   * Time at which the write returned, or `null` if its outcome is unknown. Such a write may take effect at any time
   * after the call, or never.
   */
  readonly returnedAt: number | null;
}

/** A completed read of one key. Reads with no response carry no information and are not recorded. */
export interface ReadOperation {
  readonly kind: 'read';
  readonly key: string;
  /** The value that was read, or `null` if the key did not exist. */
  readonly value: string | null;
  readonly calledAt: number;
  readonly returnedAt: number;
}

/**
 * A client operation and its result. All clients in a history share one clock. The call was made at or after
 * `calledAt`, and the response arrived at or before `returnedAt`. Equal times count as overlapping.
 */
export type Operation = WriteOperation | ReadOperation;

/** Formats an operation, such as `write "v7" 120.5..131`. */
export function formatOperation({ kind, value, calledAt, returnedAt }: Operation): string {
  const what = value === null ? 'nothing' : JSON.stringify(value);
  return `${kind} ${what} ${round(calledAt)}..${returnedAt === null ? '?' : round(returnedAt)}`;
}

const round = (at: number): number => Math.round(at * 1_000) / 1_000;
