import type { Call } from '../domain/diagnosis/query.js';
import type { Target } from '../domain/ids.js';
import type { CommandClassifier, HttpClassifier } from '../policy/classifier.js';

/** What an investigation may ask a service, and how the responses are shown. `P` is the cluster state. */
export interface Queries<P> {
  readonly commandClassifiers: readonly CommandClassifier[];
  readonly httpClassifiers: readonly HttpClassifier[];
  /** Names of further APIs, such as external tools, that can be queried like the service's own. */
  readonly tools?: readonly string[];
  /** Background that a model needs about this kind of system, in addition to the agent's runbook. */
  readonly promptContext: string;
  /**
   * Asks the external tools that describe themselves, such as MCP servers, which requests they take. Called before each
   * of a model's turns. It waits only briefly, masks the `secrets`, and never throws.
   */
  fetchToolListings?(secrets: readonly string[]): Promise<readonly ToolListing[]>;
  /** Lists commands that show the model how to query a process, such as `labctl inspect NODE`. Called in each round. */
  exampleHostCommands?(): readonly string[];
  /**
   * Lists health checks and their keywords, for use when a user asks about a node that passes all checks. The rules
   * pick the check whose keywords appear in the question, or else the first one, and investigate as if it had failed.
   */
  checkAliases?(state: P, target: Target): readonly CheckAlias[];
  /**
   * Summarises a successful response (exit 0 or HTTP 2xx) in one line, for example `tikv-2 exited 137, died`. If `null`
   * or omitted, the response's first line is used.
   */
  describeResponse?(call: Call, body: string): string | null;
  /** Redacts customer data from a response before it is shown or stored. */
  maskResponse?(call: Call, body: string): string;
  /**
   * Extracts the important lines of a long, successful response, most informative first. About 1 KiB is shown. If
   * `null` or omitted, the first and last lines are used.
   */
  condenseResponse?(call: Call, body: string): string | null;
}

/** `text` and `reason` quote the tool, so they are untrusted. */
export type ToolListing =
  | { readonly kind: 'listed'; readonly api: string; readonly text: string }
  | { readonly kind: 'unavailable'; readonly api: string; readonly reason: string };

export interface CheckAlias {
  readonly check: string;
  /** Lower-case words that refer to this check in a user's question. If omitted, no keyword is needed. */
  readonly keywords?: readonly string[];
}
