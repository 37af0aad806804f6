import type { RegionReport } from '../model.js';
import { json, type PdResponse } from '../responses/response.js';
import { getMaxReplicas } from '../settings.js';
import type { PdView } from '../view.js';
import type { JsonObject } from './body.js';
import { findRequestedRegion, validateRegionId } from './requested-region.js';

/*
 * Response to a valid request to split, merge or scatter regions. Requests are first validated in the same order as in
 * PD (`handler.go`). Valid ones are then refused, because the lab's stores cannot split or merge and the PD operator
 * would only time out.
 */

export const NOT_IMPLEMENTED = json('this PD simulator does not split, merge or scatter regions', 501);

const NOT_ADJACENT = json('[PD:region:ErrRegionNotAdjacent]two regions are not adjacent', 500);
const POLICIES: readonly string[] = ['SCAN', 'APPROXIMATE', 'USEKEY'];

/** Validates a `split-region` request. Checks the field types, then the region, then the field values. */
export function validateSplit(view: PdView, requestBody: JsonObject): PdResponse {
  const { region_id: id, policy, keys = [] } = requestBody;
  if (typeof id !== 'number') return json('missing region id', 400);
  if (typeof policy !== 'string') return json('missing split policy', 400);
  if (!isStringArray(keys)) return json('bad format keys', 400);
  return validateRegionId(view, requestBody) ?? validateSplitPolicy(policy, keys) ?? NOT_IMPLEMENTED;
}

/** Validates a `merge-region` request. Both regions must be healthy and adjacent. */
export function validateMerge(
  view: PdView,
  { source_region_id: from, target_region_id: into }: JsonObject,
): PdResponse {
  if (typeof from !== 'number') return json('missing region id', 400);
  if (typeof into !== 'number') return json('invalid target region id to merge to', 400);
  const regionRefs = [{ region_id: from }, { region_id: into }];
  const unknown = regionRefs.map((each) => validateRegionId(view, each)).find((fault) => fault !== null);
  if (unknown !== undefined) return unknown;
  const reports = regionRefs.map((each) => findRequestedRegion(view, each)).filter((report) => report !== undefined);
  const unhealthyRegion = reports.find((report) => !isFullyReplicated(view, report));
  if (unhealthyRegion !== undefined)
    return json(`[PD:region:ErrRegionAbnormalPeer]region ${unhealthyRegion.region.id} has abnormal peer`, 500);
  return areAdjacent(reports) ? NOT_IMPLEMENTED : NOT_ADJACENT;
}

/** Validates a `scatter-region` request. */
export function validateScatter(view: PdView, requestBody: JsonObject): PdResponse {
  return validateRegionId(view, requestBody) ?? NOT_IMPLEMENTED;
}

/** Validates a `scatter-regions` request. The regions are not looked up, because PD reports on each one separately. */
export function validateScatterBatch({ region_ids: ids }: JsonObject): PdResponse {
  const areIds = Array.isArray(ids) && ids.every((id) => typeof id === 'number');
  return areIds ? NOT_IMPLEMENTED : json('region_ids is invalid', 400);
}

function validateSplitPolicy(policy: string, keys: readonly string[]): PdResponse | null {
  const known = policy.toUpperCase();
  if (!POLICIES.includes(known)) return json(`check policy ${policy} is not supported`, 500);
  const bad = known === 'USEKEY' ? keys.find((key) => !/^([0-9a-f]{2})*$/i.test(key)) : undefined;
  return bad === undefined ? null : json(`split key ${bad} is not in hex format`, 500);
}

function isStringArray(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((each) => typeof each === 'string');
}

/**
 * Checks that a region has exactly the required number of voting replicas, and that no replica is down or still
 * catching up.
 */
function isFullyReplicated({ state }: PdView, { region, downPeers, pendingPeers }: RegionReport): boolean {
  const voters = region.peers.filter(({ role }) => role === 'Voter');
  const complete = voters.length === getMaxReplicas(state) && region.peers.length === voters.length;
  return complete && downPeers.length === 0 && pendingPeers.length === 0;
}

/**
 * Checks whether two regions are adjacent. The first region's start key and the last region's end key are both empty,
 * but that does not make those two regions adjacent.
 */
function areAdjacent(reports: readonly RegionReport[]): boolean {
  const [a, b] = reports.map(({ region }) => region);
  if (a === undefined || b === undefined) return false;
  return (a.startKey !== '' && a.startKey === b.endKey) || (a.endKey !== '' && a.endKey === b.startKey);
}
