import type { HttpCall } from '../domain/diagnosis/query.js';
import type { Target } from '../domain/ids.js';
import type { Inventory } from './inventory.js';

/** What a command may touch, as its row declares it. */
export interface Influence {
  /** Everything it acts on; must lie within the target of the proposal's cause. */
  readonly touches: readonly Target[];
  /** Members that stop serving because of it, for the quorum kernel. */
  readonly takesAway: readonly Target[];
  /** No row says what it touches: the two lists are then not the whole story. */
  readonly unknown?: true;
  /** Only the run decides what it acts on, so it may be anything that could be named there. */
  readonly anything?: true;
}

/**
 * What adds, moves or restarts capacity is a wrong answer to a trouble that only looks like a lack of it, so such a step
 * needs its upstream causes refuted first. `always`: it scales, or moves replicas or leaders. `when-healthy`: it stops or
 * restarts, which is a repair of what is broken and a guess for what is not.
 */
export type Capacity = 'always' | 'when-healthy';

/** A program or a call without a row: a mutation of unknown reach, never a read. */
export const UNKNOWN_MUTATION: Mutation = {
  kind: 'mutate',
  influence: { touches: [], takesAway: [], unknown: true },
  reversible: false,
  restorative: false,
  capacity: 'when-healthy',
};

/** A mutation whose target stands in a variable, a glob, a substitution, or is read from elsewhere. */
export const ANY_MUTATION: Mutation = {
  ...UNKNOWN_MUTATION,
  influence: { touches: [], takesAway: [], unknown: true, anything: true },
};

export interface Mutation {
  readonly kind: 'mutate';
  readonly influence: Influence;
  readonly reversible: boolean;
  /** Takes nothing away (starts what is dead, resumes what is frozen). */
  readonly restorative: boolean;
  /** Absent: it has nothing to do with capacity. */
  readonly capacity?: Capacity;
  /**
   * It only reads, and still a person has to be asked, for this reason: it may not end, show secrets, or tell somebody outside. Absent: it
   * changes something.
   */
  readonly query?: string;
}

export type CommandClass =
  /** `seconds`: how long it waits by itself. */
  | { readonly kind: 'read'; readonly seconds?: number }
  | Mutation
  | { readonly kind: 'self'; readonly reason: string }
  | { readonly kind: 'forbidden'; readonly reason: string };

export const READ: CommandClass = { kind: 'read' };

/** A query that needs approval. */
export const query = (why: string): Mutation => ({
  kind: 'mutate',
  influence: { touches: [], takesAway: [] },
  reversible: true,
  restorative: false,
  query: why,
});

/**
 * One argv that would run, flattened out of a command line; the program is `words[0]` without its folder. No words: a
 * redirection or an assignment without a command.
 */
export interface Argv {
  readonly words: readonly Word[];
  /** Redirections to files: `> f`, `>> f`, `< f`. */
  readonly writes: readonly string[];
  readonly reads: readonly string[];
  /** The folder that its relative paths begin in; absent: nobody knows. */
  readonly folder?: string;
  /** Set when exactly one carrier (`docker exec`, `ssh`) takes it from the host of the call into a container or to another host. */
  readonly carried?: { readonly from: string; readonly into: string };
}

/** A word after unquoting. `dynamic`: an expansion decides it at run time. `multi`: a glob or word splitting may make it several, or none. */
export interface Word {
  readonly text: string;
  readonly dynamic: boolean;
  readonly multi: boolean;
  /** `<(…)`: the output of commands that stand in the list themselves. */
  readonly pipe?: true;
  /** The same with `1` for each process that is found by its name, and for each date: `/proc/$(pidof tikv-server)/limits`. */
  readonly sample?: string;
}

/**
 * Classifies one program. The first row that answers wins; a program without a row counts as a mutation of unknown
 * reach, never as a read.
 */
export interface CommandRow {
  readonly program: string;
  /**
   * @param host - where it would run; `null` when a carrier (`ssh`, `docker exec`) takes it elsewhere
   * @param inventory - of the subject
   * @returns `null` when this row does not know these arguments
   */
  classify(argv: Argv, host: string | null, inventory: Inventory): CommandClass | null;
}

/** Classifies HTTP calls by method and path, whatever program sends them. */
export interface HttpRow {
  readonly api: string;
  readonly method: HttpCall['method'];
  /** Matched against the path without its query. */
  readonly path: RegExp;
  classify(call: HttpCall): CommandClass;
}
