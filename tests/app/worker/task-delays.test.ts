import { expect, it } from '@jest/globals';
import { describeStall } from '../../../app/worker/stalled-tickets.js';
import { createTaskDelays } from '../../../app/worker/task-delays.js';

it('measures the delay of steps only while tickets run, and forgets it', () => {
  let now = 100_000;
  const delays = createTaskDelays('medic', () => now);
  const measureAfter = (name: string, value: number, attributes: object = {}) => {
    const update = {
      metric: { name: `temporal_${name}_latency` },
      value,
      attributes: { task_queue: 'medic', ...attributes },
    };
    for (let count = 0; count < 10; count += 1) delays.record(update);
    now += 1_000;
    return delays.getDelayMs();
  };
  expect(measureAfter('workflow_task_schedule_to_start', 2)).toBe(0);
  expect(measureAfter('workflow_task_execution', 1)).toBe(0);
  expect(measureAfter('activity_schedule_to_start', 9, { task_queue: 'medic-watch' })).toBe(0);
  expect(measureAfter('activity_schedule_to_start', 9, { task_queue: 'medic-worker-0a-watch' })).toBe(0);
  expect(measureAfter('activity_schedule_to_start', 1, { task_queue: 'medic-worker-0a' })).toBe(4_000);
  expect(measureAfter('activity_schedule_to_start', 1)).toBe(4_000);
  now += 45_000;
  expect(delays.getDelayMs()).toBe(0);
});

const [OLD, RECENT] = [{ seconds: 10 }, { seconds: 90 }];
const [SCHEDULED, STARTED] = [1, 2];

it.each([
  ['waits for a timer', {}, false],
  ['has a new workflow task', { pendingWorkflowTask: { scheduledTime: RECENT } }, false],
  [
    'repeats an old workflow task',
    { pendingWorkflowTask: { scheduledTime: RECENT, originalScheduledTime: OLD } },
    true,
  ],
  ['runs a long activity', { pendingActivities: [{ state: STARTED, scheduledTime: OLD, attempt: 1 }] }, false],
  ['has an activity that no worker takes', { pendingActivities: [{ state: SCHEDULED, scheduledTime: OLD }] }, true],
  ['has an activity that keeps failing', { pendingActivities: [{ state: STARTED, attempt: 11 }] }, true],
])('judges whether a ticket is stalled that %s', (_, description, isStalled) => {
  expect(describeStall(description, 100_000) !== null).toBe(isStalled);
});
