import { describe, expect, it } from '@jest/globals';
import { TIKV } from '../../../subjects/tikv/lab.js';
import type { ClientPort, ClusterHealth, ScoreRise, TikvState } from '../../../subjects/tikv/state.js';
import {
  AT,
  buildProcessStatus,
  fact,
  healthy,
  limits,
  NO_RESPONSE,
  pdStore,
  pdUnreadable,
  REFUSED,
  secondsAgo,
  withPd,
  withStore,
} from './states.js';

const isGone = (name: string, state: TikvState, target: string) =>
  TIKV.modes.find((cause) => cause.id === name)!.isGone(state, target).verdict;

const buildScoreRise = (changes: Partial<ScoreRise>): ScoreRise => ({
  kind: 'network',
  reporter: 'tikv-0',
  about: 'tikv-2',
  from: 1,
  to: 99,
  since: secondsAgo(30),
  fellAt: null,
  ...changes,
});

const withHealth = (changes: Partial<ClusterHealth>) => healthy(changes);
const withScoreRises = (...scoreRises: ScoreRise[]) =>
  withHealth({ trends: { ...healthy().health.trends, rises: fact(scoreRises) } });
const stateWithoutTrends = withHealth({ trends: { ...healthy().health.trends, rises: NO_RESPONSE } });
const withClientPort = (port: ClientPort) => withStore(healthy(), 'tikv-2', { clientPort: fact(port) });
const withScheduling = (changes: Partial<ClusterHealth['scheduling']>) =>
  withHealth({ scheduling: { ...healthy().health.scheduling, ...changes } });
const withProbeByStore = (byStore: Record<string, number>) =>
  withHealth({ probe: fact({ regionsOk: 24, regionsFailed: 0, errors: {}, p50Ms: 2, p99Ms: 9, byStore }) });

const STORE_CAUSES = [
  'peer-link-loss',
  'link-slow',
  'cpu-starved',
  'disk-slow',
  'disk-full',
  'grpc-paused',
  'store-offline',
] as const;

describe.each(STORE_CAUSES)('the %s cause', (cause) => {
  it("is resolved when the host, Medic's client, PD and its own signal all confirm it", () => {
    expect(isGone(cause, healthy(), 'tikv-2')).toBe('yes');
  });

  it.each([
    [
      'the host reports the process as paused',
      withStore(healthy(), 'tikv-2', { witness: buildProcessStatus({ state: 'paused' }) }),
    ],
    ['its port refuses connections', withStore(healthy(), 'tikv-2', { reach: REFUSED })],
    ['PD reports it as Offline', withStore(healthy(), 'tikv-2', { pd: pdStore('3', { state: 'Offline' }) })],
    ['PD does not list it', withStore(healthy(), 'tikv-2', { pd: fact(null) })],
  ])('is not resolved while %s', (_, state) => {
    expect(isGone(cause, state, 'tikv-2')).toBe('no');
  });

  it.each([
    ['the process status', withStore(healthy(), 'tikv-2', { witness: NO_RESPONSE })],
    ['the client probe', withStore(healthy(), 'tikv-2', { reach: NO_RESPONSE })],
    ['PD', pdUnreadable()],
  ])('has an unknown status without %s', (_, state) => {
    expect(isGone(cause, state, 'tikv-2')).toBe('unknown');
  });
});

describe('a cause with its own signal', () => {
  it.each<[string, TikvState]>([
    ['peer-link-loss', withScoreRises(buildScoreRise({}))],
    ['peer-link-loss', withScoreRises(buildScoreRise({ reporter: 'tikv-2', about: 'tikv-1' }))],
    ['link-slow', withScoreRises(buildScoreRise({}))],
    ['link-slow', withProbeByStore({ 'tikv-0': 4, 'tikv-1': 5, 'tikv-2': 220 })],
    ['cpu-starved', withScoreRises(buildScoreRise({ kind: 'store', reporter: 'tikv-2', to: 16 }))],
    ['disk-slow', withScoreRises(buildScoreRise({ kind: 'store', reporter: 'tikv-2', to: 16 }))],
    ['disk-full', withStore(healthy(), 'tikv-2', { pd: pdStore('3', { available: '500MiB' }) })],
    ['grpc-paused', withClientPort({ kind: 'refused' })],
    ['grpc-paused', withClientPort({ kind: 'silent', afterMs: 900 })],
  ])('is not resolved while the signal persists: %s', (cause, state) => {
    expect(isGone(cause, state, 'tikv-2')).toBe('no');
  });

  it('may be resolved when the score decays or rose for another store', () => {
    expect(isGone('link-slow', withScoreRises(buildScoreRise({ fellAt: AT })), 'tikv-2')).toBe('yes');
    expect(isGone('link-slow', withScoreRises(buildScoreRise({ about: 'tikv-3' })), 'tikv-2')).toBe('yes');
    expect(isGone('cpu-starved', withScoreRises(buildScoreRise({ kind: 'store', from: 55, to: 69 })), 'tikv-2')).toBe(
      'yes',
    );
  });

  it.each(['peer-link-loss', 'link-slow', 'cpu-starved', 'disk-slow'])(
    'is unknown until trend data is available: %s',
    (cause) => {
      expect(isGone(cause, stateWithoutTrends, 'tikv-2')).toBe('unknown');
    },
  );

  it('is unknown when its reading is missing: disk-full, grpc-paused', () => {
    const silent = withStore(healthy(), 'tikv-2', { pd: pdStore('3', { capacity: '' }), clientPort: NO_RESPONSE });
    expect(isGone('disk-full', silent, 'tikv-2')).toBe('unknown');
    expect(isGone('grpc-paused', silent, 'tikv-2')).toBe('unknown');
  });
});

describe('a scheduler configuration cause', () => {
  const gone = (cause: string, state: TikvState) => isGone(cause, state, 'cluster');

  it('is resolved when PD confirms it and the hosts show a majority of PD members running', () => {
    expect(gone('foreign-scheduler', healthy())).toBe('yes');
    expect(gone('scheduling-stopped', healthy())).toBe('yes');
    const dead = buildProcessStatus({ state: 'exited' });
    const one = withPd(withPd(healthy(), 'pd-0', { witness: dead }), 'pd-2', { witness: dead });
    expect(gone('foreign-scheduler', one)).toBe('no');
  });

  it('is not resolved while PD still reports the change', () => {
    expect(gone('foreign-scheduler', withScheduling({ schedulers: fact(['grant-leader-scheduler']) }))).toBe('no');
    expect(gone('scheduling-stopped', withScheduling({ paused: fact(['balance-leader-scheduler']) }))).toBe('no');
    expect(gone('scheduling-stopped', withScheduling({ limits: limits({ leaders: 0 }) }))).toBe('no');
    expect(gone('scheduling-stopped', withScheduling({ limits: limits({ halted: true }), paused: NO_RESPONSE }))).toBe(
      'no',
    );
  });

  it('is unknown when PD does not report the configuration', () => {
    expect(gone('foreign-scheduler', withScheduling({ schedulers: NO_RESPONSE }))).toBe('unknown');
    expect(gone('scheduling-stopped', withScheduling({ limits: NO_RESPONSE }))).toBe('unknown');
    expect(gone('scheduling-stopped', withScheduling({ paused: NO_RESPONSE }))).toBe('unknown');
  });
});
