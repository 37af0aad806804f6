import { afterEach, describe, expect, it } from '@jest/globals';
import { type ProbeClient, type ServiceProbe, startServiceProbe } from '../../../../subjects/tikv/observe/probe.js';
import { until } from '../../../support/until.js';

const ADDRESS = '127.0.0.1:20160';
const getStoreName = (address: string) => (address === ADDRESS ? 'tikv-0' : null);
const KEYS = ['t00-probe', 't01-probe', 't02-probe', 't03-probe'];

/** Builds an in-memory store whose keys can be made to fail. */
function createMemoryClient({ failing = {} as Record<string, string>, losesWrites = false } = {}) {
  const kept = new Map<string, string>();
  const concurrency = { now: 0, ever: 0 };
  const client: ProbeClient = {
    async put(key, value) {
      concurrency.now += 1;
      concurrency.ever = Math.max(concurrency.ever, concurrency.now);
      await new Promise((resolve) => setImmediate(resolve));
      concurrency.now -= 1;
      if (failing[key]) return { ok: false, reason: 'gave-up', failures: [{ kind: failing[key] }] };
      if (!losesWrites) kept.set(key, value);
      return { ok: true, value: null, address: ADDRESS };
    },
    get: async (key) => ({ ok: true, value: kept.get(key) ?? null, address: ADDRESS }),
  };
  return { client, concurrency };
}

const waitForProbedRegions = (probe: ServiceProbe, regions = KEYS.length) =>
  until(
    `${regions} regions were tried`,
    () => {
      const reading = probe.reading();
      return reading.known && reading.value.regionsOk + reading.value.regionsFailed === regions ? true : undefined;
    },
    { seen: () => probe.reading() },
  );

const openProbes: ServiceProbe[] = [];
afterEach(() => {
  for (const probe of openProbes.splice(0)) probe.close();
});

function start(client: ProbeClient): ServiceProbe {
  const probe = startServiceProbe({ client, keys: KEYS, roundMs: 40, inFlight: 2, clock: Date.now, getStoreName });
  openProbes.push(probe);
  return probe;
}

describe('the service probe', () => {
  it('is unknown until every region has been tried, then reports that all are served', async () => {
    const probe = start(createMemoryClient().client);
    expect(probe.reading()).toMatchObject({
      known: false,
      reason: expect.stringContaining('0 of 4 regions have a recent probe result'),
    });
    await waitForProbedRegions(probe);
    expect(probe.reading()).toMatchObject({ value: { regionsOk: 4, regionsFailed: 0, errors: {} }, source: 'probe' });
  });

  it('reports latency by store name', async () => {
    const probe = start(createMemoryClient().client);
    await waitForProbedRegions(probe);
    expect(probe.reading()).toMatchObject({ value: { byStore: { 'tikv-0': expect.any(Number) } } });
  });

  it('counts failed regions by error type', async () => {
    const probe = start(createMemoryClient({ failing: { 't01-probe': 'NotLeader', 't02-probe': 'GaveUp' } }).client);
    await waitForProbedRegions(probe);
    expect(probe.reading()).toMatchObject({
      value: { regionsOk: 2, regionsFailed: 2, errors: { NotLeader: 1, GaveUp: 1 } },
    });
  });

  it('reports a failure before every region has been tried', async () => {
    const { client } = createMemoryClient({ failing: { 't00-probe': 'NotLeader' } });
    const hangs = { ...client, get: () => new Promise<never>(() => undefined) };
    const probe = start(hangs);
    await waitForProbedRegions(probe, 1);
    expect(probe.reading()).toMatchObject({ value: { regionsOk: 0, regionsFailed: 1 } });
  });

  it('reports an acknowledged write that cannot be read back as lost', async () => {
    const probe = start(createMemoryClient({ losesWrites: true }).client);
    await waitForProbedRegions(probe);
    expect(probe.reading()).toMatchObject({ value: { regionsOk: 0, errors: { 'write-lost': 4 } } });
  });

  it('becomes unknown when its requests hang', async () => {
    let hang = false;
    const { client } = createMemoryClient();
    const probe = start({
      ...client,
      put: (key, value) => (hang ? new Promise(() => undefined) : client.put(key, value)),
    });
    await waitForProbedRegions(probe);
    hang = true;
    await until('the last tries are stale', () => (probe.reading().known ? undefined : true));
  });

  it('never exceeds its limit on concurrent requests', async () => {
    const { client, concurrency } = createMemoryClient();
    const probe = start(client);
    await waitForProbedRegions(probe);
    expect(concurrency.ever).toBeLessThanOrEqual(2);
  });
});
