import { instant, type Target } from '../../../src/domain/ids.js';
import { DEFAULT_WATCH, type ProfileName } from '../../../src/domain/profile.js';
import { noResponse, type SubjectObserver } from '../../../src/subject/observer.js';
import type { RedisState } from '../../redis/state.js';
import type { ProcessStatusLookup } from '../../shared/processes/observe.js';
import type { LimiterState } from '../state.js';
import { observeClients, observeNode, send } from './responses.js';

export interface LimiterObserverOptions {
  readonly nodes: readonly { readonly name: Target; readonly address: string; readonly isSpare: boolean }[];
  readonly clients: { readonly name: Target; readonly address: string };
  readonly redis: SubjectObserver<RedisState>;
  readonly queryHosts: () => Promise<ProcessStatusLookup>;
  readonly profile: ProfileName;
  readonly clock: () => number;
}

export function createLimiterObserver(options: LimiterObserverOptions): SubjectObserver<LimiterState> {
  const { nodes, clients, redis, queryHosts, profile, clock } = options;
  const timing = { requestMs: DEFAULT_WATCH[profile].requestMs, clock };
  return {
    async observe(tier, signal) {
      const at = instant(clock());
      const ask = async ({ name, address, isSpare }: (typeof nodes)[number]) =>
        ({ name, address, isSpare, status: await observeNode({ name, address, ...timing, signal }) }) as const;
      const [statusOf, asked, served, state] = await Promise.all([
        queryHosts(),
        Promise.all(nodes.map(ask)),
        observeClients({ ...clients, ...timing, signal }),
        redis.observe(tier, signal),
      ]);
      const seen = asked.map((node) => ({ ...node, witness: statusOf(node.name) }));
      return { at, profile, nodes: seen, clients: served, redis: state };
    },
    async http(call, signal) {
      if (call.api !== 'limiter') return redis.http(call, signal);
      const node = nodes.find(({ name }) => name === call.node);
      if (!node) return noResponse(`${call.node} is not a known node`);
      return send({ ...node, ...timing, signal }, call.method, call.path);
    },
    close: () => redis.close(),
  };
}
