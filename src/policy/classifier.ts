import type { HttpCall } from '../domain/diagnosis/query.js';
import type { Target } from '../domain/ids.js';
import type { Inventory } from './inventory.js';

export interface Influence {
  /** Everything that the command acts on. A repair may act only on the diagnosed target or its parts. */
  readonly touches: readonly Target[];
  /** Members that the command takes out of service, for the quorum check. */
  readonly takesAway: readonly Target[];
  /** Set if no classifier knows what the command acts on, so `touches` and `takesAway` may be incomplete. */
  readonly unknown?: true;
  /** Set if the targets are decided at run time, so they could be anything that the command can name. */
  readonly anything?: true;
}

/**
 * Marks steps that add or restart nodes, or move load between them. Faults such as a dead or partitioned node can look
 * like overload, so they must be ruled out before such a step runs. The value says when this rule applies:
 * - `always`: the step scales the cluster, or moves replicas or leaders.
 * - `when-healthy`: the step stops or restarts its target, and the rule applies only if the target is healthy.
 *   Restarting a broken target is a repair, whereas restarting a healthy target is only a guess.
 */
export type Capacity = 'always' | 'when-healthy';

/** A program or call without a classifier counts as a change with unknown targets, never as read-only. */
export const UNKNOWN_MUTATION: Mutation = {
  kind: 'mutate',
  influence: { touches: [], takesAway: [], unknown: true },
  reversible: false,
  restorative: false,
  capacity: 'when-healthy',
};

/** A mutation whose target comes from a variable, a glob, a substitution or other input. */
export const ANY_MUTATION: Mutation = {
  ...UNKNOWN_MUTATION,
  influence: { touches: [], takesAway: [], unknown: true, anything: true },
};

export interface Mutation {
  readonly kind: 'mutate';
  readonly influence: Influence;
  readonly reversible: boolean;
  /** True if the command takes nothing out of service, as when it starts a dead process or resumes a frozen one. */
  readonly restorative: boolean;
  /** Set if a restorative command starts no process, but only removes something that blocks traffic. */
  readonly unblocks?: true;
  /** If set, faults that can look like overload, such as a dead node, must be ruled out first. */
  readonly capacity?: Capacity;
  /** Why a read-only command still needs approval: it may not end, reveal secrets or contact an outside host. */
  readonly query?: string;
}

export type CommandClass =
  /** A read-only command. `seconds` is how long it runs by design, as `sleep 3` or `iostat 1 3` does. */
  | { readonly kind: 'read'; readonly seconds?: number }
  | Mutation
  | { readonly kind: 'self'; readonly reason: string }
  | { readonly kind: 'forbidden'; readonly reason: string };

export const READ: CommandClass = { kind: 'read' };

export const restrictedQuery = (why: string): Mutation => ({
  kind: 'mutate',
  influence: { touches: [], takesAway: [] },
  reversible: true,
  restorative: false,
  query: why,
});

/** One simple command. `words` is empty for a redirection or assignment without a command. */
export interface Argv {
  readonly words: readonly Word[];
  /** Redirections to files: `> f`, `>> f`, `< f`. */
  readonly writes: readonly string[];
  readonly reads: readonly string[];
  /** Working directory for relative paths. Omitted if unknown. */
  readonly folder?: string;
  /** Set if the command runs in the folder in which the query started: the login's home, or `/`. */
  readonly isInStartFolder?: boolean;
  /** Set if exactly one wrapper (`docker exec`, `ssh`) forwards the command to a container or another host. */
  readonly carried?: { readonly from: string; readonly into: string };
}

/**
 * A word after unquoting. `dynamic` means that an expansion determines it at run time. `multi` means that a glob or
 * word splitting may turn it into several words or none.
 */
export interface Word {
  readonly text: string;
  readonly dynamic: boolean;
  readonly multi: boolean;
  /** Set if the word is a process substitution, `<(…)`. The commands inside it are listed separately. */
  readonly pipe?: true;
  /** An example expansion of a word such as `/proc/$(pidof x)/limits`, with `1` for each PID lookup and date. */
  readonly sample?: string;
}

/**
 * A classifier for one program. The first classifier that returns a result wins. A program without a classifier counts
 * as a change with unknown targets, never as read-only.
 */
export interface CommandClassifier {
  readonly program: string;
  /**
   * @param host - The host on which the command would run, or `null` if a wrapper such as `ssh` runs it elsewhere.
   * @param inventory - The monitored service's known hosts and endpoints.
   * @returns `null` if this classifier does not recognize the arguments.
   */
  classify(argv: Argv, host: string | null, inventory: Inventory): CommandClass | null;
  /** Says why arguments that no classifier recognised are not known to be a read, and what would be. */
  explain?(argv: Argv): string;
  /** Lists the systemd units that the service declares on a host, without `.service`. */
  listDeclaredUnits?(host: string): readonly string[];
}

/** Such a classifier runs first, on every command and redirection. Only a `forbidden` result counts. */
export const EVERY_PROGRAM = '*';

/** Classifies HTTP calls by method and path, regardless of which program sends them. */
export interface HttpClassifier {
  readonly api: string;
  readonly method: HttpCall['method'];
  /** Matched against the path without its query string. */
  readonly path: RegExp;
  classify(call: HttpCall): CommandClass;
}
