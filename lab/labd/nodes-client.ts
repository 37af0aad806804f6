import { resolve } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import { type LabFile, readLabFile, readNodeOptions, writeNodeOptions } from './files.js';
import type {
  LabIdentity,
  NodeReport,
  NodeRole,
  NodeStartResult,
  NodeStopResult,
  NodeUnpauseResult,
} from './report.js';
import { requestLabd } from './request.js';

/**
 * Client for the nodes of a lab of any service type. `labctl` gives the operator the same commands.
 *
 * Methods that call labd throw MedicError `MEDIC_LAB_NOT_RUNNING` if it is not responding, and `MEDIC_LAB_UNKNOWN_NODE`
 * for an unknown node name.
 */
export interface LabNodes<Role extends string = NodeRole> {
  readonly dir: string;
  identity(): Promise<LabIdentity>;
  /** Lists the nodes. `timeoutMs` defaults to 5 s. */
  ps(options?: { timeoutMs?: number }): Promise<NodeReport<Role>[]>;
  inspect(node: string): Promise<NodeReport<Role>>;
  /** Starts a node. Does nothing and reports `already-running` if it is running. */
  start(node: string): Promise<NodeStartResult<Role>>;
  /** Sends SIGTERM, then SIGKILL after `graceMs` (10 s by default). The exit is recorded as a deliberate stop. */
  stop(node: string, options?: { graceMs?: number }): Promise<NodeStopResult<Role>>;
  /** Resumes a process that was frozen with SIGSTOP. */
  unpause(node: string): Promise<NodeUnpauseResult<Role>>;
  /** Returns log lines, oldest first. */
  logs(node: string, query?: { tail?: number; since?: Date }): Promise<string[]>;
  /** Returns a node's extra command-line options. Works without a running labd. */
  options(node: string): readonly string[];
  /** Replaces a node's extra options, effective at its next start. Works without a running labd. */
  configure(node: string, options: readonly string[]): void;
}

const MAX_GRACE_MS = 10_000;

/** Creates a client for labd, the daemon that manages the lab in `folder`. The daemon need not be running yet. */
export function connectNodes<Role extends string>(folder: string): LabNodes<Role> {
  const dir = resolve(folder);
  const get = <T>(path: string, timeoutMs?: number) =>
    requestLabd({ dir, method: 'GET', path, timeoutMs }) as Promise<T>;
  const post = <T>(path: string, timeoutMs: number) =>
    requestLabd({ dir, method: 'POST', path, timeoutMs }) as Promise<T>;
  return {
    dir,
    options: (node) => readNodeOptions(dir, node),
    configure: (node, options) => writeNodeOptions(dir, node, options),
    identity: () => get('/v1/lab'),
    ps: ({ timeoutMs } = {}) => get('/v1/nodes', timeoutMs),
    inspect: (node) => get(getNodePath(node)),
    start: (node) => post(`${getNodePath(node)}/start`, 4 * MAX_GRACE_MS),
    stop: (node, { graceMs = MAX_GRACE_MS } = {}) =>
      post(`${getNodePath(node)}/stop?graceMs=${graceMs}`, graceMs + MAX_GRACE_MS),
    unpause: (node) => post(`${getNodePath(node)}/unpause`, MAX_GRACE_MS),
    logs: (node, query = {}) => get(`${getNodePath(node)}/logs?${buildLogQueryString(query)}`),
  };
}

/**
 * Reads a directory's `lab.json`.
 *
 * @throws MedicError `MEDIC_LAB_NOT_RUNNING` if no lab for this service was ever created there.
 */
export function requireLab<Shape extends object>(dir: string, subject: string): LabFile<Shape> {
  const lab = readLabFile(dir);
  if (lab?.subject === subject) return lab as LabFile<object> as LabFile<Shape>;
  throw new MedicError('MEDIC_LAB_NOT_RUNNING', `no lab has been created in ${dir}`);
}

/** Path of a node in labd's API. */
function getNodePath(node: string): string {
  return `/v1/nodes/${encodeURIComponent(node)}`;
}

/** Query string of a log request. */
function buildLogQueryString({ tail, since }: { tail?: number; since?: Date }): string {
  const search = new URLSearchParams();
  if (tail !== undefined) search.set('tail', String(tail));
  if (since !== undefined) search.set('since', since.toISOString());
  return search.toString();
}
