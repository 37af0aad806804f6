import type { Instant } from '../ids.js';
import { parseJsonOrUndefined } from '../text/json.js';

/** What has changed in one host's configuration. These are leads: the rules neither blame nor revert them. */
export interface HostChanges {
  readonly host: string;
  /** The period that is covered. It begins no earlier than the host's index. */
  readonly since: Instant;
  readonly at: Instant;
  /** Set if only part of the host is covered. */
  readonly under?: readonly string[];
  readonly changes: readonly HostChange[];
  /** How many more changes there are. */
  readonly omitted: number;
  /** How many more paths have changed that the node's own differences show. */
  readonly shownElsewhere: number;
  /** Recent writes from before `since`, newest first. Their earlier versions are not known. */
  readonly written: readonly { readonly path: string; readonly at: Instant }[];
  /** Where a change would have been missed. */
  readonly gaps: readonly string[];
}

export interface HostChange {
  readonly path: string;
  /** What about it has changed, such as `file` for its text, or `mode`. */
  readonly kinds: readonly string[];
  readonly text: string;
  /** Each starts with `-` or `+`. */
  readonly lines: readonly string[];
  readonly at: Instant;
}

export type HostReport = HostChanges | { readonly host: string; readonly failure: string };

/** Reads the hosts' changes from a comparison, or from the response to `buildFilesCall`. */
export function parseHostReports(body: string): readonly HostReport[] | null {
  const parsed = parseJsonOrUndefined(body) as { readonly hostChanges?: unknown } | null | undefined;
  return Array.isArray(parsed?.hostChanges) ? parsed.hostChanges : null;
}
