import { describe, expect, it } from '@jest/globals';
import { loadSubjectChecks } from '../../../app/config/checks.js';
import { loadPolicy } from '../../../src/config/policy.js';
import { TIKV } from '../../../subjects/tikv/lab.js';
import type { ClusterHealth, PdStore, Store, TikvState } from '../../../subjects/tikv/state.js';
import { TIKV_TYPE } from '../../../subjects/tikv/type.js';
import {
  buildKilledStatus,
  buildProcessStatus,
  fact,
  healthy,
  justKilled,
  limits,
  NO_RESPONSE,
  pdStore,
  pdUnreadable,
  withPd,
  withStore,
} from './states.js';

const withScheduling = (changes: Partial<ClusterHealth['scheduling']>): TikvState =>
  healthy({ scheduling: { ...healthy().health.scheduling, ...changes } });

const pd = (method: 'POST' | 'DELETE', path: string, body?: string) => ({
  kind: 'http',
  api: 'pd',
  method,
  path: `/pd/api/v1${path}`,
  ...(body === undefined ? {} : { body }),
});

const startStore = TIKV.actions.find(({ name }) => name === 'start-store')!;
const checkStartPrecondition = (state: TikvState) => startStore.precondition(state, 'tikv-2');

describe('start-store', () => {
  it('is allowed for a store that died', () => {
    expect(checkStartPrecondition(justKilled())).toEqual({
      verdict: 'yes',
      reason: 'tikv-2 exited with code 137, no stop was requested',
    });
  });

  it.each([
    ['on its own after systemd restarted it', { starts: 2, startedAt: '0:10', finishedAt: '0:40', signal: null }, 0],
    ['on its own after a start by Medic that systemd does not count', { startedAt: '0:10', signal: 'SIGABRT' }, 1],
    [
      'killed almost immediately, as by the OOM killer',
      { startedAt: '0:32', finishedAt: '0:40', signal: 'SIGKILL' },
      1,
    ],
  ])(
    'requires approval when the store exited again soon, %s',
    (_, { startedAt, finishedAt = '0:40', ...end }, runs) => {
      const at = (time: string) => `2026-11-30T14:0${time}.000Z`;
      const ended = buildKilledStatus({ ...end, startedAt: at(startedAt), finishedAt: at(finishedAt) });
      const state = withStore(healthy(), 'tikv-2', { witness: ended });
      expect(startStore.requiresApproval?.(state, 'tikv-2', runs)).toMatch(
        /^tikv-2 was started 2 times and crashed again \d+ s after the last start, so another restart needs a person's approval$/,
      );
    },
  );

  it('requires no approval after a first exit, or if the store was serving before it was killed', () => {
    expect(startStore.requiresApproval?.(justKilled(), 'tikv-2', 0)).toBeNull();
    const times = { startedAt: '2026-11-30T14:00:00.000Z', finishedAt: '2026-11-30T14:00:20.000Z' };
    const hit = withStore(healthy(), 'tikv-2', { witness: buildKilledStatus({ ...times, signal: 'SIGKILL' }) });
    expect(startStore.requiresApproval?.(hit, 'tikv-2', 1)).toBeNull();
    expect(
      startStore.requiresApproval?.(withStore(healthy(), 'tikv-2', { witness: NO_RESPONSE }), 'tikv-2', 1),
    ).toBeNull();
  });

  it('is allowed while PD is unreadable, because only the process status matters', () => {
    expect(checkStartPrecondition(pdUnreadable(justKilled())).verdict).toBe('yes');
  });

  it.each([
    [
      'stopped by request',
      { witness: buildKilledStatus({ stoppedByRequest: true, exitCode: 0 }) },
      'tikv-2 exited with code 0, stopped by request',
    ],
    ['running', {}, 'tikv-2 running (pid 4711)'],
    ['paused', { witness: buildProcessStatus({ state: 'paused' }) }, 'tikv-2 paused (pid 4711)'],
  ])('is refused for a store that is %s', (_, changes, reason) => {
    expect(checkStartPrecondition(withStore(healthy(), 'tikv-2', changes))).toEqual({ verdict: 'no', reason });
  });

  it('has an unknown precondition without a process status', () => {
    expect(checkStartPrecondition(withStore(healthy(), 'tikv-2', { witness: NO_RESPONSE }))).toEqual({
      verdict: 'unknown',
      reason: 'no process status for tikv-2: no answer',
    });
  });

  it('is refused for a target that is not a store', () => {
    expect(startStore.precondition(healthy(), 'pd-1').verdict).toBe('no');
    expect(startStore.precondition(healthy(), 'tikv-2; rm -rf /').verdict).toBe('no');
  });

  it('runs one restorative command on the host', () => {
    expect(startStore.call('tikv-2', healthy())).toEqual({
      kind: 'shell',
      host: 'lab',
      command: 'labctl start tikv-2',
    });
    expect(startStore.inverse(justKilled(), 'tikv-2')).toEqual({
      kind: 'none',
      why: 'the action only returns a node to service',
    });
  });

  it('is done when the process is running, and unknown without a process status', () => {
    expect(startStore.isDone(healthy(), 'tikv-2').verdict).toBe('yes');
    expect(startStore.isDone(justKilled(), 'tikv-2').verdict).toBe('no');
    expect(startStore.isDone(withStore(healthy(), 'tikv-2', { witness: NO_RESPONSE }), 'tikv-2').verdict).toBe(
      'unknown',
    );
  });
});

