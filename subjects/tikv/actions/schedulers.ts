import type { Inverse } from '../../../src/domain/approval/proposal.js';
import { defineAction } from '../../../src/subject/action.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { buildPdMutation } from '../services.js';
import { listForeignSchedulers } from '../state/scheduler-config.js';
import type { TikvState } from '../state.js';

/**
 * Removes a non-default PD scheduler, named by the target. A target that ends with a store ID, such as
 * `evict-leader-scheduler-4`, removes only that store from an evict-leader or grant-leader scheduler. Removing the last
 * store also removes the scheduler.
 */
export const removeScheduler = defineAction<TikvState>({
  name: 'remove-scheduler',
  describe: (target) => `remove ${target} from PD`,
  cures: ['foreign-scheduler'],
  precondition: checkSchedulerPresent,
  call: (target) => buildPdMutation('DELETE', `/schedulers/${target}`),
  inverse: (_, target) => buildSchedulerRollback(target),
  capacity: 'always',
});

/** Resumes a paused scheduler before the pause expires. The target is the scheduler name, or `all`. */
export const resumeScheduler = defineAction<TikvState>({
  name: 'resume-scheduler',
  describe: (target) => (target === 'all' ? 'resume all PD schedulers' : `resume ${target}`),
  cures: ['scheduling-stopped', 'foreign-scheduler'],
  precondition: isPaused,
  call: (target) => buildPdMutation('POST', `/schedulers/${target}`, '{"delay":0}'),
  needsNoRollback: 'the pause would have expired anyway; if you still need the pause, pause the scheduler again',
  capacity: 'always',
});

/**
 * Splits an evict-leader or grant-leader target into the scheduler name and store ID. Returns `null` for any other
 * scheduler.
 */
export function parseStoreScheduler(target: string): { readonly scheduler: string; readonly id: string } | null {
  const [, scheduler, id] = /^((?:evict|grant)-leader-scheduler)-(\d+)$/.exec(target) ?? [];
  return scheduler !== undefined && id !== undefined ? { scheduler, id } : null;
}

/** Schedulers that can be created from their name alone, without arguments. */
const PARAMETERLESS_SCHEDULER = /^(shuffle-(leader|region|hot-region)|random-merge)-scheduler$/;

/** Checks whether the scheduler can be recreated exactly after it is removed. */
export const isRestorable = (target: string): boolean =>
  parseStoreScheduler(target) !== null || PARAMETERLESS_SCHEDULER.test(target);

function buildSchedulerRollback(target: string): Inverse {
  const ofStore = parseStoreScheduler(target);
  if (!ofStore && !PARAMETERLESS_SCHEDULER.test(target))
    return { kind: 'irreversible', why: `the original arguments of ${target} are not known` };
  const body = ofStore ? `{"name":"${ofStore.scheduler}","store_id":${ofStore.id}}` : `{"name":"${target}"}`;
  return { kind: 'restore', describe: `add ${target} again`, call: buildPdMutation('POST', '/schedulers', body) };
}

function checkSchedulerPresent({ health: { scheduling } }: TikvState, target: string): CheckVerdict {
  const foreign = listForeignSchedulers(scheduling);
  if (foreign === null) return unknown("PD's schedulers are not known");
  const ofStore = parseStoreScheduler(target);
  if (!ofStore)
    return foreign.includes(target) ? yes(`PD has ${target}`) : no(`PD has no non-default scheduler named ${target}`);
  if (!foreign.includes(ofStore.scheduler)) return no(`PD has no ${ofStore.scheduler}`);
  if (!scheduling.held.known) return unknown(`the stores that ${ofStore.scheduler} applies to are not known`);
  return scheduling.held.value[ofStore.scheduler]?.includes(ofStore.id)
    ? yes(`PD has ${target}`)
    : no(`PD has no ${target}`);
}

function isPaused({ health: { scheduling } }: TikvState, target: string): CheckVerdict {
  const { paused } = scheduling;
  if (!paused.known) return unknown("PD's paused schedulers are not known");
  const is = target === 'all' ? paused.value.length > 0 : paused.value.includes(target);
  const message =
    paused.value.length === 0 ? 'no scheduler is paused' : `these schedulers are paused: ${paused.value.join(', ')}`;
  return is ? yes(message) : no(message);
}
