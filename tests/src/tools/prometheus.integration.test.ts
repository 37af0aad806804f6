import type { IncomingMessage } from 'node:http';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { Tools } from '../../../src/config/tools.js';
import { parseQuery } from '../../../src/domain/diagnosis/query.js';
import { assessCandidates } from '../../subjects/tikv/rule-hypotheses.js';
import { healthy, pdStore, withStore } from '../../subjects/tikv/states.js';
import { listHypotheses } from '../../support/diagnosis.js';
import { refusingServer, serveHttp, type TestServer } from '../../support/http-server.js';
import { createQueryHelpers } from './query-helpers.js';

let server: TestServer;
let response: object;
let requests: IncomingMessage[];

beforeAll(async () => {
  server = await serveHttp((request, answer) => {
    requests.push(request);
    answer.end(JSON.stringify(response));
  });
});
afterAll(() => server.close());
beforeEach(() => {
  [response, requests] = [vector('1'), []];
});

const vector = (...values: string[]) => ({
  status: 'success',
  data: { resultType: 'vector', result: values.map((value) => ({ metric: {}, value: [0, value] })) },
});
const QUERY = 'prometheus GET /api/v1/query?query=up';
const STORE_DOWN = 'receive series from store eu-1: connection refused';
const helpers = () => createQueryHelpers({ prometheus: { url: server.origin } });
const ask = () => helpers().ask(parseQuery(QUERY)!);

/** Returns how likely the diagnosis rules consider a slow disk when every Prometheus query returns `response`. */
async function assessDisk() {
  const { subjectContext, reply } = helpers();
  const state = withStore(healthy(), 'tikv-2', { pd: pdStore('3', { address: '10.0.1.4:20160' }) });
  const service = subjectContext.subject;
  const calls = listHypotheses(service, 'store-trouble', 'tikv-2', state).flatMap(({ queries }) =>
    queries.filter((call) => call.kind === 'http' && call.api === 'prometheus'),
  );
  const replies = await Promise.all(calls.map(reply));
  return assessCandidates(state, replies, ['store-trouble', 'tikv-2'], service)['disk-slow/tikv-2']?.status;
}

describe('a response from Prometheus', () => {
  it.each([
    [{ warnings: [STORE_DOWN] }, STORE_DOWN],
    [{ warnings: ['PromQL info: not a counter', 'results truncated due to limit'] }, 'results truncated due to limit'],
    [{ isPartial: true }, 'the response is partial'],
  ])('is marked as partial by %j, even if it is empty', async (notes, why) => {
    response = { ...vector(), ...notes };
    expect(await ask()).toMatchObject({
      line: `partial result (${why}): no data`,
      head: expect.stringContaining(`warning: ${why}`),
    });
  });

  it('shows advice about the expression without calling the result partial', async () => {
    response = { ...vector('1'), warnings: ['PromQL info: not a counter'] };
    expect((await ask()).line).toBe('{} 1; warning: PromQL info: not a counter');
  });

  it('can support a cause when it is partial, but cannot rule one out', async () => {
    expect(await assessDisk()).toBe('refuted');
    response = { ...vector('1'), warnings: [STORE_DOWN] };
    expect(await assessDisk()).toBe('open');
    response = { ...vector('40'), warnings: [STORE_DOWN] };
    expect(await assessDisk()).toBe('supported');
  });

  it('counts +Inf as the worst value, and NaN as no value', async () => {
    response = vector('1', '+Inf');
    expect(await assessDisk()).toBe('supported');
    response = vector('NaN');
    expect(await assessDisk()).toBe('open');
  });

  it('shows the count and sum of a native histogram', async () => {
    const sample = [60, { count: '8', sum: '1.5', buckets: [[0, '0.1', '0.2', '8']] }];
    const metric = { __name__: 'latency' };
    response = { data: { resultType: 'vector', result: [{ metric, histogram: sample }] } };
    expect((await ask()).line).toBe('latency histogram(count=8,sum=1.5)');
    response = { data: { resultType: 'matrix', result: [{ metric, values: [[120, '3']], histograms: [sample] }] } };
    expect((await ask()).line).toBe('latency histogram(count=8,sum=1.5)@00:01:00 3@00:02:00');
  });
});

describe.each([
  ['prometheus', '/api/v1/labels'],
  ['alertmanager', '/api/v2/alerts'],
  ['loki', '/loki/api/v1/labels'],
])('a request to %s', (tool, path) => {
  const send = (settings: object) => createQueryHelpers(Tools.parse({ [tool]: settings })).tell(`${tool} GET ${path}`);

  it('names the tenant', async () => {
    await send({ url: server.origin, tenant: 'db' });
    expect(requests.map(({ headers }) => headers['x-scope-orgid'])).toEqual(['db']);
  });

  it('goes through the configured proxy, with the login in its URL', async () => {
    const { origin: url } = await refusingServer();
    process.env.TEAM_PROXY = `http://ana:pass@${server.address}`;
    await send({ url, proxy: server.origin });
    await send({ url, proxy: { env: 'TEAM_PROXY' } });
    expect(requests.map((request) => [request.url, request.headers['proxy-authorization']])).toEqual([
      [`${url}${path}`, undefined],
      [`${url}${path}`, `Basic ${btoa('ana:pass')}`],
    ]);
  });
});
