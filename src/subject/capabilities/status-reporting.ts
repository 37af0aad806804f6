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
  /** Display name of the source, such as `the status port of tikv-2`. */
  readonly name: string;
  readonly reason: string;
  /** True if Medic has no access to the source, and false if reading it failed. */
  readonly unavailable: boolean;
}
