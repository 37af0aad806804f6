import { describe, expect, it } from '@jest/globals';
import { gap, known, type Reading } from '../../../../src/domain/monitor/reading.js';
import type { TikvInventory } from '../../../../subjects/tikv/inventory.js';
import { buildInitialInventory, type DiscoveredCluster, discover } from '../../../../subjects/tikv/observe/discover.js';
import { createFleetObserver, type KnownCluster } from '../../../../subjects/tikv/observe/fleet-observer.js';
import { filterUsableEndpoints, listPdEndpoints } from '../../../../subjects/tikv/observe/pd-client.js';
import type { TikvState } from '../../../../subjects/tikv/state.js';
import { refusingServer } from '../../../support/http-server.js';
import { withRecordedPds } from '../../../support/recorded-pd.js';
import { healthy, pdStore, withStore } from '../states.js';

const startRecordedPd = withRecordedPds();

const discoverFrom = (endpoints: readonly string[], hostNames = new Map<string, string>()) =>
  discover({ endpoints, access: () => ({}), requestMs: 20_000, clock: Date.now, hostNames });

describe('cluster discovery', () => {
  it('finds the cluster ID, the members and the store addresses from one PD member', async () => {
    const { members, stores } = await startRecordedPd();
    const found = await discoverFrom([members[1]!.clientUrl]);
    expect(found).toMatchObject({
      known: true,
      value: { clusterId: '7713933192204896888', versions: { pd: ['v8.5.5'], stores: ['v8.5.5'] } },
    });
    const { inventory } = (found as Extract<typeof found, { known: true }>).value;
    expect(inventory.pd.map(({ name }) => name).sort()).toEqual(['pd0', 'pd1', 'pd2']);
    expect(inventory.pd).toContainEqual(members[1]);
    expect(inventory.stores.map(({ name }) => name)).toEqual([
      'tikv0:20160',
      'tikv1:20160',
      'tikv2:20160',
      'tikv3:20160',
    ]);
    expect(inventory.stores[0]?.statusAddress).toBe(stores[0]?.address);
  });

  it('names stores after the hosts in medic.yaml', async () => {
    const { members } = await startRecordedPd();
    const found = await discoverFrom([members[0]!.clientUrl], new Map([['tikv1', 'kv-b']]));
    expect(found.known && found.value.inventory.stores.map(({ name }) => name)).toContain('kv-b:20160');
  });

  it('reports an unreadable cluster with the error from each endpoint', async () => {
    const { origin, address } = await refusingServer();
    expect(await discoverFrom([origin])).toMatchObject({ known: false, reason: `${address}: connection refused` });
  });
});

interface ReportedStore {
  readonly id: number;
  readonly address: string;
  readonly status?: string;
  readonly state?: string;
}

/** Starts a mock PD that reports these stores and one member with this address. Returns its URL. */
async function startPdReporting(stores: readonly ReportedStore[], member = 'http://10.0.9.9:2379') {
  const pd = await startRecordedPd();
  pd.instead.set('/pd/api/v1/members', {
    header: { cluster_id: 7 },
    members: [{ name: 'pd-a', client_urls: [member], peer_urls: ['http://10.0.9.1:2380'] }],
  });
  pd.instead.set('/pd/api/v1/stores', {
    stores: stores.map(({ id, address, status = '', state = 'Up' }) => ({
      store: { id, address, status_address: status, state_name: state },
    })),
  });
  return pd.members[0]!.clientUrl;
}

const discoverInventory = async (endpoints: readonly string[], before?: TikvInventory) => {
  const found = await discover({
    endpoints,
    access: () => ({}),
    requestMs: 20_000,
    clock: Date.now,
    hostNames: new Map(),
    before,
  });
  if (!found.known) throw new Error(found.reason);
  return found.value.inventory;
};

