import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { TIKV } from '../../subjects/tikv/subject.js';

const FOLDER = 'bench/results';
const results = readdirSync(FOLDER)
  .filter((name) => name !== 'campaigns')
  .map((name) => [name, JSON.parse(readFileSync(`${FOLDER}/${name}`, 'utf8')) as Record<string, unknown>] as const);

/** Times are measured where nothing else runs, not in tests; what is committed is what the docs may claim. */
describe('the committed results of the benches', () => {
  it('include the ones that bounds were promised for', () => {
    expect(results.map(([name]) => name)).toEqual(expect.arrayContaining(['lab-footprint.json', 'soak.json']));
  });

  it.each(results)('%s keeps its bounds and names its conditions', (_name, result) => {
    expect(result).toMatchObject({ bench: expect.any(String), at: expect.any(String), machine: expect.any(Object) });
    if ('bounds' in result) expect(result.holds).toBe(true);
  });

  /** An invariant may file only after a loaded soak without a false violation. */
  it('have soaked every invariant that files', () => {
    const [, soak] = results.find(([name]) => name === 'soak.json') ?? [];
    expect(soak).toMatchObject({ clean: true, minutes: 30 });
    const filing = TIKV.invariants.filter(({ use }) => use === 'files').map(({ name }) => name);
    expect(soak?.invariants).toEqual(expect.arrayContaining(filing));
  });

  it('have one basis of a proposal through half an hour of a healthy, busy lab', () => {
    const [, soak] = results.find(([name]) => name === 'soak.json') ?? [];
    expect(soak).toMatchObject({ basis: { hashes: 1, changes: {} } });
  });

  it('have no false ticket in half an hour on a machine with four times as much to do as it can', () => {
    const [, soak] = results.find(([name]) => name === 'soak-busy.json') ?? [];
    const load = soak?.machineLoad1 as { median: number };
    expect(soak).toMatchObject({ clean: true, minutes: 30, ticketsFiled: 0, machine: { cores: 2 } });
    expect(load.median).toBeGreaterThanOrEqual(8);
  });

  it('have a killed store filed within 5 s in every run', () => {
    const [, faults] = results.find(([name]) => name === 'faults.json') ?? [];
    const rows = faults?.rows as { fault: string; runs: { detectMs: number }[] }[];
    const times = rows.find(({ fault }) => fault === 'node_kill')?.runs.map(({ detectMs }) => detectMs) ?? [];
    expect(times.length).toBeGreaterThan(2);
    expect(Math.max(...times)).toBeLessThanOrEqual(5_000);
  });

  it('have 200 clusters that lose a store at once filed within a minute, 500 watched, and a large one watched for 5 % of a core', () => {
    const [, many] = results.find(([name]) => name === 'clusters.json') ?? [];
    const sizes = many?.sizes as { clusters: number }[];
    const of = (clusters: number) => sizes.find((size) => size.clusters === clusters);
    expect(of(200)).toMatchObject({ tickets: { inTime: 200, others: 0, beforeTheLoss: 0 }, holds: true });
    expect(of(500)).toMatchObject({ watched: { clusters: 500 }, tickets: { beforeTheLoss: 0 } });
    const [, large] = results.find(([name]) => name === 'large-cluster.json') ?? [];
    expect(large).toMatchObject({ stores: 300, regions: 200_000, bounds: { workerPercent: 5 }, holds: true });
  });

  it('have lists within a second with 10,000 tickets in the archive and 500 open', () => {
    const [, reading] = results.find(([name]) => name === 'reading.json') ?? [];
    expect(reading).toMatchObject({ archived: 10_000, open: 500, boundMs: 1_000, holds: true });
  });

  it('have the lab healthy within 12 s, in 900 MiB, with at most a quarter of a core when idle', () => {
    const [, footprint] = results.find(([name]) => name === 'lab-footprint.json') ?? [];
    expect(footprint).toMatchObject({
      bounds: { healthyMs: 12_000, rssMiB: 900, idleCpuPercentOfOneCore: 25 },
      holds: true,
    });
  });
});