describe('resume-process', () => {
  const action = TIKV.actions.find(({ name }) => name === 'resume-process')!;
  const frozen = { witness: buildProcessStatus({ state: 'paused' }) };

  it('is allowed for a store or PD member that the host reports as paused, whether or not PD is readable', () => {
    expect(action.precondition(withStore(healthy(), 'tikv-2', frozen), 'tikv-2')).toEqual({
      verdict: 'yes',
      reason: 'tikv-2 paused (pid 4711)',
    });
    expect(action.precondition(pdUnreadable(withPd(healthy(), 'pd-1', frozen)), 'pd-1').verdict).toBe('yes');
  });

  it('is not allowed for a process that is running, has exited or is unknown to the host', () => {
    expect(action.precondition(healthy(), 'tikv-2').verdict).toBe('no');
    expect(action.precondition(justKilled(), 'tikv-2').verdict).toBe('no');
    expect(action.precondition(withStore(healthy(), 'tikv-2', { witness: NO_RESPONSE }), 'tikv-2').verdict).toBe(
      'unknown',
    );
    expect(action.precondition(healthy(), 'tikv-9').verdict).toBe('unknown');
  });

  it('runs one command on the host and is done when the process is running', () => {
    expect(action.call('pd-1', healthy())).toEqual({ kind: 'shell', host: 'lab', command: 'labctl unpause pd-1' });
    expect(action.inverse(healthy(), 'pd-1')).toMatchObject({ kind: 'none' });
    expect(action.isDone(healthy(), 'tikv-2').verdict).toBe('yes');
    expect(action.isDone(withStore(healthy(), 'tikv-2', frozen), 'tikv-2').verdict).toBe('no');
  });
});