describe('a store', () => {
  it('is queried on its own host when it advertises a wildcard status address', async () => {
    const origin = await startPdReporting([
      { id: 1, address: '10.0.1.1:20160', status: '0.0.0.0:20180' },
      { id: 2, address: '[fd00::2]:20160', status: '[::]:20180' },
    ]);
    expect((await discoverInventory([origin])).stores).toEqual([
      { id: '2', name: '[fd00::2]:20160', address: '[fd00::2]:20160', statusAddress: '[fd00::2]:20180' },
      { id: '1', name: '10.0.1.1:20160', address: '10.0.1.1:20160', statusAddress: '10.0.1.1:20180' },
    ]);
  });

  it('is distinct from the dead store whose address it took over, and each keeps its name', async () => {
    const dead = { id: 4, address: 'kv:20160', state: 'Down' };
    const before = await discoverInventory([await startPdReporting([dead])]);
    const both = [dead, { id: 9, address: 'kv:20160' }];
    const names = ({ stores }: TikvInventory) => Object.fromEntries(stores.map(({ id, name }) => [id, name]));
    expect(names(await discoverInventory([await startPdReporting(both)], before))).toEqual({
      4: 'kv:20160',
      9: 'store-9',
    });
    expect(names(await discoverInventory([await startPdReporting(both)]))).toEqual({ 4: 'store-4', 9: 'kv:20160' });
  });
});

describe('the PD endpoints', () => {
  it('include the configured endpoint as well as the address that the member advertises', async () => {
    const { pd } = await discoverInventory([await startPdReporting([])]);
    expect(pd).toEqual([{ name: 'pd-a', clientUrl: 'http://10.0.9.9:2379' }]);
    const [given, ...others] = listPdEndpoints(pd, ['http://127.0.0.1:2379']);
    expect(given).toEqual({ name: '127.0.0.1:2379', clientUrl: 'http://127.0.0.1:2379' });
    expect(others).toEqual([{ name: 'pd-a', clientUrl: 'http://10.0.9.9:2379', isAdvertised: true }]);
  });

  it('never bypass a proxy that requires a token', () => {
    const endpoints = listPdEndpoints(
      [{ name: 'pd-a', clientUrl: 'http://10.0.9.9:2379' }],
      ['https://proxy.example.com'],
    );
    expect(filterUsableEndpoints(endpoints, { token: 's3' })).toEqual([
      { name: 'proxy.example.com', clientUrl: 'https://proxy.example.com' },
    ]);
    expect(filterUsableEndpoints(endpoints, {})).toHaveLength(2);
  });

  it("use the member's host when it advertises a wildcard address", async () => {
    const { pd } = await discoverInventory([await startPdReporting([], 'http://0.0.0.0:2379')]);
    expect(pd).toEqual([{ name: 'pd-a', clientUrl: 'http://10.0.9.1:2379' }]);
  });
});

const INVENTORY = buildInventoryFromState();
const KNOWN_CLUSTER: KnownCluster = { clusterId: '1', inventory: INVENTORY };

/** Builds an observer of a mock cluster. Each attempt to discover its nodes gets the next entry in `discoveries`. */
function createTestObserver(first: KnownCluster, discoveries: Reading<DiscoveredCluster>[]) {
  let now = 0;
  let state = healthy();
  const opened: TikvInventory[] = [];
  const closed: TikvInventory[] = [];
  const warnings: string[] = [];
  const kept: KnownCluster[] = [];
  let discoveryCount = 0;
  const observer = createFleetObserver({
    first,
    discover: async () => {
      discoveryCount += 1;
      return discoveries.shift() ?? gap('PD is away', { at: '', source: 'test' });
    },
    openObserver: (inventory) => {
      opened.push(inventory);
      return {
        observe: async () => state,
        http: async () => ({ status: null, body: '', node: null }),
        close: async () => void closed.push(inventory),
      };
    },
    onDiscovered: async (found) => void kept.push(found),
    warn: (why) => warnings.push(why),
    clock: () => now,
    everyMs: 60_000,
  });
  return {
    observer,
    opened,
    closed,
    warnings,
    kept,
    asked: () => discoveryCount,
    show: (next: TikvState) => {
      state = next;
    },
    later: (ms: number) => {
      now += ms;
    },
  };
}

const buildDiscovery = (clusterId: string, inventory: TikvInventory): Reading<DiscoveredCluster> =>
  known({ clusterId, inventory, versions: { pd: [], stores: [] } }, { at: '', source: 'test' });

function buildInventoryFromState(): TikvInventory {
  const { pd, stores } = healthy().health;
  return {
    subject: 'tikv',
    pd: pd.map(({ name, clientUrl }) => ({ name, clientUrl })),
    stores: stores.map(({ name }) => ({ name, address: `${name}:20160`, statusAddress: `${name}:20180` })),
  };
}

