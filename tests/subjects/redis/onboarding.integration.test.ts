import { describe, expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { discoverTyped } from '../../../app/cli/init-host/typed.js';
import type { ProbedUnit } from '../../../app/cli/init-host/units.js';
import { REDIS_ONBOARDING } from '../../../subjects/redis/onboarding.js';
import { TYPED_PROGRAMS } from '../../../subjects/shared/host-programs.js';
import { createMockScreen } from '../../app/cli/mock-screen.js';
import { until } from '../../support/until.js';
import { type Servers, type TestServer, withServers } from './servers.js';

const TIMEOUT_MS = 60_000;

async function startDeployment({ start, startSentinel }: Servers) {
  const primary = await start();
  const replica = await start({ replicaof: primary.address.replace(':', ' ') });
  await until('the replica to connect', async () =>
    String(await primary.send('INFO', 'replication')).includes('connected_slaves:1') ? true : undefined,
  );
  return { primary, replica, sentinel: await startSentinel(primary) };
}

const listEndpoints = (lines: readonly string[]): string[] => parse(lines.join('\n')).redis.endpoints.sort();
const toUrls = (...addresses: string[]) => addresses.map((address) => `redis://${address}`).sort();

describe('the draft of a Redis deployment with Sentinel', () => {
  it(
    'lists each server and Sentinel once, however its address was written',
    () =>
      withServers(async (servers) => {
        const { primary, replica, sentinel } = await startDeployment(servers);
        const draft = async (value: string) =>
          listEndpoints(
            (await REDIS_ONBOARDING.draftConfig({ flag: 'redis', value }, { env: {}, now: Date.now })).lines,
          );
        const all = toUrls(primary.address, replica.address, sentinel.address);
        expect(await draft(`${sentinel.address},${replica.address}`)).toEqual(all);
        expect(await draft(`redis://${sentinel.address}/, ${sentinel.address}`)).toEqual(all);
        const named = primary.address.replace('127.0.0.1', 'localhost');
        expect(await draft(`${named},${sentinel.address}`)).toEqual(toUrls(named, replica.address, sentinel.address));
      }),
    TIMEOUT_MS,
  );

  it(
    'is one service even if the Sentinel has a host of its own',
    () =>
      withServers(async (servers) => {
        const { primary, replica, sentinel } = await startDeployment(servers);
        const toUnit = (name: string, program: string, { address }: TestServer) =>
          ({
            unit: program,
            program,
            sockets: [],
            open: { address: '127.0.0.1', port: Number(address.split(':')[1]) },
            host: { entry: { name, address: '127.0.0.1', environment: 'production' } },
          }) as unknown as ProbedUnit;
        const units = [
          toUnit('db-1', 'redis-server', primary),
          toUnit('web-1', 'redis-sentinel', sentinel),
          toUnit('db-2', 'redis-server', replica),
        ];
        const redis = TYPED_PROGRAMS.find(({ type }) => type === 'redis')!;
        const services = await discoverTyped(units, redis, createMockScreen().screen);
        expect(services.map((one) => [one.units, listEndpoints(one.lines)])).toEqual([
          [units, toUrls(primary.address, replica.address, sentinel.address)],
        ]);
      }),
    TIMEOUT_MS,
  );
});
