import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import type { Target } from '../../../src/domain/ids.js';
import type { Action } from '../../../src/subject/action.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { buildPdMutation, getPdStoreId } from '../services.js';
import {
  DEFAULT_SCHEDULE_LIMITS,
  DEFAULT_STORE_LIMIT,
  getScheduleLimit,
  getStoreLimit,
  isStoreLimitTooLow,
  type LimitName,
  type StoreLimitName,
} from '../state/scheduler-config.js';
import type { TikvState } from '../state.js';

/** Restores a PD limit that is 0 to its default. The target is the setting name, such as `leader-schedule-limit`. */
export const restoreLimit: Action<TikvState> = {
  name: 'restore-limit',
  describe: (target) => `reset ${target} to ${isLimit(target) ? DEFAULT_SCHEDULE_LIMITS[target] : 'the PD default'}`,
  cures: ['scheduling-stopped', 'foreign-scheduler'],
  precondition: (state, target) => checkLimit(state, target, (value) => value === 0),
  call: (target) => buildSetLimitCall(target, isLimit(target) ? DEFAULT_SCHEDULE_LIMITS[target] : 0),
  inverse: (state, target) => {
    const old = (isLimit(target) && getScheduleLimit(state.health.scheduling, target)) || 0;
    return { kind: 'restore', describe: `set ${target} to ${old}`, call: buildSetLimitCall(target, old) };
  },
  isDone: (state, target) => checkLimit(state, target, (value) => value > 0),
  timeoutMs: 15_000,
  capacity: 'always',
};

/** Restores the default rate at which a store may add or remove peers. The target is the store. */
export const restoreAddPeerLimit = restoreStoreLimit('add-peer');
export const restoreRemovePeerLimit = restoreStoreLimit('remove-peer');

function restoreStoreLimit(limit: StoreLimitName): Action<TikvState> {
  const set = (state: TikvState, target: Target, rate: number): HttpCall =>
    buildPdMutation(
      'POST',
      `/store/${getPdStoreId(state, target) ?? 'unknown'}/limit`,
      JSON.stringify({ type: limit, rate }),
    );
  return {
    name: `restore-${limit}-limit`,
    describe: (target) => `reset the ${limit} limit of ${target} to ${DEFAULT_STORE_LIMIT} per minute`,
    cures: ['scheduling-stopped', 'foreign-scheduler'],
    precondition: (state, target) => checkStoreLimit(state, { target, limit }, isStoreLimitTooLow),
    call: (target, state) => set(state, target, DEFAULT_STORE_LIMIT),
    inverse: (state, target) => {
      const old = getStoreLimit(state, target, limit) ?? DEFAULT_STORE_LIMIT;
      return { kind: 'restore', describe: `set the limit back to ${old} per minute`, call: set(state, target, old) };
    },
    isDone: (state, target) => checkStoreLimit(state, { target, limit }, (rate) => !isStoreLimitTooLow(rate)),
    timeoutMs: 15_000,
    capacity: 'always',
  };
}

const isLimit = (name: string): name is LimitName => Object.hasOwn(DEFAULT_SCHEDULE_LIMITS, name);

const buildSetLimitCall = (name: string, value: number): HttpCall =>
  buildPdMutation('POST', '/config/schedule', JSON.stringify({ [name]: value }));

function checkLimit(state: TikvState, target: Target, predicate: (value: number) => boolean): CheckVerdict {
  if (!isLimit(target)) return no(`${target} is not a limit that Medic can restore`);
  const value = getScheduleLimit(state.health.scheduling, target);
  if (value === null) return unknown(`the current value of ${target} is not known`);
  return predicate(value) ? yes(`${target} is ${value}`) : no(`${target} is ${value}`);
}

interface StoreLimitTarget {
  readonly target: Target;
  readonly limit: StoreLimitName;
}

function checkStoreLimit(
  state: TikvState,
  { target, limit }: StoreLimitTarget,
  predicate: (rate: number) => boolean,
): CheckVerdict {
  const rate = getStoreLimit(state, target, limit);
  if (rate === null) return unknown(`the ${limit} limit of ${target} is not known`);
  const message = `the ${limit} limit of ${target} is ${rate} per minute`;
  return predicate(rate) ? yes(message) : no(message);
}
