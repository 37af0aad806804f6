import { describe, expect, it } from '@jest/globals';
import type { ClusterStateVariant, StateVariant } from '../../../src/checks/definition.js';
import { listTikvNodes } from '../../../subjects/tikv/state/nodes.js';
import type { PdStore, TikvState } from '../../../subjects/tikv/state.js';
import { getStoreSources } from '../../../subjects/tikv/store-sources.js';
import { healthy, pdStore, REFUSED, secondsAgo, withStore } from './states.js';

const SOURCES = getStoreSources(undefined);
const OLD = { startedAt: secondsAgo(3_600) };
const settled = (): TikvState =>
  healthy().health.stores.reduce(
    (state, { name }, index) => withStore(state, name, { pd: pdStore(`${index + 1}`, OLD) }),
    healthy(),
  );
const withRecord = (changes: Partial<PdStore>, state = settled()) =>
  withStore(state, 'tikv-2', { pd: pdStore('2', { ...OLD, ...changes }) });

describe('storesStable', () => {
  const read = (state: TikvState) => (SOURCES.storesStable![0] as ClusterStateVariant).read(state);
  const dead = withStore(settled(), 'tikv-2', { reach: REFUSED });

  it.each([
    ['is down', dead],
    ['is slow', withRecord({ slowScore: 90 })],
    ['has just started', withRecord({ startedAt: secondsAgo(60) })],
  ])('is unknown while a store %s', (trouble, state) => {
    expect(read(state)).toMatchObject({ known: false, reason: expect.stringContaining(`tikv-2 ${trouble}`) });
  });

  it('is true for healthy stores, and once a lost store has no regions left', () => {
    for (const state of [settled(), withRecord({ regions: 0 }, dead)])
      expect(read(state)).toMatchObject({ value: true });
  });
});

it('makes one node of each host responsible for the checks of that host', () => {
  const first = withStore(settled(), 'tikv-1', { pd: pdStore('1', { address: 'shared:20160', capacity: '1GiB' }) });
  const state = withRecord({ address: 'shared:20161', capacity: '2GiB' }, first);
  const dataDisks = [2 ** 30, 2 ** 31];
  const readings = listTikvNodes(state).map((node) => (SOURCES.machine![0] as StateVariant).read(state, node));
  expect(readings.slice(1, 3)).toMatchObject([
    { value: { isFirstNode: true, dataDisks } },
    { value: { isFirstNode: false, dataDisks } },
  ]);
});
