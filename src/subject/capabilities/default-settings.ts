import type { NonDefaultSetting } from '../../domain/diagnosis/memory.js';
import type { HttpCall } from '../../domain/diagnosis/query.js';

/** Optional detection of settings that differ from the defaults. */
export interface DefaultSettings {
  /** Queries that reveal the service's non-default settings. Omitted if the service does not report them. */
  readonly defaultSettings?: DefaultSettingsCheck;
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
