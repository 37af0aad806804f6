import type { OperatorKind } from '../schedule/kind.js';
import type { Operator } from '../schedule/operator.js';
import {
  formatOperator,
  formatOperatorRecord,
  formatOperatorStatus,
  toOperatorObject,
} from '../schedule/operator-text.js';
import type { PdView } from '../view.js';
import { formatStrconvError, json, type PdResponse } from './response.js';

export const OPERATOR_NOT_FOUND = json('[PD:operator:ErrOperatorNotFound]operator not found', 500);

/**
 * Supported values of `GET /operators?kind=`. `waiting` is missing because the simulator never queues a scheduling
 * task: one that cannot start is dropped and created again later.
 */
const KINDS: readonly string[] = ['admin', 'leader', 'region'] satisfies OperatorKind[];

/** Handles `GET /operators[?kind=][&object]`. Returns `null` if no operator matches the kind. */
export function handleGetOperators({ schedule, process }: PdView, query: URLSearchParams): PdResponse {
  const kind = query.get('kind');
  const found = kind === null ? schedule.operators : schedule.operators.filter((each) => isOfKind(each, kind));
  if (kind !== null && found.length === 0) return json(null);
  if (query.has('object')) return json(found.map(toOperatorObject));
  return json(found.map((each) => formatOperator(each, getProcessStartNs(process))));
}

/** Handles `GET /operators/{region}`. Returns the region's running scheduling task or, if none, its last one. */
export function handleGetOperator({ schedule, process }: PdView, id: string): PdResponse {
  if (!/^\d+$/.test(id)) return json(formatStrconvError('ParseUint', id), 400);
  const ofRegion = ({ regionId }: Operator) => regionId === Number(id);
  const found = schedule.operators.find(ofRegion) ?? schedule.records.findLast(ofRegion);
  return found === undefined ? OPERATOR_NOT_FOUND : json(formatOperatorStatus(found, getProcessStartNs(process)));
}

/** Handles `GET /operators/records[?from=]`. Lists recent scheduling tasks that ended since `from` (Unix seconds). */
export function handleGetOperatorRecords({ schedule, process }: PdView, query: URLSearchParams): PdResponse {
  const from = query.get('from') ?? '';
  if (from !== '' && !/^[-+]?\d+$/.test(from)) return json(formatStrconvError('ParseInt', from), 400);
  const since = BigInt(from === '' ? 0 : from) * 1_000_000_000n;
  const found = schedule.records.filter(({ endedNs }) => (endedNs ?? 0n) >= since);
  return json(found.map((each) => formatOperatorRecord(each, getProcessStartNs(process))));
}

function isOfKind({ kinds }: Operator, kind: string): boolean {
  return KINDS.includes(kind) && kinds.includes(kind as OperatorKind);
}

/** Returns the process start time in Unix nanoseconds. */
function getProcessStartNs({ startedAt }: PdView['process']): bigint {
  return BigInt(Math.round(startedAt * 1e6)) * 1_000n;
}
