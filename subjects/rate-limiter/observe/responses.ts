import * as z from 'zod';
import type { Instant } from '../../../src/domain/ids.js';
import { gap, known, type Reading } from '../../../src/domain/monitor/reading.js';
import { withTimeout } from '../../../src/host/responsive-clock.js';
import type { ClientReport, NodeStatus, NoResponse } from '../state.js';

const CountSchema = z.number();

const StatusSchema = z.object({
  revision: z.string(),
  clock: z.number(),
  lately: z.object({ allowed: CountSchema, refused: CountSchema, failed: CountSchema, redisCalls: CountSchema }),
  cache: z.object({ entries: CountSchema, capacity: CountSchema }),
  changedLimits: z.array(z.object({ key: z.string(), was: z.string(), now: z.string() })),
});

const ReportSchema = z.object({
  tenants: z.array(
    z.object({
      key: z.string(),
      calls: CountSchema,
      failed: CountSchema,
      over: CountSchema,
      wronglyRefused: CountSchema,
    }),
  ),
  p95Ms: z.number().nullable(),
});

export interface NodeRequestOptions {
  readonly name: string;
  /** The node's address, as `host:port`. */
  readonly address: string;
  readonly requestMs: number;
  /** Returns milliseconds since the epoch. */
  readonly clock: () => number;
  readonly signal?: AbortSignal;
}

/** Returns a node's self-reported status, or the reason it is not responding. */
export async function observeNode(requestOptions: NodeRequestOptions): Promise<Reading<NodeStatus | NoResponse>> {
  const sentAt = requestOptions.clock();
  const seen = { at: new Date(sentAt).toISOString() as Instant, source: requestOptions.name };
  const answer = await fetchJson(requestOptions, '/status');
  if (typeof answer === 'string') return known({ silent: answer }, seen);
  const status = StatusSchema.safeParse(answer.json);
  if (!status.success) return gap("the node's /status response could not be parsed", seen);
  const { clock, ...rest } = status.data;
  return known({ ...rest, clockAheadMs: clockOffsetMs(clock, sentAt, requestOptions.clock()) }, seen);
}

/**
 * Returns the offset of a node's clock from Medic's. The node read its clock at some point between the request and the
 * reply, so only a time outside that range counts as skew.
 */
const clockOffsetMs = (nodeTime: number, sentAt: number, receivedAt: number): number =>
  Math.round(nodeTime - Math.min(Math.max(nodeTime, sentAt), receivedAt));

export async function observeClients(requestOptions: NodeRequestOptions): Promise<Reading<ClientReport>> {
  const seen = { at: new Date(requestOptions.clock()).toISOString() as Instant, source: requestOptions.name };
  const answer = await fetchJson(requestOptions, '/');
  if (typeof answer === 'string') return gap(`the clients are not responding (${answer})`, seen);
  const report = ReportSchema.safeParse(answer.json);
  return report.success ? known(report.data, seen) : gap('the client report could not be parsed', seen);
}

/** Fetches JSON from a node. Returns a string with the reason if there was no response. */
async function fetchJson(
  { address, requestMs, signal }: NodeRequestOptions,
  path: string,
): Promise<{ readonly json: unknown } | string> {
  try {
    return await withTimeout(requestMs, async (timeout) => {
      const response = await fetch(`http://${address}${path}`, {
        signal: signal ? AbortSignal.any([timeout, signal]) : timeout,
      });
      return { json: await response.json() };
    });
  } catch (error) {
    const { code } = ((error as Error).cause ?? {}) as NodeJS.ErrnoException;
    return code === 'ECONNREFUSED' ? 'connection refused' : (code ?? (error as Error).message);
  }
}
