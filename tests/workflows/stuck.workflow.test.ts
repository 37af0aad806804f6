import { expect, it } from '@jest/globals';
import { findStuckWorkflows } from '../../app/client/stuck-workflows.js';
import { withTemporal } from '../support/temporal.js';
import { until } from '../support/until.js';

const temporal = withTemporal();

it(
  'finds a workflow whose task keeps failing within a minute, and reports no others',
  () =>
    temporal.withWorker({ watch: () => new Promise(() => {}) }, async (taskQueue) => {
      const { client } = temporal;
      const start = (type: string, workflowId: string, args: unknown[]) =>
        client.workflow.start(type, { workflowId, taskQueue, args });
      const good = await start('patrol', 'patrol/good', [{ subject: 'good', watchQueue: 'nobody' }]);
      expect(await findStuckWorkflows({ client, taskQueue })).toBeNull();
      // This workflow fails because it is started without its input.
      const bad = await start('desk', 'desk/bad', []);
      const found = await until(
        'the one that cannot go on',
        async () => (await findStuckWorkflows({ client, taskQueue })) ?? undefined,
        { deadlineMs: 45_000 },
      );
      expect(found).toMatchObject({
        about: 'workflows',
        of: ['desk/bad'],
        text: expect.stringMatching(/^1 workflow stuck: desk\/bad\n/),
      });
      await Promise.all([good.terminate(), bad.terminate()]);
    }),
  60_000,
);
