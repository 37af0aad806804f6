import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import type { Target } from '../../../src/domain/ids.js';
import { type Action, defineAction } from '../../../src/subject/action.js';
import type { Assessment, RepairPlan } from '../../../src/subject/candidate.js';
import type { FailureMode } from '../../../src/subject/failure-mode.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { refuted, supported } from '../../shared/verdicts/assessment.js';
import { allOf, no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { citeResponses, type TikvFacts } from '../diagnosis/facts.js';
import { checkPdHealthy } from '../diagnosis/recovery.js';
import { assessWithoutPdData, buildUnblockSteps, deferWhileStoresDown } from '../diagnosis/scheduling.js';
import { buildPausedSchedulersQuery, buildPdMutation, buildScheduleConfigQuery, getPdStoreId } from '../services.js';
import { findPdStore } from '../state/lookup.js';
import {
  DEFAULT_SCHEDULE_LIMITS,
  DEFAULT_STORE_LIMIT,
  DEFAULT_WEIGHT,
  describeSchedulingBlocker,
  getScheduleLimit,
  getStoreLimit,
  IMPORT_PAUSE_NOTE,
  isLikelyImporting,
  isStoreLimitTooLow,
  type LimitName,
  listLeftoverSchedulers,
  listSchedulingBlockers,
  STORE_LIMITS,
  type StoreLimitName,
} from '../state/scheduler-config.js';
import type { TikvState } from '../state.js';

/** Resumes a paused scheduler before the pause expires. The target is the scheduler name, or `all`. */
const resumeScheduler = defineAction<TikvState>({
  name: 'resume-scheduler',
  usage: 'resume a paused scheduler; the target is its name, or all',
  describe: (target) => (target === 'all' ? 'resume all PD schedulers' : `resume ${target}`),
  cures: ['scheduling-stopped', 'foreign-scheduler'],
  precondition: isPaused,
  call: (target) => buildPdMutation('POST', `/schedulers/${target}`, '{"delay":0}'),
  needsNoRollback: 'the pause would have expired anyway; if you still need the pause, pause the scheduler again',
  capacity: 'always',
});

/** A number in PD's configuration that stops scheduling if it is too low. */
interface SchedulingSetting extends Pick<Action<TikvState>, 'name' | 'describe' | 'usage'> {
  label(target: Target): string;
  readonly unit?: string;
  /** Returns `null` if the value is not known, and `undefined` if the target has no such setting. */
  read(state: TikvState, target: Target): number | null | undefined;
  write(state: TikvState, target: Target, value: number): HttpCall;
  isTooLow(value: number): boolean;
  getDefault(target: Target): number;
  describeRollback(old: number, target: Target): string;
}

function defineReset({ name, describe, usage, ...setting }: SchedulingSetting): Action<TikvState> {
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
    usage,
    cures: ['scheduling-stopped', 'foreign-scheduler'],
    precondition: (state, target) => check(state, target, true),
    call: (target, state) =>
      typeof setting.read(state, target) === 'number' ? setting.write(state, target, setting.getDefault(target)) : null,
    inverse(state, target) {
      const old = setting.read(state, target);
      if (typeof old !== 'number') return { kind: 'irreversible', why: 'the previous value is not known' };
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

const buildStoreUpdate = (state: TikvState, store: Target, path: string, body: object): HttpCall =>
  buildPdMutation('POST', `/store/${getPdStoreId(state, store) ?? 'unknown'}/${path}`, JSON.stringify(body));

/** The target is the setting's name, such as `leader-schedule-limit`. */
const restoreLimit = defineReset({
  name: 'restore-limit',
  usage: "reset a scheduling limit that is 0 to PD's default; the target is its name",
  describe: (target) => `reset ${target} to ${isLimit(target) ? DEFAULT_SCHEDULE_LIMITS[target] : 'the PD default'}`,
  label: (target) => target,
  read: (state, target) => (isLimit(target) ? getScheduleLimit(state.health.scheduling, target) : undefined),
  write: (_, target, value) => buildPdMutation('POST', '/config/schedule', JSON.stringify({ [target]: value })),
  isTooLow: (value) => value === 0,
  getDefault: (target) => (isLimit(target) ? DEFAULT_SCHEDULE_LIMITS[target] : 0),
  describeRollback: (old, target) => `set ${target} to ${old}`,
});

const defineStoreLimitReset = (limit: StoreLimitName) =>
  defineReset({
    name: `restore-${limit}-limit`,
    describe: (store) => `reset the ${limit} limit of ${store} to ${DEFAULT_STORE_LIMIT} per minute`,
    label: (store) => `the ${limit} limit of ${store}`,
    unit: ' per minute',
    read: (state, store) => getStoreLimit(state, store, limit),
    write: (state, store, rate) => buildStoreUpdate(state, store, 'limit', { type: limit, rate }),
    isTooLow: isStoreLimitTooLow,
    getDefault: () => DEFAULT_STORE_LIMIT,
    describeRollback: (old) => `set the limit back to ${old} per minute`,
  });

const restoreLeaderWeight = defineReset({
  name: 'restore-leader-weight',
  describe: (store) => `reset the leader weight of ${store} to ${DEFAULT_WEIGHT}`,
  label: (store) => `the leader weight of ${store}`,
  read: (state, store) => findPdStore(state, store)?.weights?.leader ?? null,
  // PD requires both weights in one request.
  write: (state, store, leader) =>
    buildStoreUpdate(state, store, 'weight', {
      leader,
      region: findPdStore(state, store)?.weights?.region ?? DEFAULT_WEIGHT,
    }),
  isTooLow: (weight) => weight === 0,
  getDefault: () => DEFAULT_WEIGHT,
  describeRollback: (old) => `set the leader weight back to ${old}`,
});

export const schedulingStopped: FailureMode<TikvState> = {
  id: 'scheduling-stopped',
  title: 'PD scheduling is disabled by a paused scheduler, a limit of 0 or halt-scheduling',
  advice:
    'Check whether a backup, restore or import is running. If none is, resume the paused scheduler or restore the lowered scheduling limit with `pd-ctl`.',
  explains: ['leaders-misplaced'],
  diagnose: ({ state }) => ({
    claim: `PD scheduling is ${isLikelyImporting(state) ? 'paused, probably for a restore or import' : 'disabled'}`,
    queries: [buildPausedSchedulersQuery(), buildScheduleConfigQuery()],
    assess: assessSchedulingStopped,
    isNeeded: isLikelyImporting(state),
    repair: planRepair(state),
  }),
  actions: [resumeScheduler, restoreLimit, ...STORE_LIMITS.map(defineStoreLimitReset), restoreLeaderWeight],
  isGone: (state) => allOf(checkPdHealthy(state), checkSchedulingUnblocked(state)),
};

function assessSchedulingStopped(facts: TikvFacts): Assessment {
  const blockers = listSchedulingBlockers(facts.state);
  const ids = citeResponses(facts, buildPausedSchedulersQuery(), buildScheduleConfigQuery());
  if (blockers === null)
    return assessWithoutPdData(
      facts,
      'PD did not report all of its paused schedulers and limits',
      "PD's `GET /pd/api/v1/config/schedule` and `/schedulers?status=paused`",
    );
  if (blockers.length === 0) return refuted('no scheduler is paused and no limit blocks scheduling', { against: ids });
  const orders = blockers.map(describeSchedulingBlocker).join(', ');
  const importWarning = `${orders}, ${IMPORT_PAUSE_NOTE}: check whether a restore or import is running, and if so, leave these settings until it finishes`;
  const message = isLikelyImporting(facts.state) ? importWarning : orders;
  const isBesides = (listLeftoverSchedulers(facts.state) ?? []).length > 0;
  return (
    deferWhileStoresDown(facts, message) ?? supported(isBesides ? SECONDARY_CONFIDENCE : 0.9, message, { for: ids })
  );
}

/** Lowers the confidence in `scheduling-stopped`, so that a non-default scheduler clearly ranks first. */
const SECONDARY_CONFIDENCE = 0.6;

function planRepair(state: TikvState): RepairPlan | undefined {
  const steps = buildUnblockSteps(state);
  // A BR restore or TiDB Lightning import pauses the schedulers on purpose, and resuming them would break it.
  if (steps === null || steps.length === 0 || isLikelyImporting(state)) return undefined;
  return {
    title: 're-enable PD scheduling',
    wouldHaveRefuted: 'a report from PD that no scheduler is paused and no limit blocks scheduling',
    effect: 'PD resumes moving leaders and replicas according to its rules',
    risk: 'someone may have disabled scheduling on purpose',
    steps,
  };
}

function checkSchedulingUnblocked(state: TikvState): CheckVerdict {
  const blockers = listSchedulingBlockers(state);
  if (blockers === null) return unknown("PD's limits and paused schedulers are not known");
  return blockers.length === 0
    ? yes('nothing is blocking PD scheduling')
    : no(blockers.map(describeSchedulingBlocker).join(', '));
}

function isPaused({ health: { scheduling } }: TikvState, target: string): CheckVerdict {
  const { paused } = scheduling;
  if (!paused.known) return unknown("PD's paused schedulers are not known");
  const is = target === 'all' ? paused.value.length > 0 : paused.value.includes(target);
  const message =
    paused.value.length === 0 ? 'no scheduler is paused' : `these schedulers are paused: ${paused.value.join(', ')}`;
  return is ? yes(message) : no(message);
}
