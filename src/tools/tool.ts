import type { HttpCall } from '../domain/diagnosis/query.js';
import type { HttpRow } from '../policy/row.js';
import type { HttpAnswer } from '../subject/protocol.js';

/**
 * Something beside a service that can be asked about it. Queries name it as they name an API of the service, so they are judged, capped,
 * masked, kept and shown like all others.
 */
export interface Tool {
  /** As queries name it: `prometheus`. */
  readonly name: string;
  /** `host:port`, by which a command line that talks to it is known. Absent: it is none that a command reaches. */
  readonly endpoint?: string;
  /** The few things that may be asked; anything else is forbidden, whoever approves it. */
  readonly reads: readonly HttpRow[];
  /**
   * Paths that each ticket asks at its beginning, with `{{target}}` for what is broken, and `{{address}}` for where that is. Absent: none.
   */
  readonly first?: readonly string[];
  /** Never throws. */
  ask(call: HttpCall, signal?: AbortSignal): Promise<HttpAnswer>;
  /** What a good answer says, in one line; `null`: its first line does. */
  describe(call: HttpCall, body: string): string | null;
  /** What matters in a long one, in lines; `null`: its beginning and its end. */
  condense(call: HttpCall, body: string): string | null;
  /** Where a person sees the same; `null`: nowhere. */
  seenAt(call: HttpCall): string | null;
  /** What `doctor` says of it. Rejects with what is wrong, in words for a person. */
  examine(): Promise<string>;
  /** How it is asked, for whoever chooses freely. */
  usage(): string;
  close(): Promise<void>;
}
