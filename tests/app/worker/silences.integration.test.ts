import { expect, it } from '@jest/globals';
import { createSilenceSync } from '../../../app/worker/silences.js';
import { startReceiver } from '../../support/receiver.js';

const UNTIL = '2030-01-01T00:00:00.000Z';
const ALERT = { labels: { alertname: 'Skew', instance: 'web-7:9100' }, startsAt: UNTIL, status: { silencedBy: ['a'] } };

it('reports an active silence once, nothing while Alertmanager fails, and its end', async () => {
  let state = '';
  const server = await startReceiver((response) => {
    const matchers = [{ name: 'alertname', value: 'Skew', isRegex: false }];
    const silence = { id: 'a', status: { state }, endsAt: UNTIL, createdBy: 'ana', comment: 'new\nclock', matchers };
    response.writeHead(state === 'down' ? 503 : 200);
    response.end(JSON.stringify([response.req.url?.endsWith('silences') ? silence : ALERT]));
  });
  const [reports, warnings] = [[] as unknown[], [] as string[]];
  const sync = createSilenceSync({
    settings: { subjects: [], hosts: [], tools: { alertmanager: { url: server.url } } },
    subjectContexts: new Map(),
    dispatcher: { report: async ({ subject, silences }) => void reports.push([state, subject, silences]) },
    readHolds: async () => [],
    secrets: [],
    warn: (why) => warnings.push(why),
    now: () => 0,
  });
  for (state of ['pending', 'active', 'down', 'down', 'active', 'expired']) await sync();
  await server.close();
  const silence = { id: 'a', until: UNTIL, by: 'ana', reason: 'new clock', targets: ['web-7'], checks: ['alert:Skew'] };
  expect(reports).toEqual([
    ['active', 'alerts.other', [silence]],
    ['expired', 'alerts.other', []],
  ]);
  expect(warnings).toHaveLength(1);
});
