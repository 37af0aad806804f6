import { describe, expect, it } from '@jest/globals';
import type { Difference } from '../../../src/domain/drift/comparison.js';
import { listDifferences } from '../../../src/drift/compare/compare.js';
import { planRestoration } from '../../../src/drift/compare/restoration.js';
import { collect } from '../../../src/drift/snapshot/collect.js';
import { openKeyedHash } from '../../../src/drift/snapshot/keyed-hash.js';
import type { Snapshot } from '../../../src/drift/snapshot/snapshot.js';
import { redactStored } from '../../../src/drift/snapshot/stored-masks.js';
import { EMPTY_OUTCOME, type Host } from '../../../src/host/host.js';
import { differs, fatal } from './comparisons.js';
import { diagnose, RUNNING } from './diagnose.js';

const FILE = '/srv/shop/compose.yaml';
const hash = openKeyedHash();

async function snapshotOf({ created = 'first', mode = 'fast', secret = 'q7Zx91LmT0aa' } = {}): Promise<Snapshot> {
  const container = {
    created,
    state: { StartedAt: '' },
    networks: { shop: { Aliases: ['api', created === 'first' ? '0123456789ab' : 'ba9876543210'] } },
    config: { Image: 'api:1', Env: [`MODE=${mode}`, `VENDOR=${secret}`] },
  };
  const compose = `services:\n  api:\n    environment:\n      MODE: ${mode}\n      VENDOR: ${secret}\n  db:\n    environment:\n      - OTHER=${secret}\n    command:\n      - --requirepass\n      - ${secret}\n`;
  const records = [
    ['out', 'container', JSON.stringify(container)],
    ['compose', FILE, compose],
    ['compose', '/srv/shop/.env', `VENDOR=${secret}\n# was ${secret}\n`],
    ['out', 'end', ''],
  ];
  const host: Host = {
    name: 'api',
    async run({ sink }) {
      sink?.(Buffer.from(`${records.flat().join('\0')}\0`));
      return { ...EMPTY_OUTCOME, exitCode: 0 };
    },
  };
  const runner = { kind: 'container', name: 'shop-api-1', engine: 'docker', isHost: true } as const;
  const node = { name: 'api', role: null, host: 'api', sudo: false, runner, isUp: true, addresses: [] };
  const deps = {
    hosts: new Map([['api', host]]),
    http: () => Promise.reject(),
    secrets: [],
    now: () => 0,
    getHash: () => hash,
  };
  return (await collect(node, { readsErrors: false }, deps)).snapshot;
}

const toBaseline = (healthy: Snapshot) => ({ atStart: redactStored(healthy), latest: redactStored(healthy) });

const compare = (healthy: Snapshot, current: Snapshot) =>
  listDifferences({
    current,
    baseline: toBaseline(healthy),
    peers: [],
    isHealthy: false,
    isFailing: true,
    runtimeDirs: [],
    moves: new Map(),
    clockOffsetMs: 0,
  });

describe("a container's snapshot", () => {
  it('notices a changed secret of any name without storing it', async () => {
    const healthy = await snapshotOf();
    const differences = compare(healthy, await snapshotOf({ secret: 'q7Zx00changed9X' }));
    expect(differences.map(({ name }) => name)).toEqual(expect.arrayContaining(['Env.VENDOR', '/srv/shop/.env']));
    expect(JSON.stringify([healthy, differences])).not.toContain('q7Zx');
  });

  it('does not miss a file that only the earlier container had written', async () => {
    const withPage = (one: Snapshot, value: string | null) => ({
      ...one,
      facts: { ...one.facts, 'entry /tmp/page': value },
    });
    const healthy = withPage(await snapshotOf(), 'file');
    expect(compare(healthy, withPage(await snapshotOf({ created: 'second' }), null))).toEqual([]);
    expect(compare(healthy, withPage(healthy, null))).toMatchObject([{ name: '/tmp/page' }]);
  });

  it('finds no new variables by comparing with a snapshot that recorded none', async () => {
    const current = await snapshotOf();
    expect(compare({ ...current, facts: {}, lines: {}, container: undefined }, current)).toEqual([]);
  });

  it('restores a Compose file only while it still has its secrets', async () => {
    const baseline = toBaseline(await snapshotOf());
    const plan = (snapshot: Snapshot) => planRestoration(FILE, baseline, { snapshot, realPath: FILE, text: undefined });
    expect(plan(await snapshotOf({ mode: 'slow' }))).toMatchObject({
      value: { pieces: [{ start: 0, count: 3 }, '      MODE: fast', { start: 4, count: 7 }] },
    });
    expect(plan(await snapshotOf({ secret: 'q7Zx00changed9X' })).ok).toBe(false);
  });
});

describe('the rules for a changed container', () => {
  const container = { service: 'api', files: [FILE], settings: [], peers: [], isRecreated: true };
  const judge = async (error: string, ...more: Difference[]) => {
    const differences = compare(await snapshotOf(), await snapshotOf({ created: 'second', mode: 'slow' }));
    return diagnose({ container, differences: [...differences, ...more], errors: [fatal(error)] });
  };

  it('name the variable, and revert it in the Compose file', async () => {
    const edits = [{ old: '      MODE: slow', new: '      MODE: fast' }];
    expect(await judge('MODE is not valid')).toMatchObject({
      cause: 'environment-changed',
      changes: [{ recreate: { file: FILE, edits } }],
    });
  });

  it('blame no release for an upstream that is down', async () => {
    expect(await judge('db:5432: connection refused')).toBeNull();
  });

  it('do not run an older image on data', async () => {
    expect(await judge('MODE is not valid', differs('unit', 'Image', ['a', 'b']))).toMatchObject({
      changes: undefined,
    });
  });

  it.each([
    ['Network.shop', 'api', null],
    ['NanoCpus', '2000000000', '10000000'],
  ])('restore %s in place', (property, value, current) => {
    const differences = [differs('unit', property, [value, current])];
    expect(diagnose({ ...RUNNING, container: { ...container, isRecreated: false }, differences })?.changes).toEqual([
      { kind: 'set-container', property, value },
    ]);
  });
});
