import { formatCountWithNoun } from '../../../src/domain/render/narrative.js';
import { summarizeRedisState as ofRedis } from '../../redis/state/summary.js';
import { describeProcessStatus } from '../../shared/processes/status.js';
import type { LimiterNode, LimiterState } from '../state.js';
import {
  describeLimitChanges,
  getChangedLimits,
  getNodeStatus,
  hasClockSkew,
  isCacheFull,
  listRespondingNodes,
} from './lookup.js';

const MAX_LINES = 12;

/** Summarises the limiter first, then the Redis behind it. */
export function summarizeLimiterState(state: LimiterState): readonly string[] {
  const { nodes, redis } = state;
  const answer = listRespondingNodes(state);
  const changes = getChangedLimits(state) ?? [];
  const revisions = [...new Set(answer.map(({ said }) => said.revision.slice(0, 7)))];
  const lines = [
    `${answer.length} of ${nodes.filter(({ isSpare }) => !isSpare).length} nodes answer; revision ${revisions.join(', ') || 'unknown'}`,
    ...nodes.filter((node) => !node.isSpare && getNodeStatus(node) === null).map(describeUnresponsiveNode),
    summarizeClients(state) ?? 'the clients tell nothing',
    ...(changes.length > 0 ? [`limits changed since the deploy: ${describeLimitChanges(changes)}`] : []),
    ...answer.filter(({ said }) => isCacheFull(said)).map(({ name }) => `the cache of ${name} is full`),
    ...answer
      .filter(({ said }) => hasClockSkew(said))
      .map(({ name, said }) => `the clock of ${name} is ${said.clockAheadMs} ms ahead`),
  ];
  return [...lines, ...ofRedis(redis)].slice(0, MAX_LINES);
}

function describeUnresponsiveNode({ name, status, witness }: LimiterNode): string {
  const host = witness.known ? `; its host: ${describeProcessStatus(witness.value)}` : '';
  if (!status.known) return `${name}: ${status.reason}${host}`;
  return `${name} does not answer (${'silent' in status.value ? status.value.silent : ''})${host}`;
}

/** Summarises the clients' recent call count, p95 latency, and failed or wrong decisions in one line. */
export function summarizeClients({ clients }: LimiterState): string | null {
  if (!clients.known) return null;
  const { tenants, p95Ms } = clients.value;
  const sum = (count: 'calls' | 'failed' | 'over' | 'wronglyRefused') =>
    tenants.reduce((total, tenant) => total + tenant[count], 0);
  const [failed, over, refused] = [sum('failed'), sum('over'), sum('wronglyRefused')];
  const troubles = [
    ...(failed > 0 ? [`${failed} not decided`] : []),
    ...(over > 0 ? [`${over} let through above the limit`] : []),
    ...(refused > 0 ? [`${refused} refused below it`] : []),
  ];
  const speed = p95Ms === null ? '' : `, 95 of 100 within ${p95Ms} ms`;
  return `${formatCountWithNoun(sum('calls'), 'call')} lately${speed}; ${troubles.join(', ') || 'all decided as agreed'}`;
}
