import { formatOperation, type Operation } from './operation.js';
import { checkRegister, type RegisterOptions } from './register.js';

/** A key whose history is not linearizable. */
export interface NonLinearizableKey {
  readonly key: string;
  /**
   * Human-readable description of the failing operation, the register's possible values and the surrounding operations.
   */
  readonly message: string;
}

export interface HistoryVerdict {
  readonly broken: readonly NonLinearizableKey[];
  readonly keys: number;
  readonly operations: number;
  /** Number of states searched across all keys. */
  readonly states: number;
}

/** Number of operations shown on each side of the failing one. */
const CONTEXT_OPERATIONS = 6;

/**
 * Checks a history for linearizability, one key at a time. Keys are independent registers, so a history is linearizable
 * if and only if each key's history is (locality, Herlihy and Wing 1990).
 *
 * @throws SearchLimitError if the search for a key reaches the state limit. The message names the key.
 */
export function checkHistory(operations: readonly Operation[], options: RegisterOptions = {}): HistoryVerdict {
  const broken: NonLinearizableKey[] = [];
  let states = 0;
  const byKey = groupByKey(operations);
  for (const [key, ofKey] of byKey) {
    const verdict = checkRegister(ofKey, options);
    states += verdict.states;
    if (!verdict.linearizable) broken.push({ key, message: explainFailure(key, ofKey, verdict) });
  }
  return { broken, keys: byKey.size, operations: operations.length, states };
}

function groupByKey(operations: readonly Operation[]): Map<string, Operation[]> {
  const groups = new Map<string, Operation[]>();
  for (const operation of operations) {
    const group = groups.get(operation.key);
    if (group) group.push(operation);
    else groups.set(operation.key, [operation]);
  }
  return groups;
}

type Failure = Extract<ReturnType<typeof checkRegister>, { linearizable: false }>;

function explainFailure(key: string, operations: readonly Operation[], { at, held }: Failure): string {
  const sorted = [...operations].sort((a, b) => a.calledAt - b.calledAt);
  const index = sorted.indexOf(at);
  const around = sorted
    .slice(Math.max(0, index - CONTEXT_OPERATIONS), index + CONTEXT_OPERATIONS + 1)
    .map(formatOperation);
  const values = held.map((value) => (value === null ? 'nothing' : JSON.stringify(value))).join(' or ');
  return `${key}: no valid ordering of operations explains ${formatOperation(at)}; the key could have contained ${values}\n  ${around.join('\n  ')}`;
}
