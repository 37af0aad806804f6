// @jest-sandbox
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import type { ChildEvent, Readiness } from '../../../../app/instance/process/supervisor.js';
import { withSkippedSleeps } from '../../../support/skip-sleeps.js';
import { until } from '../../../support/until.js';
import { createTemporaryFolder } from './temporary.js';

const clock = withSkippedSleeps();
const { createSupervisor } = await import('../../../../app/instance/process/supervisor.js');

describe("a supervisor's restart time", () => {
  it('doubles with each restart, up to the maximum', async () => {
    expect(await collectRestartTimesMs()).toEqual([100, 200, 400, 400]);
  });

  it('includes the time until the child is ready', async () => {
    const isUp = async () => {
      clock.nowMs += 500;
      return true;
    };
    expect(await collectRestartTimesMs({ isUp, withinMs: 10_000 })).toEqual([600, 700, 900, 900]);
  });
});

/** Supervises a child that keeps exiting, and returns the time that the supervisor reports for each restart. */
async function collectRestartTimesMs(readiness?: Readiness): Promise<number[]> {
  const events: ChildEvent[] = [];
  const supervisor = createSupervisor({
    report: (event) => events.push(event),
    backOff: { firstMs: 100, maxMs: 400, steadyMs: 5_000, restarts: 4 },
  });
  const logFile = join(createTemporaryFolder(), 'log');
  try {
    await supervisor.start({ name: 'it', command: '/bin/sh', args: ['-c', 'exit 3'], logFile }, readiness);
    await until('the supervisor to give up', () => events.find(({ what }) => what === 'gave-up'));
    return events.flatMap((event) => (event.what === 'restarted' ? [event.afterMs] : []));
  } finally {
    await supervisor.stop();
  }
}