describe('start-pd-member', () => {
  const action = TIKV.actions.find(({ name }) => name === 'start-pd-member')!;
  const gone = (changes: Parameters<typeof buildKilledStatus>[0] = {}) =>
    pdUnreadable(withPd(healthy(), 'pd-1', { witness: buildKilledStatus(changes) }));

  it('is allowed for a member that died, even though PD is unreadable', () => {
    expect(action.precondition(gone(), 'pd-1')).toEqual({
      verdict: 'yes',
      reason: 'pd-1 exited with code 137, no stop was requested; pd-1 still has its data',
    });
  });

  it.each([
    ['was stopped by request', gone({ stoppedByRequest: true }), 'no'],
    ['runs', healthy(), 'no'],
    ['has lost its data', gone({ hasData: false }), 'no'],
    ['may have lost its data', gone({ hasData: undefined }), 'unknown'],
  ] as const)('is not allowed for a member that %s', (_, state, verdict) => {
    expect(action.precondition(state, 'pd-1').verdict).toBe(verdict);
  });

  it('is refused for a store', () => {
    expect(action.precondition(justKilled(), 'tikv-2')).toEqual({
      verdict: 'no',
      reason: 'tikv-2 is not a node that start-pd-member can start',
    });
  });

  it('is done when the process is running', () => {
    expect(action.isDone(healthy(), 'pd-1').verdict).toBe('yes');
    expect(action.isDone(gone(), 'pd-1').verdict).toBe('no');
    expect(action.isDone(healthy(), 'tikv-1').verdict).toBe('unknown');
  });
});

describe('cancel-removal', () => {
  const action = TIKV.actions.find(({ name }) => name === 'cancel-removal')!;
  const inState = (state: PdStore['state'], changes: Partial<Store> = {}) =>
    withStore(healthy(), 'tikv-2', { pd: pdStore('3', { state }), ...changes });

  it('is allowed for a store that is Offline in PD and whose process is running', () => {
    expect(action.precondition(inState('Offline'), 'tikv-2').verdict).toBe('yes');
    expect(action.call('tikv-2', inState('Offline'))).toEqual(pd('POST', '/store/3/state?state=Up'));
    expect(action.inverse(inState('Offline'), 'tikv-2')).toEqual({
      kind: 'restore',
      describe: 'restart the removal of tikv-2',
      call: pd('POST', '/store/3/state?state=Offline'),
    });
  });

  it.each([
    ['is Up', inState('Up'), 'no', 'PD reports tikv-2 as Up'],
    ['is a Tombstone', inState('Tombstone'), 'no', 'PD reports tikv-2 as Tombstone'],
    ['is not listed', withStore(healthy(), 'tikv-2', { pd: fact(null) }), 'no', 'PD does not list tikv-2'],
    [
      'died',
      inState('Offline', { witness: buildKilledStatus() }),
      'no',
      'tikv-2 exited with code 137, no stop was requested',
    ],
    ['has an unknown state in PD', pdUnreadable(), 'unknown', 'the state of tikv-2 in PD is unavailable: no answer'],
  ] as const)('is not allowed for a store that %s', (_, clusterState, verdict, reason) => {
    expect(action.precondition(clusterState, 'tikv-2')).toEqual({ verdict, reason });
  });

  it('is done when PD reports the store as Up', () => {
    expect(action.isDone(inState('Up'), 'tikv-2').verdict).toBe('yes');
    expect(action.isDone(inState('Offline'), 'tikv-2').verdict).toBe('no');
  });
});

