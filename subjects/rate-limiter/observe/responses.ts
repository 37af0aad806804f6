import * as z from 'zod';
import { instant } from '../../../src/domain/ids.js';
import { gap, known, type Reading } from '../../../src/domain/monitor/reading.js';
import { failure, type Result, success } from '../../../src/domain/result.js';
import { parseJsonOrUndefined } from '../../../src/domain/text/json.js';
import { withTimeout } from '../../../src/host/responsive-clock.js';
import { type HttpResult, noResponse } from '../../../src/subject/observer.js';
import type { ClientReport, NodeStatus, NoResponse } from '../state.js';

const StatusSchema = z.object({
  revision: z.string(),
  clock: z.number(),
  lately: z.object({ allowed: z.number(), refused: z.number(), failed: z.number(), redisCalls: z.number() }),
  cache: z.object({ entries: z.number(), capacity: z.number() }),
  changedLimits: z.array(z.object({ key: z.string(), was: z.string(), now: z.string() })),
});

const ReportSchema = z.object({
  tenants: z.array(
    z.object({
      key: z.string(),
      calls: z.number(),
      failed: z.number(),
      over: z.number(),
      wronglyRefused: z.number(),
    }),
  ),
  p95Ms: z.number().nullable(),
});

export interface NodeRequestOptions {
  readonly name: string;
  /** The node's address, as `host:port`. */
  readonly address: string;
  readonly requestMs: number;
  readonly clock: () => number;
  readonly signal?: AbortSignal;
}

export async function observeNode(options: NodeRequestOptions): Promise<Reading<NodeStatus | NoResponse>> {
  const sentAt = options.clock();
  const seen = { at: instant(sentAt), source: options.name };
  const answer = await fetchJson(options, '/status');
  if (!answer.ok) return known({ silent: answer.why }, seen);
  const status = StatusSchema.safeParse(answer.value);
  if (!status.success) return gap("the node's /status response could not be parsed", seen);
  const { clock, ...rest } = status.data;
  return known({ ...rest, clockAheadMs: clockOffsetMs(clock, sentAt, options.clock()) }, seen);
}

/**
 * Returns the offset of a node's clock from Medic's. The node read its clock at some point between the request and the
 * reply, so only a time outside that range counts as skew.
 */
const clockOffsetMs = (nodeTime: number, sentAt: number, receivedAt: number): number =>
  Math.round(nodeTime - Math.min(Math.max(nodeTime, sentAt), receivedAt));

export async function observeClients(options: NodeRequestOptions): Promise<Reading<ClientReport>> {
  const seen = { at: instant(options.clock()), source: options.name };
  const answer = await fetchJson(options, '/');
  if (!answer.ok) return gap(`the clients are not responding (${answer.why})`, seen);
  const report = ReportSchema.safeParse(answer.value);
  return report.success ? known(report.data, seen) : gap('the client report could not be parsed', seen);
}

async function fetchJson(options: NodeRequestOptions, path: string): Promise<Result<unknown>> {
  const result = await send(options, 'GET', path);
  if (result.failure !== undefined) return failure(result.failure);
  const json = parseJsonOrUndefined(result.body);
  return json === undefined ? failure(`HTTP ${result.status}, and the response is not JSON`) : success(json);
}

export async function send(options: NodeRequestOptions, method: string, path: string): Promise<HttpResult> {
  const { name: node, address, requestMs, signal } = options;
  try {
    return await withTimeout(requestMs, async (timeout) => {
      const either = signal ? AbortSignal.any([timeout, signal]) : timeout;
      const response = await fetch(`http://${address}${path}`, { method, signal: either });
      return { status: response.status, body: await response.text(), node };
    });
  } catch (error) {
    const { code } = ((error as Error).cause ?? {}) as NodeJS.ErrnoException;
    if (code === 'ECONNREFUSED') return { ...noResponse('connection refused'), node, sent: false };
    return { ...noResponse(code ?? (error as Error).message), node };
  }
}
