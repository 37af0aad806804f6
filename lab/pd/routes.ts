import {
  empty,
  jsonV2,
  METHOD_NOT_ALLOWED,
  NOT_BOOTSTRAPPED,
  NOT_BOOTSTRAPPED_TEXT,
  NOT_FOUND,
  NOT_FOUND_V2,
  type PdResponse,
} from './responses/response.js';
import type { Route, RouteOutcome, RouteRequest } from './route.js';
import { CLUSTER_ROUTES } from './routes/cluster.js';
import { CONFIG_ROUTES } from './routes/config.js';
import { MEMBER_ROUTES } from './routes/members.js';
import { REGION_ROUTES } from './routes/regions.js';
import { SCHEDULER_ROUTES } from './routes/schedulers.js';
import { STORE_ROUTES } from './routes/stores.js';
import type { PdView } from './view.js';

/** All routes that the PD simulator serves. */
export const PD_ROUTES: readonly Route[] = [
  ...MEMBER_ROUTES,
  ...CLUSTER_ROUTES,
  ...STORE_ROUTES,
  ...REGION_ROUTES,
  ...SCHEDULER_ROUTES,
  ...CONFIG_ROUTES,
];

/** The route that matches a request, or the response to send if none matches. */
export type RouteMatch =
  | { readonly route: Route; readonly caught: readonly string[] }
  | { readonly route: null; readonly scope: 'own' | 'leader'; readonly answer: PdResponse };

/**
 * Finds the route for a request. If no route matches, the result still says which member sends the 404, because
 * followers forward unknown paths too. The leader responds for unknown paths under `/pd`, and the local etcd responds
 * for all others.
 */
export function findRoute({ method, path }: Pick<RouteRequest, 'method' | 'path'>): RouteMatch {
  const here = PD_ROUTES.filter((route) => route.path.test(path));
  if (here.length === 0) return { route: null, ...resolveUnknownPath(path) };
  const route = here.find((candidate) => candidate.method === method);
  if (route !== undefined) return { route, caught: extractPathParams(route, path) };
  const scope = here.some((candidate) => candidate.scope === 'own') ? 'own' : 'leader';
  return { route: null, scope, answer: method === 'OPTIONS' ? empty() : METHOD_NOT_ALLOWED };
}

/** Serves a route on this member. Returns the response, or the change to apply before responding. */
export function serveLocally(view: PdView, found: RouteMatch, request: RouteRequest): RouteOutcome {
  if (found.route === null) return found.answer;
  const { route, caught } = found;
  if (route.need === 'cluster' && !canServeCluster(view)) {
    return request.path.startsWith('/pd/api/v2/') ? jsonV2(NOT_BOOTSTRAPPED_TEXT, 500) : NOT_BOOTSTRAPPED;
  }
  return route.handle(view, request, caught);
}

/**
 * Checks whether this member can serve cluster routes. It must be the leader, and at least one store must have joined.
 */
function canServeCluster(view: PdView): boolean {
  return view.isLeader && view.state.bootstrappedAtNs !== null;
}

function extractPathParams(route: Route, path: string): string[] {
  return (route.path.exec(path)?.slice(1) ?? []).map(decodeSegment);
}

/** Decodes a path segment, leaving it unchanged if it has an invalid escape. */
function decodeSegment(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

function resolveUnknownPath(path: string): { readonly scope: 'own' | 'leader'; readonly answer: PdResponse } {
  if (path.startsWith('/pd/api/v2/')) return { scope: 'leader', answer: NOT_FOUND_V2 };
  return { scope: path.startsWith('/pd/') ? 'leader' : 'own', answer: NOT_FOUND };
}