describe('remove-scheduler', () => {
  const action = TIKV.actions.find(({ name }) => name === 'remove-scheduler')!;
  const held = withScheduling({
    schedulers: fact(['balance-leader-scheduler', 'evict-leader-scheduler', 'shuffle-region-scheduler']),
    held: fact({ 'evict-leader-scheduler': ['3'] }),
  });

  it('removes one store from a scheduler and can roll that back', () => {
    expect(action.precondition(held, 'evict-leader-scheduler-3').verdict).toBe('yes');
    expect(action.call('evict-leader-scheduler-3', held)).toEqual(pd('DELETE', '/schedulers/evict-leader-scheduler-3'));
    expect(action.inverse(held, 'evict-leader-scheduler-3')).toEqual({
      kind: 'restore',
      describe: 'add evict-leader-scheduler-3 again',
      call: pd('POST', '/schedulers', '{"name":"evict-leader-scheduler","store_id":3}'),
    });
  });

  it('removes a scheduler that has no stores', () => {
    expect(action.precondition(held, 'shuffle-region-scheduler').verdict).toBe('yes');
    expect(action.inverse(held, 'shuffle-region-scheduler')).toMatchObject({
      call: pd('POST', '/schedulers', '{"name":"shuffle-region-scheduler"}'),
    });
  });

  it('is irreversible for a scheduler that was created with additional arguments', () => {
    expect(action.inverse(held, 'scatter-range-scheduler')).toMatchObject({ kind: 'irreversible' });
  });

  it('is not allowed for a default scheduler, a store that is not in the scheduler, or an unknown state', () => {
    const may = (target: string, state = held) => action.precondition(state, target).verdict;
    expect(may('balance-leader-scheduler')).toBe('no');
    expect(may('evict-leader-scheduler-4')).toBe('no');
    expect(may('grant-leader-scheduler-3')).toBe('no');
    expect(may('evict-leader-scheduler-3', withScheduling({ ...held.health.scheduling, held: NO_RESPONSE }))).toBe(
      'unknown',
    );
    expect(may('evict-leader-scheduler-3', pdUnreadable())).toBe('unknown');
  });

  it('is done when PD no longer lists the scheduler', () => {
    expect(action.isDone(held, 'evict-leader-scheduler-3').verdict).toBe('no');
    expect(action.isDone(healthy(), 'evict-leader-scheduler-3').verdict).toBe('yes');
    expect(action.isDone(pdUnreadable(), 'evict-leader-scheduler-3').verdict).toBe('unknown');
  });
});

describe('resume-scheduler', () => {
  const action = TIKV.actions.find(({ name }) => name === 'resume-scheduler')!;
  const paused = withScheduling({ paused: fact(['balance-leader-scheduler']) });

  it('resumes one paused scheduler or all of them', () => {
    expect(action.precondition(paused, 'balance-leader-scheduler').verdict).toBe('yes');
    expect(action.precondition(paused, 'all').verdict).toBe('yes');
    expect(action.precondition(paused, 'balance-region-scheduler').verdict).toBe('no');
    expect(action.precondition(pdUnreadable(), 'all').verdict).toBe('unknown');
    expect(action.call('balance-leader-scheduler', paused)).toEqual(
      pd('POST', '/schedulers/balance-leader-scheduler', '{"delay":0}'),
    );
    expect(action.isDone(paused, 'all').verdict).toBe('no');
    expect(action.isDone(healthy(), 'all').verdict).toBe('yes');
  });
});

describe('the actions that restore limits', () => {
  const limit = TIKV.actions.find(({ name }) => name === 'restore-limit')!;
  const add = TIKV.actions.find(({ name }) => name === 'restore-add-peer-limit')!;
  const tight = withScheduling({
    limits: limits({ leaders: 0, stores: { '3': { 'add-peer': 0.1, 'remove-peer': 20 } } }),
  });

  it('set the PD default and keep the old value for rollback', () => {
    expect(limit.precondition(tight, 'leader-schedule-limit').verdict).toBe('yes');
    expect(limit.call('leader-schedule-limit', tight)).toEqual(
      pd('POST', '/config/schedule', '{"leader-schedule-limit":4}'),
    );
    expect(limit.inverse(tight, 'leader-schedule-limit')).toMatchObject({
      call: pd('POST', '/config/schedule', '{"leader-schedule-limit":0}'),
    });
    expect(add.precondition(tight, 'tikv-2').verdict).toBe('yes');
    expect(add.call('tikv-2', tight)).toEqual(pd('POST', '/store/3/limit', '{"type":"add-peer","rate":15}'));
    expect(add.inverse(tight, 'tikv-2')).toMatchObject({
      call: pd('POST', '/store/3/limit', '{"type":"add-peer","rate":0.1}'),
    });
  });

  it('leave a limit unchanged unless it blocks scheduling', () => {
    expect(limit.precondition(tight, 'region-schedule-limit').verdict).toBe('no');
    expect(limit.precondition(tight, 'max-replicas').verdict).toBe('no');
    expect(
      TIKV.actions.find(({ name }) => name === 'restore-remove-peer-limit')!.precondition(tight, 'tikv-2').verdict,
    ).toBe('no');
    expect(add.precondition(tight, 'tikv-1').verdict).toBe('unknown');
    expect(limit.precondition(pdUnreadable(), 'leader-schedule-limit').verdict).toBe('unknown');
  });

  it('are done when the limit no longer blocks scheduling', () => {
    expect(limit.isDone(tight, 'leader-schedule-limit').verdict).toBe('no');
    expect(limit.isDone(healthy(), 'leader-schedule-limit').verdict).toBe('yes');
    expect(add.isDone(tight, 'tikv-2').verdict).toBe('no');
    expect(add.isDone(healthy(), 'tikv-2').verdict).toBe('yes');
  });
});

