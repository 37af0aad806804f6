import { describe, expect, it } from '@jest/globals';
import type { RoundTrip } from '../../../subjects/shared/host-diagnostics/round-trips.js';
import {
  buildHostStateQuery,
  buildQueuesQuery,
  type HostState,
  parseHostState,
} from '../../../subjects/shared/host-diagnostics/state.js';
import { TIKV } from '../../../subjects/tikv/lab.js';
import { PROGRAMS } from '../../../subjects/tikv/processes.js';
import type { TikvState } from '../../../subjects/tikv/state.js';
import { assessCandidates } from './rule-hypotheses.js';
import { fact, healthy, pdStore, withStore } from './states.js';

const STORES = ['tikv-0', 'tikv-1', 'tikv-2', 'tikv-3'];
const getStoreAddress = (store: string) => `10.0.0.${STORES.indexOf(store)}`;
const HEALTHY_HOST: HostState = {
  ...parseHostState(''),
  traffic: { rules: [], rulesGap: null, mayBlockOutsiders: false, queues: [] },
  roundTrips: { medianMs: 0.1, resending: 0, worst: [] },
  waiting: {},
};

/** Builds a cluster state in which all processes run. `hostOverrides` overrides the state of each host. */
function withHostStates(hostOverrides: Readonly<Record<string, Partial<HostState>>>): TikvState {
  const addressed = STORES.reduce(
    (state, name, id) =>
      withStore(state, name, { pd: pdStore(String(id + 1), { address: `${getStoreAddress(name)}:20160` }) }),
    healthy(),
  );
  return {
    ...addressed,
    units: STORES.map((node) => ({ node, host: node, name: 'tikv-20160', sudo: true })),
    hosts: Object.fromEntries(STORES.map((name) => [name, fact({ ...HEALTHY_HOST, ...hostOverrides[name] })])),
  };
}

const HOST_REPLY = { call: buildHostStateQuery({ host: 'tikv-2', sudo: true }, PROGRAMS), exit: 0 };
const withNoResponseFrom = (store: string, hears: RoundTrip['hears']) => ({
  roundTrips: {
    medianMs: 0.1,
    resending: 0,
    worst: [{ address: getStoreAddress(store), ms: null, ...(hears && { hears }) }],
  },
});

describe('host kernel measurements', () => {
  it.each([
    [6, 'open'],
    [200, 'supported'],
  ])('that show a CPU wait %i s after a link drop mark the CPU starvation hypothesis as %s', (steadyS, status) => {
    const host = { waiting: { 'tikv-20160': 88 }, links: [{ device: 'eth0', losses: 1, everyS: 0, steadyS }] };
    expect(assessCandidates(withHostStates({ 'tikv-2': host }), [])['cpu-starved/tikv-2']).toMatchObject({ status });
  });

  it('distinguish a CPU-starved store from one with network latency', () => {
    const starved = assessCandidates(withHostStates({ 'tikv-2': { waiting: { 'tikv-20160': 88 } } }), []);
    expect(starved['cpu-starved/tikv-2']).toMatchObject({
      status: 'supported',
      because: 'tikv-2 waits for CPU 88% of the time, other nodes under 20%',
    });
    expect(starved['link-slow/tikv-2']).toMatchObject({ status: 'refuted' });
    const late = assessCandidates(
      withHostStates({ 'tikv-2': { roundTrips: { medianMs: 102, resending: 0, worst: [] } } }),
      [],
    );
    expect(late['link-slow/tikv-2']).toMatchObject({
      status: 'supported',
      because: 'round-trip time is 102 ms on the host of tikv-2 and 0.1 ms on other hosts',
    });
    expect(late['cpu-starved/tikv-2']).toMatchObject({ status: 'refuted' });
  });

  it.each([
    [25, 0, { status: 'open', tooEarly: true }],
    [43, 0, { status: 'supported' }],
    [43, 22, { status: 'refuted' }],
  ])(
    'assess a store that waits for CPU %i percent of the time while others wait %i percent',
    (own, others, expected) => {
      const hostEntries = STORES.map((name) => [name, { waiting: { 'tikv-20160': name === 'tikv-2' ? own : others } }]);
      expect(assessCandidates(withHostStates(Object.fromEntries(hostEntries)), [])['cpu-starved/tikv-2']).toMatchObject(
        expected,
      );
    },
  );

  it('show whether a link is cut in one direction or both', () => {
    const oneWay = assessCandidates(
      withHostStates({
        'tikv-1': withNoResponseFrom('tikv-2', 'calls'),
        'tikv-2': withNoResponseFrom('tikv-1', 'nothing'),
      }),
      [],
    );
    expect(oneWay['peer-link-loss/tikv-2']).toMatchObject({ because: 'packets from tikv-1 to tikv-2 are lost' });
    const both = assessCandidates(
      withHostStates({
        'tikv-1': withNoResponseFrom('tikv-2', 'nothing'),
        'tikv-2': withNoResponseFrom('tikv-1', 'nothing'),
      }),
      [],
    );
    expect(both['peer-link-loss/tikv-2']).toMatchObject({ because: 'tikv-2 and tikv-1 cannot reach each other' });
  });

  it('verify a repair only once network latency is low again', () => {
    const isGone = (ms: number) =>
      TIKV.modes
        .find((cause) => cause.id === 'slow-queue')
        ?.isGone(withHostStates({ 'tikv-2': { roundTrips: { medianMs: ms, resending: 0, worst: [] } } }), 'tikv-2')
        .verdict;
    expect([isGone(102), isGone(0.2)]).toEqual(['no', 'yes']);
  });

  it('make an NFQUEUE rule a candidate cause only when network latency is high, even if only a small query gets through', () => {
    const queue = {
      name: 'OUTPUT -o eth0 -j NFQUEUE --queue-num 7',
      activity: 'handed 9 packets to a program',
      removal: null,
    };
    const traffic = { ...HEALTHY_HOST.traffic, queues: [queue] };
    const found = (ms: number, reply = HOST_REPLY) =>
      assessCandidates(
        withHostStates({ 'tikv-2': { traffic, roundTrips: { medianMs: ms, resending: 0, worst: [] } } }),
        [reply],
      );
    expect(found(102)['slow-queue/tikv-2']).toMatchObject({ status: 'supported' });
    const small = { call: buildQueuesQuery({ host: 'tikv-2', sudo: true }), exit: 0 };
    expect(found(102, small)['slow-queue/tikv-2']).toMatchObject({ status: 'supported' });
    expect(found(0.1)['slow-queue/tikv-2']).toMatchObject({ status: 'refuted' });
  });
});

it.each(['tikv-1', 'tikv-2'])('blames the end of a slow link that has a traffic shaper: %s', (end) => {
  const queues = [{ name: 'eth0 tbf rate 100Kbit', activity: 'dropped 9 packets', removal: null }];
  const traffic = { ...HEALTHY_HOST.traffic, queues };
  const state = withHostStates({ [end]: { traffic, roundTrips: { medianMs: 400, resending: 0, worst: [] } } });
  const rise = { kind: 'network', reporter: 'tikv-1', about: 'tikv-2', from: 1, to: 90, since: state.at, fellAt: null };
  const health = { ...state.health, trends: { ...state.health.trends, rises: fact([rise]) } };
  const reply = { call: buildQueuesQuery({ host: end, sudo: true }), exit: 0 };
  const found = assessCandidates({ ...state, health }, [reply], ['slow-store', 'tikv-2']);
  expect(found[`slow-queue/${end}`]).toMatchObject({ status: 'supported' });
});
