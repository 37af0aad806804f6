import type { HttpCall } from '../domain/diagnosis/query.js';
import type { HttpClassifier } from '../policy/classifier.js';
import type { HttpResult } from '../subject/observer.js';
import type { ToolListing } from '../subject/queries.js';
import type { OpenSubject } from '../subject/type.js';

/**
 * An external system that can be queried about a service. Queries address it like one of the service's APIs, so they
 * are checked by policy, capped, redacted, stored and displayed like any other query.
 */
export interface Tool extends Pick<OpenSubject, 'checkAlerts'> {
  /** The name used in queries, such as `prometheus`. */
  readonly name: string;
  /** The `host:port`, used to recognize shell commands that contact the tool. Omitted if none can reach it. */
  readonly endpoint?: string;
  /** The requests that are allowed. Anything else is forbidden, even with approval. */
  readonly reads: readonly HttpClassifier[];
  /**
   * Paths that every ticket queries at its start. `{{target}}` is replaced with the broken component and `{{address}}`
   * with its address. If omitted, there are no initial queries.
   */
  readonly first?: readonly string[];
  /** The values of placeholders in `first` for a ticket that has none of its own. */
  readonly defaults?: Readonly<Record<string, string>>;
  /** Sends a request. A tool that filters a response first masks the `secrets` in it. Never throws. */
  request(call: HttpCall, signal?: AbortSignal, secrets?: readonly string[]): Promise<HttpResult>;
  /** Summarises a successful response in one line. Returns `null` to use the response's first line. */
  describe(call: HttpCall, body: string): string | null;
  /** Extracts the important lines of a long response. Returns `null` to use its beginning and end. */
  condense?(call: HttpCall, body: string): string | null;
  /** Returns a link or command that shows a person the same data, or `null` if there is none. */
  getViewLink(call: HttpCall): string | null;
  /** Returns the status shown by `doctor`. Rejects with a human-readable description of the problem. */
  checkStatus(): Promise<string>;
  /** Returns usage instructions for a model, which chooses its own queries. They must not quote the tool. */
  usage(): string;
  /** Asks the tool which requests it takes, and describes them in about `maxChars`. Never throws. */
  fetchListing?(maxChars: number, secrets: readonly string[]): Promise<ToolListing>;
  close?(): Promise<void>;
}
