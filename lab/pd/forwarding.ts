import type { Member } from './members.js';
import { json, jsonV2, LEADER_NIL_TEXT, type PdResponse, plainError } from './responses/response.js';
import type { RouteRequest } from './route.js';
import { findRoute, type RouteMatch } from './routes.js';
import type { PdView } from './view.js';

/** Request headers that control forwarding to the PD leader. The names are lower case, as Node reports them. */
export const ALLOW_FOLLOWER_HEADER = 'pd-allow-follower-handle';
export const REDIRECTOR_HEADER = 'pd-redirector';

/**
 * Start-up stage of a PD member. Until the member has the Raft group's replicated state, it serves only requests for
 * information about itself.
 */
export type Stage = 'starting' | 'started';

/** A request with the headers that control forwarding. Only the member that serves the request reads its body. */
export interface Request extends Omit<RouteRequest, 'body'> {
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
}

/** A member's decision on how to handle a request. */
export type RequestPlan =
  | { readonly kind: 'answer'; readonly answer: PdResponse }
  /** Serve the request on this member, after satisfying the precondition in the route's `need` field. */
  | { readonly kind: 'serve'; readonly found: RouteMatch }
  | { readonly kind: 'forward'; readonly to: Member }
  /**
   * Serve the request on this member, using the `schedule` and `replication` config sections fetched from the leader.
   * `from` is the leader.
   */
  | { readonly kind: 'ask-config'; readonly from: Member }
  /** Poll until a leader is known. After PD's 3 s timeout, respond with {@link NO_LEADER}. */
  | { readonly kind: 'wait-for-leader' };

/** Response sent when the leader known to this member is not responding. */
export const REDIRECT_FAILED = plainError(500, '[PD:apiutil:ErrRedirect]redirect failed');
/** Response sent when no leader has been known for 3 s. */
export const NO_LEADER = plainError(503, '[PD:apiutil:ErrRedirectNoLeader]redirect finds no leader');
const NOT_LEADER = plainError(500, '[PD:apiutil:ErrRedirectToNotLeader]redirect to not leader');
const NOT_STARTED = plainError(500, '[PD:server:ErrServerNotStarted]server not started');

/**
 * Decides which member serves a request (PD: `redirector.ServeHTTP`). Followers proxy to the leader instead of sending
 * an HTTP redirect.
 */
export function planRequest(view: PdView, stage: Stage, request: Request): RequestPlan {
  const found = findRoute(request);
  const { scope } = found.route ?? found;
  if (scope === 'own') return { kind: 'serve', found };
  if (stage === 'starting') return { kind: 'answer', answer: NOT_STARTED };
  if (scope === 'config') return planConfig(view, found);
  if (view.isLeader || hasHeader(request, ALLOW_FOLLOWER_HEADER)) return { kind: 'serve', found };
  if (hasHeader(request, REDIRECTOR_HEADER)) return { kind: 'answer', answer: NOT_LEADER };
  if (view.leader !== null) return { kind: 'forward', to: view.leader };
  if (request.path.startsWith('/pd/api/v2/')) return { kind: 'answer', answer: jsonV2(LEADER_NIL_TEXT, 503) };
  return { kind: 'wait-for-leader' };
}

/** Builds Go's error response for a failure to fetch the leader's config. */
export function buildDialError(leader: Member): PdResponse {
  const { host } = new URL(leader.clientUrl);
  const url = `${leader.clientUrl}/pd/api/v1/config`;
  return json(`Get "${url}": dial tcp ${host}: connect: connection refused`, 500);
}

function planConfig(view: PdView, found: RouteMatch): RequestPlan {
  if (view.isLeader) return { kind: 'serve', found };
  if (view.leader === null) return { kind: 'answer', answer: json(LEADER_NIL_TEXT, 500) };
  return { kind: 'ask-config', from: view.leader };
}

function hasHeader(request: Request, header: string): boolean {
  return (request.headers[header] ?? '').length > 0;
}
