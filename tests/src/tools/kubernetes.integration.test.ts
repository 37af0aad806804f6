import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { createKubernetes } from '../../../src/tools/kubernetes.js';
import { serveHttp, type TestServer } from '../../support/http-server.js';

const NAMESPACE = '/api/v1/namespaces/db';

let server: TestServer;
let heads: string[];
let rows: string[][];
/** Row offset from which the server responds with 410, meaning that the list's continue token has expired. */
let expiresAt: number;
let requests: { accept?: string; includeObject: string | null }[];

beforeAll(async () => {
  server = await serveHttp(({ url = '', headers }, answer) => {
    const query = new URL(url, server.origin).searchParams;
    requests.push({ accept: headers.accept, includeObject: query.get('includeObject') });
    const from = Number(query.get('continue'));
    const to = from + Number(query.get('limit'));
    if (from >= expiresAt) return void answer.writeHead(410).end('{}');
    const page = {
      kind: 'Table',
      metadata: { continue: to < rows.length ? `${to}` : '' },
      columnDefinitions: heads.map((name) => ({ name })),
      rows: rows.slice(from, to).map((cells) => ({ cells })),
    };
    answer.end(JSON.stringify(page));
  });
});
afterAll(() => server.close());
beforeEach(() => {
  [heads, rows, expiresAt, requests] = [['Name', 'Ready', 'Status'], [], Number.POSITIVE_INFINITY, []];
});

async function get(path: string) {
  const tool = createKubernetes({ namespace: 'db', operator: [], url: server.origin }, {});
  const call = { kind: 'http', api: 'kubernetes', method: 'GET', path: `${NAMESPACE}${path}` } as const;
  const { body } = await tool.request(call);
  return { body, line: tool.describe(call, body) };
}

const listPods = (count: number) => Array.from({ length: count }, (_, at) => [`app-${at}`, '1/1', 'Running']);

describe('a Kubernetes list', () => {
  it('is read in pages without metadata, and shows a broken pod first', async () => {
    rows = [['backup', '0/1', 'Completed'], ...listPods(1_200), ['tikv-2', '0/1', 'CrashLoopBackOff']];
    const { line } = await get('/pods');
    expect(line).toMatch(/^1,?000 pods \(202 more not shown\): tikv-2 0\/1 CrashLoopBackOff · backup /);
    expect(requests.map(({ includeObject }) => includeObject)).toEqual(['None', 'None', 'None']);
  });

  it('sorts events by age before applying the limit', async () => {
    heads = ['Last Seen', 'Reason'];
    rows = ['<unknown>', '2d1h', '100m', '3h', '2m30s', '119s', '<invalid>'].map((age) => [age, 'BackOff']);
    const { body } = await get('/events?limit=5');
    expect(body.split('\n').map((line) => line.split('  ')[0])).toEqual([
      ...['LAST SEEN', '<invalid>', '119s', '2m30s', '100m', '3h'],
      '(2 more not shown)',
    ]);
  });

  it.each([
    ['a later page fails', 600, 500, 500],
    ['it has too many pages', 10_001, Number.POSITIVE_INFINITY, 10_000],
  ])('says that it is incomplete when %s', async (_, count, expiry, read) => {
    [rows, expiresAt] = [listPods(count), expiry];
    expect((await get('/pods')).line).toContain(`incomplete: only the first ${read} objects, in name order, were read`);
  });
});

describe('the table format, which hides environment variables,', () => {
  it('is not requested for a log', async () => {
    await get('/pods/tikv-2/log?tailLines=50');
    expect(requests).toEqual([{ accept: '*/*', includeObject: null }]);
  });

  it.each(['/pods/log', '/pods?labelSelector=a/log', '/pods/./log'])('is requested for %s', async (path) => {
    await get(path);
    expect(requests[0]?.accept).toContain('as=Table');
  });
});