describe('restore-leader-weight', () => {
  const action = TIKV.actions.find(({ name }) => name === 'restore-leader-weight')!;
  const weightedState = withStore(healthy(), 'tikv-2', { pd: pdStore('3', { weights: { leader: 0, region: 2 } }) });
  const unknownWeightsState = withStore(healthy(), 'tikv-2', { pd: pdStore('3', { weights: undefined }) });

  it('sets the leader weight to 1 and keeps the region weight', () => {
    expect(action.precondition(weightedState, 'tikv-2').verdict).toBe('yes');
    expect(action.call('tikv-2', weightedState)).toEqual(pd('POST', '/store/3/weight', '{"leader":1,"region":2}'));
    expect(action.inverse(weightedState, 'tikv-2')).toMatchObject({
      call: pd('POST', '/store/3/weight', '{"leader":0,"region":2}'),
    });
    expect(action.isDone(weightedState, 'tikv-2').verdict).toBe('no');
  });

  it('is not allowed if the store can receive leaders or PD does not report its weights', () => {
    expect(action.precondition(weightedState, 'tikv-1').verdict).toBe('no');
    expect(action.isDone(weightedState, 'tikv-1').verdict).toBe('yes');
    expect(action.precondition(unknownWeightsState, 'tikv-2').verdict).toBe('unknown');
  });
});

describe('enable-compaction', () => {
  const action = TIKV.actions.find(({ name }) => name === 'enable-compaction')!;
  const result = {
    id: 'compaction-disabled',
    severity: 'medium',
    failing: [{ target: 'tikv-2', message: 'it is disabled' }],
    uncovered: { targets: ['tikv-3'] },
  };
  const nodes = { 'tikv-1': 'store', 'tikv-2': 'store', 'tikv-3': 'store' };
  const state = { ...healthy(), checks: { nodes, results: [result] } };

  it('is allowed only on a store whose compaction is known to be off', () => {
    expect(Object.keys(nodes).map((node) => action.precondition(state, node).verdict)).toEqual([
      'no',
      'yes',
      'unknown',
    ]);
    expect(Object.keys(nodes).map((node) => action.isDone(state, node).verdict)).toEqual(['yes', 'no', 'unknown']);
  });

  it("changes the setting through that store's status port", () => {
    expect(action.call('tikv-2', state)).toMatchObject({
      api: 'tikv-status',
      node: 'tikv-2',
      method: 'POST',
      path: '/config',
      body: expect.stringContaining('"rocksdb.writecf.disable-auto-compactions":false'),
    });
  });
});

describe('every action', () => {
  it('is pre-approved in the lab', async () => {
    const { policy } = await loadPolicy('policies/lab.yaml');
    const names = TIKV.actions.map(({ name }) => name).sort();
    expect(policy.preApproved.map(({ action }) => action)).toEqual(expect.arrayContaining(names));
  });

  it('repairs only causes from the fixed list, or shipped checks', async () => {
    const { checks } = await loadSubjectChecks({ type: TIKV_TYPE }, null);
    const classes = [...TIKV.modes.map((cause) => cause.id), ...checks.map(({ id }) => id)];
    for (const action of TIKV.actions) expect(classes).toEqual(expect.arrayContaining([...action.cures]));
  });
});
