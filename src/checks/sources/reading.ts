export type SourceResult = SourceResponse | SourceFailure;

export type SourceReading = SourceResult & {
  /** When the read started, in epoch milliseconds. */
  readonly atMs: number;
  /** The time until the next regular read. */
  readonly intervalMs: number;
};

interface Attempt {
  /** Set if the read says nothing about the service, as when the login failed or the client is not installed. */
  readonly isInconclusive?: true;
}

export interface SourceResponse extends Attempt {
  readonly kind: 'response';
  /** The parsed body. `undefined` if the body is not usable. */
  readonly value: unknown;
  /** Describes an error status, such as `HTTP 503`, or a failure to parse the body. */
  readonly problem?: string;
  /** The HTTP status or the exit code. */
  readonly status?: number;
  /** The body. It is kept only if a check needs it. */
  readonly text?: string;
  readonly latencyMs?: number;
  readonly bytes?: number;
  /** When the values were measured, if that was before the read. It is set for metrics that come from Prometheus. */
  readonly measuredAtMs?: number;
  /** When the read started, if it was shared with another service. The next one is scheduled from then. */
  readonly atMs?: number;
  /** Set if a value is near its limit, so that the source is read more often. */
  readonly isUrgent?: boolean;
  /** The file systems that were measured, and why there may be others. */
  readonly fileSystems?: { readonly mounts: readonly string[]; readonly gaps: readonly string[] };
}

export interface SourceFailure extends Attempt {
  /** `unavailable` means that Medic has no access to the source, and `waiting` that a read is in progress. */
  readonly kind: 'failed' | 'unavailable' | 'waiting';
  readonly reason: string;
  /** Set if the response exceeded its size limit. Reading it again soon would be expensive, and would fail again. */
  readonly isTooLarge?: true;
  /** The system's code for a failed request, such as `ECONNREFUSED`. */
  readonly code?: string;
  /** Set if an earlier read got a response. */
  readonly hasResponded?: true;
}

export const failed = (reason: string, code?: string): SourceFailure => ({
  kind: 'failed',
  reason,
  ...(code && { code }),
});
export const inconclusive = (reason: string): SourceFailure => ({ kind: 'failed', reason, isInconclusive: true });
export const unavailable = (reason: string): SourceFailure => ({ kind: 'unavailable', reason });