describe('the observer of a cluster with changing membership', () => {
  it('retries discovery until PD has responded once, within the rate limit', async () => {
    const unseen = { clusterId: null, inventory: buildInitialInventory(['http://127.0.0.1:2379']) };
    const { observer, asked, later, kept } = createTestObserver(unseen, [
      gap('away', { at: '', source: 'test' }),
      buildDiscovery('1', INVENTORY),
    ]);
    await observer.observe('vitals');
    await observer.observe('vitals');
    expect(asked()).toBe(1);
    expect(observer.inventory().pd).toEqual([{ name: '127.0.0.1:2379', clientUrl: 'http://127.0.0.1:2379' }]);
    later(60_000);
    await observer.observe('vitals');
    expect(observer.inventory()).toEqual(INVENTORY);
    expect(kept).toEqual([KNOWN_CLUSTER]);
    later(600_000);
    await observer.observe('vitals');
    expect(asked()).toBe(2);
  });

  it('retries a failed discovery with a growing delay while PD responds to samples', async () => {
    const { observer, asked, later } = createTestObserver({ ...KNOWN_CLUSTER, clusterId: null }, []);
    const askedAt = [];
    for (let second = 0; second < 200; second++, later(1_000)) {
      await observer.observe('vitals');
      if (asked() > askedAt.length) askedAt.push(second);
    }
    expect(askedAt).toEqual([0, 1, 3, 7, 15, 31, 63, 123, 183]);
  });

  it('tries discovery once a minute while PD is down, and again as soon as PD is back', async () => {
    const { observer, asked, later, show } = createTestObserver({ ...KNOWN_CLUSTER, clusterId: null }, []);
    show({ ...healthy(), health: { ...healthy().health, leadership: gap('away', { at: '', source: 'test' }) } });
    for (let second = 0; second < 605; second++, later(1_000)) await observer.observe('vitals');
    expect(asked()).toBe(11);
    show(healthy());
    await observer.observe('vitals');
    await observer.observe('vitals');
    expect(asked()).toBe(12);
  });

  it('picks up a store that joined and forgets one that was removed', async () => {
    const [gone, ...stores] = INVENTORY.stores;
    const joined = { ...INVENTORY, stores: [...stores, { ...gone!, name: 'new', address: 'new:20160' }] };
    const { observer, opened, closed, show } = createTestObserver(KNOWN_CLUSTER, [buildDiscovery('1', joined)]);
    const state = healthy();
    const [, ...others] = state.health.stores;
    const unknownStore = { ...state.health.stores[0]!, name: 'store-99' };
    show({ ...state, health: { ...state.health, stores: [...others, unknownStore] } });
    await observer.observe('vitals');
    expect(opened).toEqual([INVENTORY]);
    await observer.observe('vitals');
    expect(opened).toEqual([INVENTORY, joined]);
    expect(closed).toEqual([INVENTORY]);
  });

  it('finds a store that moved by its ID', async () => {
    const [first, ...stores] = INVENTORY.stores.map((store, index) => ({ ...store, id: String(index + 1) }));
    const before = { ...INVENTORY, stores: [first!, ...stores] };
    const moved = { ...INVENTORY, stores: [{ ...first!, name: 'new:20160', address: 'new:20160' }, ...stores] };
    const { observer, show } = createTestObserver({ ...KNOWN_CLUSTER, inventory: before }, [
      buildDiscovery('1', moved),
    ]);
    show(withStore(healthy(), first!.name, { pd: pdStore('1', { address: 'new:20160' }) }));
    await observer.observe('vitals');
    await observer.observe('vitals');
    expect(observer.inventory()).toEqual(moved);
  });

  it('does not adopt a different cluster at the old address', async () => {
    const { observer, show, warnings, opened } = createTestObserver(KNOWN_CLUSTER, [
      buildDiscovery('2', { ...INVENTORY, stores: [] }),
    ]);
    const state = healthy();
    const strange = { ...state.health.stores[0]!, name: 'store-1' };
    show({ ...state, health: { ...state.health, stores: [strange] } });
    await observer.observe('vitals');
    await observer.observe('vitals');
    expect(observer.inventory()).toEqual(INVENTORY);
    expect(opened).toHaveLength(1);
    expect(warnings).toEqual(["PD reports cluster ID 2 instead of 1, so Medic is ignoring PD's member list"]);
  });
});
