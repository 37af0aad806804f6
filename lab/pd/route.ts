import type { Answer } from './answers/answer.js';
import type { PauseOrder } from './pauses.js';
import type { OperatorOrder } from './schedule/hand.js';
import type { Command } from './state.js';
import type { PdView } from './view.js';

/**
 * The member that serves a route.
 *
 * - `own`: any member, by itself.
 * - `leader`: the leader, to which followers forward the request.
 * - `config`: any member, using data fetched from the leader.
 */
export type Scope = 'own' | 'leader' | 'config';

/**
 * Prerequisite for serving a route.
 *
 * - `pings`: ping all members.
 * - `read`, `raft-read`: a linearizable read of the group's state.
 * - `raft-health`: a Raft leader and a read (etcd's own health check).
 * - `transfer`: a leadership transfer.
 * - `cluster`: this member is the leader and a store has joined.
 */
export type Need = 'nothing' | 'pings' | 'read' | 'raft-health' | 'raft-read' | 'transfer' | 'cluster';

export type Method = 'GET' | 'POST' | 'DELETE';

/** An HTTP request as passed to route handlers. */
export interface Ask {
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
  /** `''` if the request has no body. */
  readonly body: string;
}

/** The changes that a request makes, and the response to send once they succeed. */
export interface Change {
  /** Commands to append to the Raft log, in order. */
  readonly commands: readonly Command[];
  /** Pauses to apply in the leader's memory. */
  readonly pauses?: readonly PauseOrder[];
  /** Regions to drop from the PD leader's cache until their own leaders report again. */
  readonly forgottenRegions?: readonly number[];
  /** Scheduling operators to start or cancel. Only the PD leader tracks them, and it does not persist them. */
  readonly operators?: readonly OperatorOrder[];
  /** PD's response if an operator is refused or a command fails to commit. */
  readonly refusedAnswer?: Answer;
  readonly answer: Answer;
  /** HTTP status of the error returned when a command fails to commit. PD uses 500 almost everywhere. */
  readonly lostStatus?: number;
}

export type Outcome = Answer | Change;

export interface Route {
  readonly method: Method;
  readonly path: RegExp;
  readonly scope: Scope;
  readonly need: Need;
  /**
   * Handles the request, given the capture groups of `path`. It is pure, so it describes a change without applying it.
   */
  readonly answer: (view: PdView, ask: Ask, caught: readonly string[]) => Outcome;
}

export const V1 = '/pd/api/v1';
export const V2 = '/pd/api/v2';

export function isChange(outcome: Outcome): outcome is Change {
  return 'commands' in outcome;
}

/** Defines a read route that any member serves by itself. */
export function own(path: string, answer: Route['answer']): Route {
  return { method: 'GET', path: exactly(path), scope: 'own', need: 'nothing', answer };
}

/** Defines a read route that the leader serves even if no store has joined. */
export function onLeader(path: string, answer: Route['answer']): Route {
  return { method: 'GET', path: exactly(path), scope: 'leader', need: 'nothing', answer };
}

/** Defines a read route that the leader serves once a store has joined. */
export function ofCluster(path: string, answer: Route['answer']): Route {
  return { method: 'GET', path: exactly(path), scope: 'leader', need: 'cluster', answer };
}

/** Defines a write route that the leader serves even if no store has joined. */
export function changeOnLeader(method: 'POST' | 'DELETE', path: string, answer: Route['answer']): Route {
  return { method, path: exactly(path), scope: 'leader', need: 'nothing', answer };
}

/** Defines a write route that the leader serves once a store has joined. */
export function changeOfCluster(method: 'POST' | 'DELETE', path: string, answer: Route['answer']): Route {
  return { method, path: exactly(path), scope: 'leader', need: 'cluster', answer };
}

function exactly(path: string): RegExp {
  return new RegExp(`^${path}$`);
}
