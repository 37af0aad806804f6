import type { NonDefaultSetting } from '../domain/diagnosis/memory.js';
import type { HttpCall } from '../domain/diagnosis/query.js';

/** What Medic reads about a service, and how that is reported. `P` is the cluster state. */
export interface Sources<P> {
  /** Summarises the cluster state in at most 12 lines, for the model's input, the timeline and the CLI. */
  summary(state: P): readonly string[];
  /** Summarises in one line how clients are being served compared with normal. `null` if there is no such data. */
  clients?(state: P): string | null;
  /** Lists the sources that gave no data in this sample, the most important first. */
  missingSources?(state: P): readonly MissingSource[];
  /** Matches the usual alerts for this type of service, which then reach it without a `medic_subject` label. */
  readonly alertNames?: RegExp;
  readonly defaultSettings?: DefaultSettingsCheck;
}

/** A source of data that could not be read. */
export interface MissingSource {
  /** Display name of the source, such as `the status port of tikv-2`. */
  readonly name: string;
  readonly reason: string;
  /** True if Medic has no access to the source, and false if reading it failed. */
  readonly unavailable: boolean;
}

/** Read-only queries for a service's settings, and a function that finds non-default values in the responses. */
export interface DefaultSettingsCheck {
  readonly queries: readonly HttpCall[];
  /**
   * Lists the settings that differ from their defaults.
   *
   * @param answers - Parsed JSON responses, in the order of `queries`.
   */
  compare(answers: readonly unknown[]): readonly Omit<NonDefaultSetting, 'history'>[];
}
