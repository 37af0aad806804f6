import { describe, expect, it } from '@jest/globals';
import { CLUSTER_SOURCES } from '../../../subjects/tikv/cluster-sources.js';
import { describeUnmetRules } from '../../../subjects/tikv/state/placement-rules.js';
import { fact, healthy, leadership, pdStore, pdUnreadable, secondsAgo, withPd } from './states.js';

const read = (name, state) => CLUSTER_SOURCES[name][0].read(state);
const store = (id, labels = {}, changes = {}) => pdStore(id, { labels, ...changes }).value;
const demand = (changes = {}) => ({ rule: 'rule pd/default', count: 3, constraints: [], isolation: [], ...changes });

describe('placement rules that cannot be met', () => {
  const zones = [store('1', { zone: 'a' }), store('2', { zone: 'a' }), store('3', { zone: 'b' })];

  it.each([
    ['more replicas than stores', demand({ count: 5 }), zones, /5 replicas, .* is 3$/],
    ['a constraint', demand({ constraints: [{ key: 'zone', op: 'in', values: ['a'] }] }), zones, /zone in a, .* is 2$/],
    ['an isolation level', demand({ isolation: ['zone'] }), zones, /a different zone .* is 2$/],
    [
      'a store that is being removed',
      demand(),
      [store('1'), store('2'), store('3', {}, { state: 'Offline' })],
      /is 2$/,
    ],
    ['a TiFlash store', demand(), [store('1'), store('2'), store('3', { engine: 'tiflash' })], /is 2$/],
  ])('names the rule that fails because of %s', (_, rule, stores, reason) => {
    expect(describeUnmetRules([rule], stores)).toEqual([expect.stringMatching(reason)]);
  });

  it.each([
    ['a store is only down', demand(), [store('1'), store('2'), store('3', {}, { state: 'Down' })]],
    ['the stores have no labels', demand({ isolation: ['zone'] }), [store('1'), store('2'), store('3')]],
    [
      'the rule asks for TiFlash',
      demand({ count: 1, constraints: [{ key: 'engine', op: 'in', values: ['tiflash'] }] }),
      [store('1', { engine: 'tiflash' })],
    ],
  ])('reports nothing if %s', (_, rule, stores) => {
    expect(describeUnmetRules([rule], stores)).toEqual([]);
  });
});

describe('the sources that describe the whole cluster', () => {
  it('list each etcd alarm once', () => {
    const quorum = fact({ healthy: false, reason: 'ALARM NOSPACE' });
    const state = withPd(withPd(healthy(), 'pd-0', { quorum }), 'pd-1', { quorum });
    expect(read('pdGroup', state).value.alarms).toEqual(['NOSPACE']);
    expect(read('pdGroup', pdUnreadable()).value.alarms).toEqual([]);
  });

  it('are unknown while PD cannot be read', () => {
    expect([read('regions', pdUnreadable()).known, read('placement', pdUnreadable()).known]).toEqual([false, false]);
  });

  it('leave the leader out during an election, so that the election counts as one change', () => {
    expect(Object.keys(read('pdGroup', pdUnreadable()).value)).toEqual(['startTimes', 'alarms']);
  });

  it('do not trust a new PD leader that reports no missing replica', () => {
    const elected = healthy({ leadership: leadership({ seenBy: 'change', seenSince: secondsAgo(1) }) });
    expect([read('regions', healthy()).known, read('regions', elected).known]).toEqual([true, false]);
  });

  it('name a host that runs several stores', () => {
    const { stores, scheduling } = healthy().health;
    const addresses = ['a:20160', 'a:20161', 'b:20160', '[::1]:20160'];
    const state = healthy({
      stores: stores.map((one, index) => ({ ...one, pd: pdStore(String(index), { address: addresses[index] }) })),
      scheduling: { ...scheduling, copies: fact({ fewestVoters: 3, mostVoters: 3, leadersOn: [[]] }) },
    });
    expect(read('placement', state).value).toMatchObject({ stores: 4, sharedHosts: ['a'] });
  });
});
