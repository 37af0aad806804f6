import { describe, expect, it } from '@jest/globals';
import { Context } from '@temporalio/activity';
import { readWatchers } from '../../../app/client/watchers.js';
import { createFleetView } from '../../../app/worker/fleet-view.js';
import { getMonitorId } from '../../../workflows/contract.js';
import { withTemporal } from '../../support/temporal.js';
import { until } from '../../support/until.js';

const temporal = withTemporal();

/**
 * Runs `use` with monitoring workflows for two services. A worker runs the `watch` activity for `east`. The one for
 * `west` is on a task queue that no worker polls.
 */
const withMonitors = (use: (queue: string) => Promise<void>): Promise<void> =>
  temporal.withWorker({ watch: () => Context.current().cancelled }, async (queue) => {
    const { client } = temporal;
    const start = (subject: string, watchQueue: string) =>
      client.workflow.start('patrol', {
        workflowId: getMonitorId(subject),
        taskQueue: queue,
        args: [{ subject, watchQueue, heartbeatMs: 600_000 }],
      });
    const patrols = [await start('east', queue), await start('west', 'nobody')];
    try {
      await use(queue);
    } finally {
      for (const monitorHandle of patrols) await monitorHandle.terminate();
    }
  });

describe("a worker's view of the fleet", () => {
  it(
    'shows which worker monitors each service, and detects an unmonitored service within a minute',
    () =>
      withMonitors(async (queue) => {
        const watchers = await until('a running watch of east, and a scheduled watch of west', async () => {
          const found = await readWatchers(temporal.client, queue);
          return found.length === 2 && found[0]?.by && found[1]?.since ? found : undefined;
        });
        expect(watchers).toEqual([
          { subject: 'east', by: expect.stringContaining(`${process.pid}@`), since: expect.stringMatching(/^20/) },
          { subject: 'west', by: null, since: expect.stringMatching(/^20/) },
        ]);

        const reportedLists: (readonly string[])[] = [];
        const clock = { now: 1_000_000 };
        const subjects = ['east', 'west'];
        const listUnwatched = createFleetView({
          client: temporal.client,
          subjects,
          isSampled: () => false,
          now: () => clock.now,
          onUnwatched: (alone) => reportedLists.push(alone),
        });
        expect(await listUnwatched()).toEqual([]);
        clock.now += 50_000;
        expect(await listUnwatched()).toEqual(['west']);
        expect(reportedLists).toEqual([[], ['west']]);
      }),
    60_000,
  );
});
