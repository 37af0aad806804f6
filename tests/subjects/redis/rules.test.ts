import { describe, expect, it } from '@jest/globals';
import type { Evidence } from '../../../src/domain/diagnosis/evidence.js';
import type { Call } from '../../../src/domain/diagnosis/query.js';
import { evidenceId } from '../../../src/domain/ids.js';
import { checkQuorum } from '../../../src/policy/quorum.js';
import type { QueryResponse } from '../../../src/subject/candidate.js';
import { listCandidates } from '../../../src/subject/diagnosis.js';
import type { RedisState } from '../../../subjects/redis/state.js';
import { REDIS } from '../../../subjects/redis/subject.js';
import { buildRedisState, DIED, deadServer, RUNNING, sentinel, server } from './states.js';

/** Simulates the responses of the hosts and servers in the cluster state. */
const simulateResponses =
  ({ servers }: RedisState) =>
  (call: Call): QueryResponse => {
    const evidence = { id: evidenceId(2), exit: call.kind === 'shell' ? 0 : 200 } as Evidence;
    const node = call.kind === 'shell' ? /inspect (\S+)/.exec(call.command)?.[1] : undefined;
    const found = servers.find(({ name }) => name === node);
    const status = found?.witness.known ? found.witness.value : RUNNING;
    return { evidence, body: node ? JSON.stringify({ name: node, ...status }) : '' };
  };

/** Diagnoses the state. Returns the causes that have evidence or are too early to judge, likeliest first. */
function listRemainingCauses(seen: RedisState) {
  const violations = REDIS.checks.flatMap(({ name, check }) =>
    check(seen).broken.map((one) => ({ ...one, invariant: name, fingerprint: name, since: seen.at })),
  );
  return listCandidates({ service: REDIS, state: seen, violations })
    .map((candidate) => ({
      candidate,
      assessed: candidate.assess({ state: seen, stateId: evidenceId(1), getResponse: simulateResponses(seen) }),
    }))
    .filter(({ assessed }) => assessed.status === 'supported' || assessed.tooEarly)
    .sort((a, b) => b.assessed.confidence - a.assessed.confidence)
    .map(({ candidate, assessed }) => {
      const step = candidate.repair?.steps[0];
      const end = assessed.tooEarly ? 'wait' : step?.kind === 'action' ? step.action : 'a person';
      return `${candidate.cause.class}: ${end}`;
    });
}

describe('the Redis rules', () => {
  it.each([
    [
      'a primary died, and Sentinel still has time to fail over',
      buildRedisState([deadServer('redis-0', 20), server('redis-1')], [sentinel]),
      'process-dead: wait',
    ],
    [
      'Sentinel did not fail over in time, and a replica has the data',
      buildRedisState([deadServer('redis-0', 90), server('redis-1')], [sentinel]),
      'primary-lost: fail-over',
    ],
    [
      'a primary stays down, with a replica but no Sentinels',
      buildRedisState([deadServer('redis-0', 90), server('redis-1')]),
      'primary-lost: a person',
    ],
    ['a primary without replicas died', buildRedisState([deadServer('redis-0', 20)]), 'process-dead: start-server'],
    [
      'a replica died',
      buildRedisState([server('redis-0'), deadServer('redis-1', 20)], [sentinel]),
      'process-dead: start-server',
    ],
  ])('%s: %s', (_, seen, first) => {
    expect(listRemainingCauses(seen)[0]).toBe(first);
  });

  it('distinguish a server that is busy with a script from one that refuses access', () => {
    const healthyServer = server('redis-0');
    const refusing = (why: string) =>
      listRemainingCauses(
        buildRedisState([
          {
            ...healthyServer,
            reach: { ...healthyServer.reach, value: { kind: 'refuses', why } } as typeof healthyServer.reach,
          },
        ]),
      )[0];
    expect(refusing('BUSY Redis is busy running a script.')).toBe('slow-commands: a person');
    expect(refusing('NOAUTH Authentication required.')).toBe('access-refused: a person');
  });

  it('attribute full memory to a changed setting rather than to the data', () => {
    const memory = { usedBytes: 1_000, maxBytes: 900, policy: 'noeviction' };
    const healthyServer = server('redis-0');
    const info = healthyServer.info.known
      ? { ...healthyServer.info, value: { ...healthyServer.info.value, memory } }
      : healthyServer.info;
    const change = { name: 'maxmemory', was: '0', now: '900', at: healthyServer.info.observedAt } as const;
    expect(listRemainingCauses(buildRedisState([{ ...healthyServer, info, changes: [change] }]))).toEqual([
      'setting-changed: restore-setting',
    ]);
    expect(listRemainingCauses(buildRedisState([{ ...healthyServer, info }]))).toEqual(['memory-full: a person']);
  });

  it('never remove the last copy of the data', () => {
    const checkRemoval = (seen: RedisState, victim: string) =>
      checkQuorum({
        quorumState: REDIS.quorum(seen),
        now: seen.at,
        maxStateAgeMs: 1_000,
        influence: { touches: [victim], takesAway: [victim] },
      });
    expect(checkRemoval(buildRedisState([server('redis-0'), server('redis-1')]), 'redis-1').kind).toBe('holds');
    expect(checkRemoval(buildRedisState([server('redis-0')]), 'redis-0')).toMatchObject({
      kind: 'broken',
      reason: 'group copies of redis-0 needs 1 of {redis-0}; so 0 would remain',
    });
    expect(checkRemoval(buildRedisState([deadServer('redis-0', 90), server('redis-1')]), 'redis-1').kind).toBe(
      'broken',
    );
  });

  it('treat a requested stop as expected', () => {
    const stopped = {
      ...deadServer('redis-1', 20),
      witness: { ...server('redis-1').witness, value: { ...DIED, stoppedByRequest: true } },
    };
    const seen = buildRedisState([server('redis-0'), stopped as never]);
    expect(REDIS.expectations?.(seen)).toEqual([
      {
        kind: 'planned-stop',
        target: 'redis-1',
        reason: 'redis-1 exited with code 137, stopped by request at 2026-12-24 09:59 UTC',
      },
    ]);
  });
});
