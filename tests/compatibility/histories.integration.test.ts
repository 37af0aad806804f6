import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { DefaultLogger, Runtime, Worker } from '@temporalio/worker';
import { fixturePath, readJsonFixture, WORKFLOW_BUNDLE } from './fixtures.js';

/** The workflow id of each history. A replay needs it, because workflows derive other ids from their own. */
const WORKFLOW_IDS = readJsonFixture<Record<string, string>>('histories/workflow-ids.json');

const readHistory = (name: string): unknown =>
  JSON.parse(gunzipSync(readFileSync(fixturePath(`histories/${name}.json.gz`))).toString());

describe('histories that the released build recorded', () => {
  const errors = new Map<string, Error | undefined>();

  // One worker replays all histories, because loading the bundle takes longer than a replay.
  beforeAll(async () => {
    Runtime.install({ logger: new DefaultLogger('ERROR') });
    const names = Object.keys(WORKFLOW_IDS);
    const histories = Object.entries(WORKFLOW_IDS).map(([name, workflowId]) => ({
      workflowId,
      history: readHistory(name),
    }));
    const options = { workflowBundle: { codePath: WORKFLOW_BUNDLE }, sinks: { story: { event: { fn: () => {} } } } };
    for await (const { error } of Worker.runReplayHistories(options, histories)) errors.set(names[errors.size]!, error);
  }, 120_000);
  afterAll(() => Runtime.instance().shutdown());

  it.each(Object.keys(WORKFLOW_IDS))('replays %s on the current bundle', (name) => {
    expect(errors.has(name)).toBe(true);
    expect(errors.get(name)).toBeUndefined();
  });
});
