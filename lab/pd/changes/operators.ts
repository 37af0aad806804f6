import type { RegionReport } from '../model.js';
import { OPERATOR_NOT_FOUND } from '../responses/operators.js';
import { formatStrconvError, json, type PdResponse } from '../responses/response.js';
import { storeNotFound } from '../responses/stores.js';
import type { RouteOutcome, RouteRequest } from '../route.js';
import type { ManualOperatorRequest, OperatorRequest } from '../schedule/manual-operators.js';
import type { PdView } from '../view.js';
import { type JsonObject, parseObjectBody } from './body.js';
import { findRequestedRegion, regionNotFound, validateRegionId } from './requested-region.js';
import {
  NOT_IMPLEMENTED,
  validateMerge,
  validateScatter,
  validateScatterBatch,
  validateSplit,
} from './split-merge-scatter.js';

const CREATED = json('The operator is created.');
const NOT_ADDED = json('[PD:operator:ErrAddOperator]failed to add operator, maybe already have one', 500);
const NO_STEP = json('no operator step is built', 500);

/**
 * The result of parsing a request to create an operator (a PD scheduling task, such as a leader transfer): either PD's
 * error response or the operator to start.
 */
type ParsedOperator = PdResponse | ManualOperatorRequest;

const OPERATOR_PARSERS: Readonly<Record<string, (view: PdView, asked: JsonObject) => ParsedOperator>> = {
  'transfer-leader': parseTransferLeader,
  'transfer-region': (view, requestBody) =>
    validateRegionId(view, requestBody) ??
    (Array.isArray(requestBody.peer_roles)
      ? NOT_IMPLEMENTED
      : json('transfer region without peer role is not supported when placement rules enabled', 500)),
  'transfer-peer': parseTransferPeer,
  'add-peer': (view, requestBody) => parseAddPeer(view, { asked: requestBody, role: 'Voter' }),
  'add-learner': (view, requestBody) => parseAddPeer(view, { asked: requestBody, role: 'Learner' }),
  'remove-peer': parseRemovePeer,
  'merge-region': validateMerge,
  'split-region': validateSplit,
  'scatter-region': validateScatter,
  'scatter-regions': (_, requestBody) => validateScatterBatch(requestBody),
};

/**
 * Handles `POST /operators`, which creates an operator (a PD scheduling task). A "created" response means that the
 * operator's first step was sent to the region's leader, not that the operator has finished.
 */
export function addOperator(view: PdView, { body }: RouteRequest): RouteOutcome {
  const read = parseObjectBody(body);
  if (!read.ok) return read.answer;
  const { name } = read.value;
  if (typeof name !== 'string') return json('missing operator name', 400);
  const reader = OPERATOR_PARSERS[name];
  if (reader === undefined) return json('unknown operator', 400);
  const reading = reader(view, read.value);
  if (!('kind' in reading)) return reading;
  return { commands: [], operators: [{ kind: 'start', request: reading }], answer: CREATED, refusedAnswer: NOT_ADDED };
}

/** Handles `DELETE /operators`. Cancels all of PD's scheduling tasks, which PD calls operators. */
export function removeOperators({ schedule }: PdView): RouteOutcome {
  const operators = schedule.operators.map(({ regionId }): OperatorRequest => ({ kind: 'cancel', regionId }));
  return { commands: [], operators, answer: json('All pending operators are canceled.') };
}

/** Handles `DELETE /operators/{region}`. Cancels the region's current scheduling task. */
export function removeOperator({ schedule }: PdView, id: string): RouteOutcome {
  if (!/^\d+$/.test(id)) return json(formatStrconvError('ParseUint', id), 400);
  const regionId = Number(id);
  if (!schedule.operators.some((each) => each.regionId === regionId)) return OPERATOR_NOT_FOUND;
  return {
    commands: [],
    operators: [{ kind: 'cancel', regionId }],
    answer: json('The pending operator is canceled.'),
    refusedAnswer: OPERATOR_NOT_FOUND,
  };
}

function parseTransferLeader(view: PdView, requestBody: JsonObject): ParsedOperator {
  if (typeof requestBody.region_id !== 'number') return json('missing region id', 400);
  const to = requestBody.to_store_id;
  if (typeof to !== 'number') return json('missing store id to transfer leader to', 400);
  const region = findRequestedRegion(view, requestBody);
  if (region === undefined) return regionNotFound(requestBody.region_id);
  const voter = region.region.peers.find(({ storeId, role }) => storeId === to && role === 'Voter');
  if (voter === undefined) return json(`region has no voter in store ${to}`, 500);
  if (region.leader?.storeId === to) return NO_STEP;
  return region.leader === null ? noLeader() : { kind: 'transfer-leader', regionId: region.region.id, to };
}

function parseTransferPeer(view: PdView, requestBody: JsonObject): ParsedOperator {
  const fault = validateRegionId(view, requestBody) ?? validateTargetStore(view, requestBody, 'to_store_id');
  if (fault !== null) return fault;
  const [from, to] = [requestBody.from_store_id, Number(requestBody.to_store_id)];
  if (typeof from !== 'number') return json('invalid store id to transfer peer from', 400);
  if (!hasPeer(findRequestedRegion(view, requestBody), from)) return json(`region has no peer in store ${from}`, 500);
  return (
    validateRegionLeader(view, requestBody) ?? { kind: 'move-peer', regionId: Number(requestBody.region_id), from, to }
  );
}

function parseAddPeer(
  view: PdView,
  { asked, role }: { readonly asked: JsonObject; readonly role: 'Voter' | 'Learner' },
): ParsedOperator {
  const fault =
    validateRegionId(view, asked) ?? validateTargetStore(view, asked, 'store_id') ?? validateRegionLeader(view, asked);
  return fault ?? { kind: 'add-peer', regionId: Number(asked.region_id), to: Number(asked.store_id), role };
}

function parseRemovePeer(view: PdView, requestBody: JsonObject): ParsedOperator {
  const fault = validateRegionId(view, requestBody);
  if (fault !== null) return fault;
  const from = requestBody.store_id;
  if (typeof from !== 'number') return json('invalid store id to transfer peer to', 400);
  if (!hasPeer(findRequestedRegion(view, requestBody), from)) return json(`region has no peer in store ${from}`, 500);
  return (
    validateRegionLeader(view, requestBody) ?? { kind: 'remove-peer', regionId: Number(requestBody.region_id), from }
  );
}

function validateTargetStore(
  view: PdView,
  requestBody: JsonObject,
  key: 'store_id' | 'to_store_id',
): PdResponse | null {
  const to = requestBody[key];
  if (typeof to !== 'number') return json('invalid store id to transfer peer to', 400);
  if (hasPeer(findRequestedRegion(view, requestBody), to)) return json(`region already has peer in store ${to}`, 500);
  return view.state.stores[to] === undefined ? storeNotFound(to, 500) : null;
}

function validateRegionLeader(view: PdView, requestBody: JsonObject): PdResponse | null {
  return findRequestedRegion(view, requestBody)?.leader === null ? noLeader() : null;
}

function noLeader(): PdResponse {
  return json('cannot build operator for region with no leader', 500);
}

function hasPeer(report: RegionReport | undefined, storeId: number): boolean {
  return report?.region.peers.some((peer) => peer.storeId === storeId) ?? false;
}
