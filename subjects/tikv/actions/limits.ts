import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import type { Target } from '../../../src/domain/ids.js';
import { type Action, defineAction } from '../../../src/subject/action.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { buildPdMutation, findPdStore, getPdStoreId } from '../services.js';
import {
  DEFAULT_SCHEDULE_LIMITS,
  DEFAULT_STORE_LIMIT,
  DEFAULT_WEIGHT,
  getScheduleLimit,
  getStoreLimit,
  isStoreLimitTooLow,
  type LimitName,
  type StoreLimitName,
} from '../state/scheduler-config.js';
import type { TikvState } from '../state.js';

/** A number in PD's configuration that stops scheduling if it is too low. */
interface SchedulingSetting extends Pick<Action<TikvState>, 'name' | 'describe'> {
  label(target: Target): string;
  readonly unit?: string;
  /** Returns `null` if the value is not known, and `undefined` if the target has no such setting. */
  read(state: TikvState, target: Target): number | null | undefined;
  write(state: TikvState, target: Target, value: number): HttpCall;
  isTooLow(value: number): boolean;
  getDefault(target: Target): number;
  /** The value that the rollback sets if the previous one is not known. */
  readonly fallback: number;
  describeRollback(old: number, target: Target): string;
}

function defineReset({ name, describe, ...setting }: SchedulingSetting): Action<TikvState> {
  const check = (state: TikvState, target: Target, wantsTooLow: boolean): CheckVerdict => {
    const value = setting.read(state, target);
    if (value === undefined) return no(`${target} is not a limit that Medic can restore`);
    if (value === null) return unknown(`${setting.label(target)} is not known`);
    return (setting.isTooLow(value) === wantsTooLow ? yes : no)(
      `${setting.label(target)} is ${value}${setting.unit ?? ''}`,
    );
  };
  return defineAction({
    name,
    describe,
    cures: ['scheduling-stopped', 'foreign-scheduler'],
    precondition: (state, target) => check(state, target, true),
    call: (target, state) => setting.write(state, target, setting.getDefault(target)),
    inverse(state, target) {
      const old = setting.read(state, target) ?? setting.fallback;
      return {
        kind: 'restore',
        describe: setting.describeRollback(old, target),
        call: setting.write(state, target, old),
      };
    },
    isDone: (state, target) => check(state, target, false),
    capacity: 'always',
  });
}

const isLimit = (name: string): name is LimitName => Object.hasOwn(DEFAULT_SCHEDULE_LIMITS, name);

const buildStoreCall = (state: TikvState, store: Target, path: string, body: object): HttpCall =>
  buildPdMutation('POST', `/store/${getPdStoreId(state, store) ?? 'unknown'}/${path}`, JSON.stringify(body));

/** The target is the setting's name, such as `leader-schedule-limit`. */
export const restoreLimit = defineReset({
  name: 'restore-limit',
  describe: (target) => `reset ${target} to ${isLimit(target) ? DEFAULT_SCHEDULE_LIMITS[target] : 'the PD default'}`,
  label: (target) => target,
  read: (state, target) => (isLimit(target) ? getScheduleLimit(state.health.scheduling, target) : undefined),
  write: (_, target, value) => buildPdMutation('POST', '/config/schedule', JSON.stringify({ [target]: value })),
  isTooLow: (value) => value === 0,
  getDefault: (target) => (isLimit(target) ? DEFAULT_SCHEDULE_LIMITS[target] : 0),
  fallback: 0,
  describeRollback: (old, target) => `set ${target} to ${old}`,
});

const defineStoreLimitReset = (limit: StoreLimitName) =>
  defineReset({
    name: `restore-${limit}-limit`,
    describe: (store) => `reset the ${limit} limit of ${store} to ${DEFAULT_STORE_LIMIT} per minute`,
    label: (store) => `the ${limit} limit of ${store}`,
    unit: ' per minute',
    read: (state, store) => getStoreLimit(state, store, limit),
    write: (state, store, rate) => buildStoreCall(state, store, 'limit', { type: limit, rate }),
    isTooLow: isStoreLimitTooLow,
    getDefault: () => DEFAULT_STORE_LIMIT,
    fallback: DEFAULT_STORE_LIMIT,
    describeRollback: (old) => `set the limit back to ${old} per minute`,
  });

export const restoreAddPeerLimit = defineStoreLimitReset('add-peer');
export const restoreRemovePeerLimit = defineStoreLimitReset('remove-peer');

export const restoreLeaderWeight = defineReset({
  name: 'restore-leader-weight',
  describe: (store) => `reset the leader weight of ${store} to ${DEFAULT_WEIGHT}`,
  label: (store) => `the leader weight of ${store}`,
  read: (state, store) => findPdStore(state, store)?.weights?.leader ?? null,
  // PD requires both weights in one request.
  write: (state, store, leader) =>
    buildStoreCall(state, store, 'weight', {
      leader,
      region: findPdStore(state, store)?.weights?.region ?? DEFAULT_WEIGHT,
    }),
  isTooLow: (weight) => weight === 0,
  getDefault: () => DEFAULT_WEIGHT,
  fallback: 0,
  describeRollback: (old) => `set the leader weight back to ${old}`,
});
