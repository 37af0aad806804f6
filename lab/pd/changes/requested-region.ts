import type { RegionReport } from '../model.js';
import { json, type PdResponse } from '../responses/response.js';
import type { PdView } from '../view.js';
import type { JsonObject } from './body.js';

/** Returns the region named by a request body's `region_id`. */
export function findRequestedRegion(view: PdView, { region_id: id }: JsonObject): RegionReport | undefined {
  return view.regions.get(Number(id));
}

/** Returns PD's error for a missing or unknown `region_id`, or `null` if it is valid. */
export function validateRegionId(view: PdView, requestBody: JsonObject): PdResponse | null {
  if (typeof requestBody.region_id !== 'number') return json('missing region id', 400);
  return findRequestedRegion(view, requestBody) === undefined ? regionNotFound(requestBody.region_id) : null;
}

/** Builds PD's error for an unknown region. */
export function regionNotFound(id: number): PdResponse {
  return json(`[PD:region:ErrRegionNotFound]region ${id} not found`, 500);
}
