import type { Kind } from '../schedule/kind.js';
import type { Operator } from '../schedule/operator.js';
import { operatorObject, operatorText, recordText, statusText } from '../schedule/operator-text.js';
import type { PdView } from '../view.js';
import { type Answer, json, parseErrorText } from './answer.js';

export const OPERATOR_NOT_FOUND = json('[PD:operator:ErrOperatorNotFound]operator not found', 500);

/**
 * Supported values of `?kind=`. The simulator has no waiting operators, because one that cannot start is recreated
 * later.
 */
const KINDS: readonly string[] = ['admin', 'leader', 'region'] satisfies Kind[];

/** Handles `GET /operators[?kind=][&object]`. Returns `null` if no operator matches the kind. */
export function operators({ schedule, process }: PdView, query: URLSearchParams): Answer {
  const kind = query.get('kind');
  const found = kind === null ? schedule.operators : schedule.operators.filter((each) => isOfKind(each, kind));
  if (kind !== null && found.length === 0) return json(null);
  if (query.has('object')) return json(found.map(operatorObject));
  return json(found.map((each) => operatorText(each, startOf(process))));
}

/** Handles `GET /operators/{region}`. Returns the running operator, or otherwise the last one that finished. */
export function operator({ schedule, process }: PdView, id: string): Answer {
  if (!/^\d+$/.test(id)) return json(parseErrorText('ParseUint', id), 400);
  const ofRegion = ({ regionId }: Operator) => regionId === Number(id);
  const found = schedule.operators.find(ofRegion) ?? schedule.records.findLast(ofRegion);
  return found === undefined ? OPERATOR_NOT_FOUND : json(statusText(found, startOf(process)));
}

/**
 * Handles `GET /operators/records[?from=]`. Returns the retained operators that finished since `from` (Unix seconds).
 */
export function operatorRecords({ schedule, process }: PdView, query: URLSearchParams): Answer {
  const from = query.get('from') ?? '';
  if (from !== '' && !/^[-+]?\d+$/.test(from)) return json(parseErrorText('ParseInt', from), 400);
  const since = BigInt(from === '' ? 0 : from) * 1_000_000_000n;
  const found = schedule.records.filter(({ endedNs }) => (endedNs ?? 0n) >= since);
  return json(found.map((each) => recordText(each, startOf(process))));
}

function isOfKind({ kinds }: Operator, kind: string): boolean {
  return KINDS.includes(kind) && kinds.includes(kind as Kind);
}

/** Returns the process start time in Unix nanoseconds. */
function startOf({ startedAt }: PdView['process']): bigint {
  return BigInt(Math.round(startedAt * 1e6)) * 1_000n;
}
