import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { withFile } from '../../src/config/config-file.js';
import { type Receiver, startReceiver } from '../../support/receiver.js';
import { runCli } from './command-runner.js';

let receiver: Receiver;

beforeEach(async () => {
  process.env.TEST_SECRET = 'not-a-real-secret-0123456789';
  receiver = await startReceiver();
});
afterEach(() => receiver.close());

function testNotify(...flags: string[]) {
  const secret = { env: 'TEST_SECRET' };
  const notify = [
    { name: 'pager', type: 'pagerduty', url: `${receiver.url}/pager`, routingKey: secret },
    { name: 'hook', type: 'webhook', url: `${receiver.url}/hook`, secret, on: ['needs-you', 'closed'] },
    { name: 'log', type: 'webhook', url: `${receiver.url}/log`, secret, on: ['filed'] },
  ];
  return withFile('medic.yaml', JSON.stringify({ version: 1, notify }), (path) =>
    runCli('config', 'test-notify', '--config', path, ...flags),
  );
}

const listBodies = (path: string) =>
  receiver.received.filter((one) => one.path === path).map(({ body }) => JSON.parse(body));

describe('medic config test-notify', () => {
  it('pages no one, and says how to', async () => {
    expect(await testNotify()).toMatchObject({ code: 0, err: [expect.stringContaining('--page pager')] });
    expect(listBodies('/pager')).toMatchObject([{ event_action: 'resolve' }]);
    expect(listBodies('/hook')).toMatchObject([{ value: { kind: 'closed', severity: 'info' } }]);
  });

  it('pages only the named target, each time, and a plain test resolves that page', async () => {
    for (const _ of [1, 2]) expect((await testNotify('--page', 'pager')).code).toBe(0);
    expect(listBodies('/hook')).toEqual([]);
    await testNotify();
    const events = listBodies('/pager');
    expect(events.map((one) => one.event_action)).toEqual(['resolve', 'trigger', 'resolve', 'trigger', 'resolve']);
    expect(new Set(events.map((one) => one.dedup_key)).size).toBe(1);
    expect(events[1].payload).toMatchObject({ severity: 'critical', summary: expect.stringContaining('test page') });
  });

  it('sends a webhook a kind of page that it takes', async () => {
    expect((await testNotify('--page', 'hook')).code).toBe(0);
    expect(listBodies('/hook')).toMatchObject([{ value: { kind: 'needs-you', severity: 'critical' } }]);
  });

  it.each([
    ['that gets no pages', 'log', 3],
    ['that does not exist', 'pagre', 2],
    ['without a name', '', 2],
  ])('sends nothing for a target %s', async (_title, name, code) => {
    expect((await testNotify('--page', name)).code).toBe(code);
    expect(receiver.received).toEqual([]);
  });
});
