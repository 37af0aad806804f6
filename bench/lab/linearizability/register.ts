import { buildHistoryEvents, type HistoryEvent } from './history-events.js';
import type { Operation, WriteOperation } from './operation.js';

/** Result of {@link checkRegister}. `states` is the number of states searched. */
export type RegisterVerdict =
  | { readonly linearizable: true; readonly states: number }
  | {
      readonly linearizable: false;
      readonly states: number;
      /** The first operation that cannot be linearized. */
      readonly at: Operation;
      /** The register's possible values when the failing operation returned. */
      readonly held: readonly (string | null)[];
    };

/** Thrown when the search reaches its state limit. The history may or may not be linearizable. */
export class SearchLimitError extends Error {
  constructor({ key, states }: { key: string; states: number }) {
    super(
      `${key}: no result after searching ${states} states; reduce concurrent operations per key, or raise maxStates`,
    );
  }
}

export interface RegisterOptions {
  /** The register's value before the first operation. */
  readonly initial?: string | null;
  /**
   * Maximum number of states to search.
   *
   * @default 1_000_000
   */
  readonly maxStates?: number;
}

/**
 * Default for {@link RegisterOptions.maxStates}. A history from the simulated cluster needs a few states per operation.
 */
export const MAX_STATES = 1_000_000;

/**
 * A possible state at one moment, consisting of the register's value and the in-flight operations that have taken
 * effect.
 */
interface State {
  /** Bit mask of the in-flight operations that have taken effect. */
  readonly taken: bigint;
  readonly value: string | null;
}

/**
 * Possible states, grouped by register value and by which operations with a known outcome have taken effect.
 *
 * Within a group, state A replaces state B if A has applied only a subset of B's unknown-outcome writes. Such writes
 * may happen later or never, so A can reach every state that B can.
 */
type States = Map<string, readonly State[]>;

/**
 * Checks whether one register's history is linearizable. That requires an order in which each operation takes effect
 * between its call and its return, and every read sees the preceding write. The result is exact.
 *
 * Uses just-in-time linearisation (Lowe, Testing for linearizability, 2017). The search walks the history in time order
 * with a deduplicated set of possible states. An operation takes effect when it returns, or just before another one
 * does.
 *
 * Registers allow two shortcuts. A read that sees the current value takes effect immediately. A write whose value is
 * never read takes effect just before the next write. States that differ only in unknown-outcome writes are also pruned
 * (see {@link States}).
 *
 * @param operations - Operations on one key, in any order.
 * @throws SearchLimitError if the state limit is reached. This never counts as a pass.
 */
export function checkRegister(operations: readonly Operation[], options: RegisterOptions = {}): RegisterVerdict {
  const { initial = null, maxStates = MAX_STATES } = options;
  const moments = buildHistoryEvents(operations);
  const search = new Search(moments, maxStates);
  let states = search.deduplicateStates([{ taken: 0n, value: initial }]);
  for (const [at, { what, operation }] of moments.entries()) {
    if (what === 'call') {
      search.call(operation);
      continue;
    }
    const before = states;
    if (what === 'return') states = search.linearize(operation, states, at);
    if (states.size === 0) {
      const held = [...new Set(flattenStates(before).map(({ value }) => value))];
      return { linearizable: false, states: search.visited, at: operation, held };
    }
    states = search.end(operation, states);
  }
  return { linearizable: true, states: search.visited };
}

class Search {
  visited = 0;
  /** Maps each in-flight operation to its bit in a state's bit mask. */
  private readonly open = new Map<Operation, bigint>();
  private readonly free: bigint[] = [];
  /** Bit mask of the in-flight writes whose outcome is unknown, which never return. */
  private unknown = 0n;
  /** For each value, the position in the history at which its last read returned. */
  private readonly lastRead = new Map<string | null, number>();

  constructor(
    moments: readonly HistoryEvent[],
    private readonly maxStates: number,
  ) {
    for (const [at, { what, operation }] of moments.entries())
      if (what === 'return' && operation.kind === 'read') this.lastRead.set(operation.value, at);
  }

  call(operation: Operation): void {
    const bit = this.free.pop() ?? 1n << BigInt(this.open.size);
    this.open.set(operation, bit);
    if (operation.returnedAt === null) this.unknown |= bit;
  }

  /** Returns the states reachable from `states` in which `operation` has taken effect. */
  linearize(operation: Operation, states: States, at: number): States {
    const bit = this.open.get(operation) ?? 0n;
    const explained: States = new Map();
    const seen: States = new Map(states);
    const left = flattenStates(states);
    for (let state = left.pop(); state; state = left.pop()) {
      this.countVisit(operation);
      if ((state.taken & bit) !== 0n || (operation.kind === 'read' && operation.value === state.value)) {
        this.put(explained, { ...state, taken: state.taken | bit });
        continue;
      }
      for (const next of this.listNextStates(state, { goal: operation, at })) if (this.put(seen, next)) left.push(next);
    }
    return explained;
  }

  /** Removes a finished operation and frees its bit. */
  end(operation: Operation, states: States): States {
    const bit = this.open.get(operation) ?? 0n;
    this.open.delete(operation);
    this.free.push(bit);
    this.unknown &= ~bit;
    return this.deduplicateStates(flattenStates(states).map(({ taken, value }) => ({ value, taken: taken & ~bit })));
  }

  deduplicateStates(states: readonly State[]): States {
    const kept: States = new Map();
    for (const state of states) this.put(kept, state);
    return kept;
  }

  /**
   * Returns the states that result from applying one more write. Only the write that is returning and writes whose
   * value will be read later are tried.
   */
  private listNextStates(state: State, { goal, at }: { goal: Operation; at: number }): State[] {
    let settled = state.taken;
    const choices: [WriteOperation, bigint][] = [];
    for (const [operation, bit] of this.open) {
      if ((state.taken & bit) !== 0n) continue;
      if (operation.kind === 'read') {
        if (operation.value === state.value) settled |= bit;
      } else if (operation === goal || this.willBeRead(operation, at)) choices.push([operation, bit]);
      else settled |= bit;
    }
    return choices.map(([{ value }, bit]) => ({ value, taken: settled | bit }));
  }

  private willBeRead({ value }: WriteOperation, at: number): boolean {
    return (this.lastRead.get(value) ?? -1) >= at;
  }

  /** Adds a state. Returns false if an existing state already subsumes it. */
  private put(states: States, state: State): boolean {
    const { taken, value } = state;
    const key = `${(taken & ~this.unknown).toString(36)} ${value === null ? '' : `=${value}`}`;
    const there = states.get(key) ?? [];
    if (there.some((other) => isSubset(taken, other.taken))) return false;
    states.set(key, [...there.filter((other) => !isSubset(other.taken, taken)), state]);
    return true;
  }

  private countVisit({ key }: Operation): void {
    this.visited += 1;
    if (this.visited > this.maxStates) throw new SearchLimitError({ key, states: this.maxStates });
  }
}

const flattenStates = (states: States): State[] => [...states.values()].flat();

const isSubset = (mask: bigint, part: bigint): boolean => (part & ~mask) === 0n;
