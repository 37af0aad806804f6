import { type Answer, json, jsonV2, LEADER_NIL_TEXT, plainError } from './answers/answer.js';
import type { Member } from './members.js';
import type { Ask } from './route.js';
import { type Found, findRoute } from './routes.js';
import type { PdView } from './view.js';

/** Header names are lower case, as Node reports them. */
export const ALLOW_FOLLOWER_HEADER = 'pd-allow-follower-handle';
export const REDIRECTOR_HEADER = 'pd-redirector';

/** Start-up stage of a member. Until it has the group's state, a member serves only requests about itself. */
export type Stage = 'starting' | 'started';

/** A request with the headers that control forwarding. Only the member that serves the request reads its body. */
export interface Request extends Omit<Ask, 'body'> {
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
}

/** A member's decision on how to handle a request. */
export type Plan =
  | { readonly kind: 'answer'; readonly answer: Answer }
  /** Serve the route locally, after satisfying its `need`. */
  | { readonly kind: 'serve'; readonly found: Found }
  | { readonly kind: 'forward'; readonly to: Member }
  /** Serve locally, using two config sections fetched from `from`. */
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
export function plan(view: PdView, stage: Stage, request: Request): Plan {
  const found = findRoute(request);
  const { scope } = found.route ?? found;
  if (scope === 'own') return { kind: 'serve', found };
  if (stage === 'starting') return { kind: 'answer', answer: NOT_STARTED };
  if (scope === 'config') return planConfig(view, found);
  if (view.isLeader || has(request, ALLOW_FOLLOWER_HEADER)) return { kind: 'serve', found };
  if (has(request, REDIRECTOR_HEADER)) return { kind: 'answer', answer: NOT_LEADER };
  if (view.leader !== null) return { kind: 'forward', to: view.leader };
  if (request.path.startsWith('/pd/api/v2/')) return { kind: 'answer', answer: jsonV2(LEADER_NIL_TEXT, 503) };
  return { kind: 'wait-for-leader' };
}

/** Builds Go's error response for a failure to fetch the leader's config. */
export function dialError(leader: Member): Answer {
  const { host } = new URL(leader.clientUrl);
  const url = `${leader.clientUrl}/pd/api/v1/config`;
  return json(`Get "${url}": dial tcp ${host}: connect: connection refused`, 500);
}

function planConfig(view: PdView, found: Found): Plan {
  if (view.isLeader) return { kind: 'serve', found };
  if (view.leader === null) return { kind: 'answer', answer: json(LEADER_NIL_TEXT, 500) };
  return { kind: 'ask-config', from: view.leader };
}

function has(request: Request, header: string): boolean {
  return (request.headers[header] ?? '').length > 0;
}
