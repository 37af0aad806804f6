import { instant } from '../../../../src/domain/ids.js';
import { failure, type Result, success } from '../../../../src/domain/result.js';
import { NOT_EXITED, type ProcessStatus } from '../status.js';
import type { UnitDetails } from './details.js';
import {
  countStarts,
  listNames,
  type Properties,
  parseTimestamp,
  READY_PROPERTY,
  START_ATTEMPT_PROPERTY,
} from './properties.js';

/** Decides for a unit that is active but has no main process: a forking daemon, a oneshot, a socket or a timer. */
export function getActiveStatus(unit: Properties, { processes }: UnitDetails): Result<ProcessStatus> {
  const [id, state, type] = [unit.get('Id'), unit.get('SubState'), unit.get('Type')];
  if (state === undefined) return failure('the unit is active, and has no main PID');
  const up = buildUpStatus(unit);
  const oldest = processes.find(({ groups }) => groups.includes(`/${id},`) || groups.includes(`/${id}/`));
  if (oldest) return success({ ...up, pid: oldest.pid, state: oldest.isPaused ? 'paused' : 'running' });
  const shown = `${unit.get('ActiveState')} (${state})`;
  // The unit of a SysV script stays active after its daemon has died.
  if (state === 'exited' && type === 'forking')
    return success({
      ...up,
      state: 'exited',
      finishedAt: parseTimestamp(unit, 'StateChangeTimestamp'),
      hasNoStopRecord: true,
      isStillActive: true,
      description: `is gone: its unit is ${shown}, with no process left`,
    });
  return success({ ...up, description: `is ${shown}, with no main PID` });
}

/** Returns `null` unless an inactive unit waits for a socket, a timer or a path to start it. */
export function getIdleStatus(unit: Properties, { triggers, lastJob }: UnitDetails): ProcessStatus | null {
  // The next connection starts a service again, but a timer or a path may leave one that was cut short down for days.
  const wasCutShort = lastJob?.isStop || Number(unit.get('ExecMainCode')) > 1;
  const trigger = listNames(unit, 'TriggeredBy').find(
    (one) => triggers.includes(one) && (one.endsWith('.socket') || !wasCutShort),
  );
  return trigger ? { ...buildUpStatus(unit), isIdle: true, description: `is idle until ${trigger} starts it` } : null;
}

/** Decides for a unit that is down, and for which systemd has no exit status. Only the journal tells a stop from a kill. */
export function getEndedStatus(unit: Properties, { lastJob }: UnitDetails): Result<ProcessStatus> {
  const state = unit.get('ActiveState');
  const startedAt =
    parseTimestamp(unit, READY_PROPERTY) ?? parseTimestamp(unit, 'ExecMainStartTimestamp') ?? lastJob?.at;
  if (!startedAt || (state !== 'inactive' && state !== 'failed'))
    return failure(`the unit is ${state}, and systemd has no record of its main process`);
  const ended = { ...NOT_EXITED, state: 'exited', pid: null, startedAt, starts: countStarts(unit) } as const;
  if (lastJob?.isStop)
    return success({ ...ended, finishedAt: lastJob.at, stoppedByRequest: true, description: 'was stopped by request' });
  const [trigger] = listNames(unit, 'TriggeredBy');
  const why =
    trigger && state === 'inactive'
      ? `${trigger} was not seen waiting to start it`
      : 'Medic has seen no record of a stop';
  return success({
    ...ended,
    finishedAt: parseTimestamp(unit, 'StateChangeTimestamp'),
    hasNoStopRecord: true,
    description: `is not running: its unit is ${state}, and ${why}`,
  });
}

/** A unit that has not yet run has no time of its own. */
const NEVER = instant(0);

const buildUpStatus = (unit: Properties): ProcessStatus => ({
  ...NOT_EXITED,
  state: 'running',
  pid: null,
  startedAt: parseTimestamp(unit, READY_PROPERTY) ?? parseTimestamp(unit, START_ATTEMPT_PROPERTY) ?? NEVER,
  starts: countStarts(unit),
});
