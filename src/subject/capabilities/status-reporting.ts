/** Optional details about client impact and monitoring coverage. */
export interface StatusReporting<P> {
  /**
   * Summarises in one line how clients are being served compared with normal. `null` or omitted if there is no such
   * data.
   */
  clients?(state: P): string | null;
  /** Lists the sources that gave no data in this sample, the most important first. */
  missingSources?(state: P): readonly MissingSource[];
}

/** A source of data that could not be read. */
export interface MissingSource {
  /** For example `the status port of tikv-2`. */
  readonly name: string;
  readonly reason: string;
  /** Medic has no access to the source, as opposed to a source that failed. */
  readonly unavailable: boolean;
}
