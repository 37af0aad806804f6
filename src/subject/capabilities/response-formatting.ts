import type { Call } from '../../domain/diagnosis/query.js';

/** Optional processing of query responses before they are shown or stored. */
export interface ResponseFormatting {
  /**
   * Summarises a response in one line for the model's input, the timeline and the CLI, for example `tikv-2 exited 137,
   * died`. Called only for successful responses (exit 0 or HTTP 2xx). If `null` or omitted, the response's first line
   * is used.
   */
  describeResponse?(call: Call, body: string): string | null;
  /**
   * Redacts customer data from a response before it is shown or stored. Omitted if responses contain no customer data.
   */
  maskResponse?(call: Call, body: string): string;
  /**
   * Extracts the important lines of a long response, most informative first. About 1 KiB is shown. Called under the
   * same conditions as `describeResponse`. If `null` or omitted, the first and last lines are used.
   */
  condenseResponse?(call: Call, body: string): string | null;
}
