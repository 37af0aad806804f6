import { describe, expect, it } from '@jest/globals';
import type { ContainerPeer } from '../../../../src/domain/drift/container.js';
import { instant } from '../../../../src/domain/ids.js';
import { known } from '../../../../src/domain/monitor/reading.js';
import { defineRedis } from '../../../../subjects/redis/subject.js';
import { contributeContainers } from '../../../../subjects/shared/processes/containers/health.js';
import { getContainerStatus, parseContainers } from '../../../../subjects/shared/processes/containers/show.js';
import { findUpstream } from '../../../../subjects/shared/processes/containers/upstream.js';
import type { ProcessStatus } from '../../../../subjects/shared/processes/status.js';
import { yes } from '../../../../subjects/shared/verdicts/verdict.js';
import { createFleetTikv } from '../../../../subjects/tikv/subject.js';

const units = () => [{ node: 'web', host: 'web', name: 'web', sudo: false, engine: 'docker' } as const];

function statusOf(Status: string, FailingStreak = 2): ProcessStatus {
  const Log = [91_000, 101_000].map((atMs) => ({ Start: instant(atMs), ExitCode: 1, Output: '502 Bad Gateway\n' }));
  const state = { Status: 'running', Pid: 7, StartedAt: instant(1_000), Health: { Status, FailingStreak, Log } };
  const status = getContainerStatus(
    parseContainers(JSON.stringify({ name: 'web', state, policy: { Name: '' } })),
    'web',
  );
  if (!status.ok) throw new Error(status.why);
  return status.value;
}

describe("a container's own health check", () => {
  const { checks, modes } = contributeContainers<ProcessStatus>(
    {
      find: (status) => ({ process: known(status, { at: instant(0), source: 'web' }), contact: 'accepts' }),
      checkServing: () => yes(''),
    },
    units,
  );

  it.each([
    ['healthy', [], 'yes'],
    ['starting', [], 'unknown'],
    ['unhealthy', [{ target: 'web', message: expect.stringContaining('502 Bad Gateway') }], 'no'],
  ])('is believed when it says %s', (health, broken, verdict) => {
    expect(checks?.[0]?.check(statusOf(health))).toMatchObject({ broken });
    expect(modes?.[0]?.isGone(statusOf(health), 'web').verdict).toBe(verdict);
  });

  it('shows whether the last restart helped', () => {
    expect([2, 10].map((streak) => statusOf('unhealthy', streak).health?.hasPassed)).toEqual([true, false]);
  });

  it('is a check of the data stores too', () => {
    for (const service of [defineRedis('cache', units), createFleetTikv({ name: 'kv', hosts: [], units })])
      expect(service.checks.map(({ name }) => name)).toContain('container-healthy');
  });
});

describe('a failed connection in a log', () => {
  const API: ContainerPeer = {
    name: 'shop-api-1',
    aliases: ['api'],
    ips: ['172.18.0.5'],
    state: 'up',
    isNewer: true,
    exposedPorts: [80],
    listeningPorts: [80],
  };
  const DOWN = { state: 'down', ips: [], listeningPorts: [] } as const;
  const BY_ADDRESS = 'connect() failed, client: 172.18.0.1, upstream: "http://172.18.0.2:80/"';

  it.each<[string, string, Partial<ContainerPeer>[]]>([
    ['moved', BY_ADDRESS, [{}]],
    ['down', BY_ADDRESS, [DOWN]],
    ['down', BY_ADDRESS, [{}, DOWN]],
    ['down', 'getaddrinfo ENOTFOUND api', [DOWN]],
    ['unexplained', 'GET /api/ failed: connection refused', [DOWN]],
    ['unexplained', BY_ADDRESS, [{ ips: ['172.18.0.2'] }]],
    ['unexplained', BY_ADDRESS, [{ listeningPorts: [] }]],
    ['unexplained', BY_ADDRESS, [{ isNewer: false }]],
    ['unexplained', 'dial tcp 192.0.2.1:80', [{}]],
  ])('is %s: %s, with %j', (kind, text, peers) => {
    const container = { files: [], settings: [], isRecreated: false, peers: peers.map((one) => ({ ...API, ...one })) };
    expect(findUpstream({ errors: [{ source: 'container log', text, isFatal: false }], container })?.kind).toBe(kind);
  });
});
