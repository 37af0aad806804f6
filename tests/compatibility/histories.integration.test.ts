import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { DefaultLogger, Runtime, Worker } from '@temporalio/worker';
import { listReleasedHistories, WORKFLOW_BUNDLE } from './fixtures.js';

const released = listReleasedHistories();
const names = released.map(({ name }) => name);

describe('histories that released builds recorded', () => {
  const errors = new Map<string, Error | undefined>();

  // One worker replays all histories, because loading the bundle takes longer than a replay.
  beforeAll(async () => {
    Runtime.install({ logger: new DefaultLogger('ERROR') });
    const histories = released.map(({ workflowId, text }) => ({ workflowId, history: JSON.parse(text) }));
    const options = { workflowBundle: { codePath: WORKFLOW_BUNDLE }, sinks: { story: { event: { fn: () => {} } } } };
    for await (const { error } of Worker.runReplayHistories(options, histories)) errors.set(names[errors.size]!, error);
  }, 120_000);
  afterAll(() => Runtime.instance().shutdown());

  it.each(names)('replays %s on the current bundle', (name) => {
    expect(errors.has(name)).toBe(true);
    expect(errors.get(name)).toBeUndefined();
  });
});
