import { expect, it } from '@jest/globals';
import { toolFindings } from '../../../app/cli/doctor/subjects.js';
import type { FleetSubject } from '../../../app/config/subject.js';
import { Tools } from '../../../src/config/tools.js';
import { healthy } from '../../subjects/tikv/states.js';
import { serveHttp } from '../../support/http-server.js';
import { createQueryHelpers } from './query-helpers.js';

/** Mock Loki response, based on its documentation. No real Loki is available here. */
const STREAMS = {
  status: 'success',
  data: {
    resultType: 'streams',
    result: [
      { stream: { host: 'kv-1' }, values: [['1798116780000000001', 'started\n']] },
      {
        stream: { host: 'kv-2' },
        values: [
          ['1798116790000000000', 'disk stalled for 4s'],
          ['1798116770000000000', 'ok'],
        ],
      },
    ],
  },
};

it('queries Loki with the tenant ID, and returns the lines of all streams, newest first', async () => {
  const requestedUrls: string[] = [];
  const { origin, close } = await serveHttp(({ url = '', headers }, answer) => {
    requestedUrls.push(`${headers['x-scope-orgid']} ${decodeURIComponent(url)}`);
    if (url.startsWith('/loki/api/v1/labels')) return void answer.end('{"status":"success","data":["host","job"]}');
    if (url.includes('nothing'))
      return void answer.end(JSON.stringify({ ...STREAMS, data: { resultType: 'streams', result: [] } }));
    return void answer.end(JSON.stringify(STREAMS));
  });
  const tools = Tools.parse({ loki: { url: origin, tenant: 'db', first: ['{host="{{target}}"} |= "ERROR"'] } });
  const { tell, ask, subjectContext } = createQueryHelpers(tools);
  const query = 'loki GET /loki/api/v1/query_range?query={job="tikv"} |= "stall" != "a&b"&limit=5';
  expect(await tell(query)).toBe(
    `e1 ${query} -> 3 lines, latest: 2026-12-24T12:53:10.000Z {host="kv-2"} disk stalled for 4s`,
  );
  expect(requestedUrls).toEqual(['db /loki/api/v1/query_range?query={job="tikv"} |= "stall" != "a&b"&limit=5']);
  expect(await tell('loki GET /loki/api/v1/query_range?query={job="nothing"}')).toMatch(/-> no lines$/);
  expect(await tell('loki GET /loki/api/v1/tail?query={job="tikv"}')).toContain('MEDIC_POLICY_FORBIDDEN');
  const broken = {
    invariant: 'store-up',
    fingerprint: 'f',
    target: 'kv-2',
    severity: 'high',
    message: '',
    since: '',
  } as const;
  const [first] = subjectContext.subject.initialQueries?.([broken], healthy()) ?? [];
  expect(first).toMatchObject({
    path: `/loki/api/v1/query_range?query=${encodeURIComponent('{host="kv-2"} |= "ERROR"')}`,
  });
  expect((await ask(first!)).exit).toBe(200);
  expect(await toolFindings({ name: 'east', tools } as unknown as FleetSubject)).toEqual([
    { check: 'east loki', state: 'ok', seen: `${origin}, 2 labels` },
  ]);
  await close();
});
