import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import { instant, type Target } from '../../../src/domain/ids.js';
import type { ProfileName } from '../../../src/domain/profile.js';
import { withTimeout } from '../../../src/host/responsive-clock.js';
import type { HttpResult, SubjectObserver } from '../../../src/subject/observer.js';
import type { RedisState } from '../../redis/state.js';
import type { ProcessStatusLookup } from '../../shared/processes/observe.js';
import { WATCH_TIMINGS } from '../profiles.js';
import type { LimiterState } from '../state.js';
import { type NodeRequestOptions, observeClients, observeNode } from './responses.js';

export interface LimiterObserverOptions {
  readonly nodes: readonly { readonly name: Target; readonly address: string; readonly isSpare: boolean }[];
  readonly clients: { readonly name: Target; readonly address: string };
  readonly redis: SubjectObserver<RedisState>;
  readonly queryHosts: () => Promise<ProcessStatusLookup>;
  readonly profile: ProfileName;
  /** Returns milliseconds since the epoch. */
  readonly clock: () => number;
}

/** Creates an observer that reads the state of the rate limiter's nodes, its clients and its Redis backend. */
export function createLimiterObserver(options: LimiterObserverOptions): SubjectObserver<LimiterState> {
  const { nodes, clients, redis, queryHosts, profile, clock } = options;
  const { requestMs } = WATCH_TIMINGS[profile];
  const buildRequestOptions = (
    one: { readonly name: Target; readonly address: string },
    signal?: AbortSignal,
  ): NodeRequestOptions => ({
    name: one.name,
    address: one.address,
    requestMs,
    clock,
    signal,
  });
  return {
    async observe(tier, signal) {
      const at = instant(clock());
      const [statusOf, looks, served, state] = await Promise.all([
        queryHosts(),
        Promise.all(nodes.map((node) => observeNode(buildRequestOptions(node, signal)))),
        observeClients(buildRequestOptions(clients, signal)),
        redis.observe(tier, signal),
      ]);
      const seen = nodes.map((node, index) => ({
        name: node.name,
        address: node.address,
        isSpare: node.isSpare,
        status: looks[index] as (typeof looks)[number],
        witness: statusOf(node.name),
      }));
      return { at, profile, nodes: seen, clients: served, redis: state };
    },
    http(call, signal) {
      if (call.api !== 'limiter') return redis.http(call, signal);
      const node = nodes.find(({ name }) => name === call.node);
      return node
        ? send(call, { ...buildRequestOptions(node, signal) })
        : Promise.resolve(buildFailureResult(`${call.node} is not a known node`));
    },
    close: () => redis.close(),
  };
}

async function send(
  { method, path }: HttpCall,
  { name, address, requestMs, signal }: NodeRequestOptions,
): Promise<HttpResult> {
  try {
    return await withTimeout(requestMs, async (timeout) => {
      const response = await fetch(`http://${address}${path}`, {
        method,
        signal: signal ? AbortSignal.any([timeout, signal]) : timeout,
      });
      return { status: response.status, body: await response.text(), node: name };
    });
  } catch (error) {
    const { code } = ((error as Error).cause ?? {}) as NodeJS.ErrnoException;
    const unsent = code === 'ECONNREFUSED' ? ({ sent: false } as const) : {};
    return { ...buildFailureResult(code ?? (error as Error).message), node: name, ...unsent };
  }
}

const buildFailureResult = (failure: string): HttpResult => ({ status: null, body: '', failure, node: null });
