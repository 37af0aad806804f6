import type { PauseRequest } from './pauses.js';
import type { PdResponse } from './responses/response.js';
import type { OperatorRequest } from './schedule/manual-operators.js';
import type { Command } from './state.js';
import type { PdView } from './view.js';

/**
 * The member that serves a route.
 *
 * - `own`: the member that receives the request.
 * - `leader`: the leader, to which followers forward the request.
 * - `config`: the member that receives the request, using settings fetched from the leader.
 */
export type Scope = 'own' | 'leader' | 'config';

/**
 * Prerequisite for serving a route.
 *
 * - `pings`: all members have been pinged.
 * - `read`, `raft-read`: a linearizable read of the Raft group's state has completed.
 * - `raft-health`: there is a Raft leader and a linearizable read has completed (etcd's own health check).
 * - `transfer`: a leadership transfer has been attempted.
 * - `cluster`: this member is the leader and a store has joined.
 */
export type RoutePrerequisite = 'nothing' | 'pings' | 'read' | 'raft-health' | 'raft-read' | 'transfer' | 'cluster';

export type Method = 'GET' | 'POST' | 'DELETE';

/** An HTTP request as passed to route handlers. */
export interface RouteRequest {
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
  /** The request body, or `''` if there is none. */
  readonly body: string;
}

/** The changes that a request makes, and the response to send once they succeed. */
export interface RouteChange {
  /** Commands to append to the Raft log, in order. */
  readonly commands: readonly Command[];
  /** Scheduler and checker pauses to apply in the leader's memory. */
  readonly pauses?: readonly PauseRequest[];
  /** Regions to drop from the PD leader's cache until their own leaders report again. */
  readonly forgottenRegions?: readonly number[];
  /** Scheduling operators to start or cancel. Only the PD leader tracks them, and it does not persist them. */
  readonly operators?: readonly OperatorRequest[];
  /** Response to send if PD rejects a requested scheduling task, or if a Raft command fails to commit. */
  readonly refusedAnswer?: PdResponse;
  readonly answer: PdResponse;
  /** HTTP status of the error returned when a command fails to commit. PD uses 500 almost everywhere. */
  readonly lostStatus?: number;
}

export type RouteOutcome = PdResponse | RouteChange;

export interface Route {
  readonly method: Method;
  readonly path: RegExp;
  readonly scope: Scope;
  readonly need: RoutePrerequisite;
  /**
   * Handles the request, given the capture groups of `path`. The handler has no side effects, so it describes a change
   * without applying it.
   */
  readonly handle: (view: PdView, ask: RouteRequest, caught: readonly string[]) => RouteOutcome;
}

export const V1 = '/pd/api/v1';
export const V2 = '/pd/api/v2';

export function isChange(outcome: RouteOutcome): outcome is RouteChange {
  return 'commands' in outcome;
}

/** Defines a read route that any member serves by itself. */
export function localRoute(path: string, handle: Route['handle']): Route {
  return { method: 'GET', path: compileExactPath(path), scope: 'own', need: 'nothing', handle };
}

/** Defines a read route that the leader serves even if no store has joined. */
export function leaderRoute(path: string, handle: Route['handle']): Route {
  return { method: 'GET', path: compileExactPath(path), scope: 'leader', need: 'nothing', handle };
}

/** Defines a read route that the leader serves once a store has joined. */
export function clusterRoute(path: string, handle: Route['handle']): Route {
  return { method: 'GET', path: compileExactPath(path), scope: 'leader', need: 'cluster', handle };
}

/** Defines a write route that the leader serves even if no store has joined. */
export function leaderWriteRoute(method: 'POST' | 'DELETE', path: string, handle: Route['handle']): Route {
  return { method, path: compileExactPath(path), scope: 'leader', need: 'nothing', handle };
}

/** Defines a write route that the leader serves once a store has joined. */
export function clusterWriteRoute(method: 'POST' | 'DELETE', path: string, handle: Route['handle']): Route {
  return { method, path: compileExactPath(path), scope: 'leader', need: 'cluster', handle };
}

function compileExactPath(path: string): RegExp {
  return new RegExp(`^${path}$`);
}
