import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { getClassifierRules } from '../../../activities/subject-context.js';
import { classifyChosenCall } from '../../../src/policy/filters/chosen-call.js';
import { buildScope } from '../../../src/tools/kubernetes/scope.js';
import { createKubernetes } from '../../../src/tools/kubernetes.js';
import { EMPTY_SELF_SCOPE } from '../../support/empty-self-scope.js';
import { serveHttp, type TestServer } from '../../support/http-server.js';
import { createQueryHelpers } from './query-helpers.js';

const ITEMS = ['web', 'vault'].map((name) => ({
  apiVersion: 'v1',
  metadata: {
    name,
    namespace: 'shop',
    labels: { app: name },
    annotations: { 'kubectl.kubernetes.io/last-applied-configuration': 'hunter' },
  },
  data: { STRIPE_KEY: 'hunter', 'app.conf': 'port = 80\npassword = hunter\n' },
  spec: {
    ports: [{ port: 80, targetPort: 8081 }],
    args: ['--password', 'hunter'],
    env: [
      { name: 'DB_PASS', value: 'hunter' },
      { name: 'DB', value: 'postgres://app:hunter@db:5432/shop' },
      { name: 'HOOK', value: 'https://example.com/x7Qhunter9Zk2' },
    ],
    manifest: { kind: 'Secret', data: { a: 'hunter' } },
  },
}));

let server: TestServer;
let requests = 0;
const secretRequests: { url: string; accept?: string }[] = [];
beforeAll(async () => {
  const resources = [
    { name: 'services', kind: 'Service', shortNames: ['svc'], namespaced: true },
    { name: 'secrets', kind: 'Secret', namespaced: true },
  ];
  const table = {
    kind: 'Table',
    columnDefinitions: [{ name: 'Name' }],
    rows: ITEMS.map((object) => ({ object, cells: [object.metadata.name] })),
  };
  server = await serveHttp(({ url, headers }, answer) => {
    requests += 1;
    if (url?.includes('/secrets')) secretRequests.push({ url, accept: headers.accept });
    const hasTable = headers.accept?.includes('Table') && !url?.includes('example.com');
    answer.end(JSON.stringify(hasTable ? table : { resources, items: ITEMS }));
  });
});
afterAll(() => server.close());

const getSettings = () => ({ namespace: 'shop', operator: [], url: server.origin });
const get = (path: string) => ({ kind: 'http', api: 'kubernetes', method: 'GET', path }) as const;

async function run(words: string) {
  const { reply, subjectContext } = createQueryHelpers({ kubernetes: getSettings() });
  const call = { kind: 'shell', host: 'web-0', command: `kubectl ${words}` } as const;
  const { worst } = classifyChosenCall(call, getClassifierRules(subjectContext, EMPTY_SELF_SCOPE), 'query');
  requests = 0;
  return { worst, ...(await reply(call)) };
}

describe('kubectl without a host', () => {
  it.each([
    ['get svc', /web +80->8081 +app=web/],
    ['-n shop describe Service -l app=web', /@db:5432.*Events:/s],
    ['get services -ojson', /"targetPort": 8081/],
    ['get svc -o jsonpath={.items[0].spec.env[*].value}', /^\[redacted\] postgres:/],
    ['get services -o yaml', /port = 80/],
    ['get svc -w', /web.*does not watch/s],
    ["get svc --no-headers | awk '{print $1}' | sort", /^vault\nweb$/],
    ['get svc -o name | wc -l && kubectl get svc -A | head -2', /^2\n\nNAMESPACE +NAME\nshop +web$/],
    ['get svc -o yaml | grep -c hunter', /^0$/],
    ['get svc -o custom-columns=NAME:.metadata.name,KEY:.data.STRIPE_KEY', /^NAME +KEY\nweb +\[redacted\]/],
    [
      `get svc -o jsonpath='{range .items[*]}{.metadata.name}{"\\t"}{..targetPort}{"\\n"}{end}'`,
      /^web\t8081\nvault\t8081$/,
    ],
    [`get svc -o jsonpath='{.items[?(@.metadata.name=="vault")].metadata.labels.app}'`, /^vault$/],
    [`get svc -o jsonpath='{.items[?(@.data.STRIPE_KEY=="hunter")].metadata.name}'`, /^$/],
    ['describe svc | grep TargetPort', /targetPort: 8081/],
    ['get secrets', /^NAME\nweb\nvault$/],
    ["get svc -o jsonpath='{.items[0].spec.env[*].value}'", /^\[redacted\] postgres:/],
  ])('runs `%s`, and masks secrets', async (words, expected) => {
    const { worst, exit, body } = await run(words);
    expect([worst.kind, exit, body]).toEqual(['read', 0, expect.stringMatching(expected)]);
    expect(body).not.toContain('hunter');
  });

  it.each([
    'get pods,Secret.v1',
    'get secret db -o yaml',
    'get secrets -o jsonpath={.items[*].data}',
    'get secrets -o custom-columns=A:.data',
    'get secrets --sort-by=.data.key',
    'get secrets -A',
    'get pods; kubectl get secret db -o json',
    'get --raw /api/v1/namespaces/shop/secrets',
    'get --raw /healthz/../api/v1/secrets',
    'get pods --context other',
    'get pods -o jsonpath={..a..b}',
    'get pods | grep x /etc/passwd',
    'get pods | base64 -d',
    'get pods | xargs kubectl delete pod',
    'get pods | awk \'{system("id")}\'',
    "get pods | sed 'w x'",
    "logs web | grep -E '(a)\\1'",
    'rollout restart deploy/web',
    'auth reconcile',
    'config view',
    'get --raw /api',
    'get pod web/exec',
    'get pod ..',
    'get pods --as root',
    'get pods -o go-template=x',
    'get pods | rev',
    'get $KIND',
    'get pods > x',
    'exec web-0 -- ls',
    'create token default',
    'get',
  ])('refuses `%s` for the reason that the policy gives', async (words) => {
    const { worst, failure } = await run(words);
    expect([failure, requests]).toEqual([`MEDIC_POLICY_FORBIDDEN: ${worst.kind === 'forbidden' && worst.reason}`, 0]);
  });
});

it.each(['get secrets -o name', 'describe secret web'])('asks for no object of a Secret for `%s`', async (words) => {
  secretRequests.length = 0;
  await run(words);
  expect(secretRequests).toEqual([
    { url: expect.stringContaining('includeObject=None'), accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' },
  ]);
});

it.each([
  'secrets',
  'watch/secrets',
  'watch/namespaces/shop/secrets',
  '%73ecrets',
  'nodes/one/proxy',
  'pods?%77atch=1',
  'namespaces/shop/pods/web/exec',
  'namespaces/shop/serviceaccounts/default/token',
])('forbids the path %s', async (path) => {
  requests = 0;
  const { failure } = await createQueryHelpers({ kubernetes: getSettings() }).ask(get(`/api/v1/${path}`));
  expect([failure, requests]).toEqual([expect.stringContaining('MEDIC_POLICY_FORBIDDEN'), 0]);
});

describe('a service in pods', () => {
  const service = (name: string, namespace: string, more = {}) => ({
    name,
    kubernetes: { namespace, workloads: [`deployment/${name}`] },
    ...more,
  });
  const own = service('web', 'shop');
  const others = [
    service('db', 'data'),
    service('vault', 'shop', { private: true }),
    service('hr.api', 'shop', { private: true }),
    service('pay', 'bank', { private: true }),
    service('web2', 'test', { environment: 'test' }),
  ];
  const open = () => createKubernetes(getSettings(), {}, buildScope({}, own, [own, ...others]));

  it.each([
    ['get pods -n data', 'read'],
    ['get nodes', 'read'],
    ['get pods -n bank', 'forbidden'],
    ['events -n test', 'forbidden'],
    ['logs -n kube-system -l k8s-app=dns', 'read'],
    ['get cm -n other-team', 'forbidden'],
    ['get pods; get secrets -n bank', 'forbidden'],
    ['logs hr.api-0', 'forbidden'],
    ['logs vault-0', 'forbidden'],
  ])('has `%s` classified as %s', (words, kind) => {
    expect(open().reads[0]?.classify(get(`/kubectl?command=${words}`)).kind).toBe(kind);
  });

  it.each(['/api/v1/services', '/apis/example.com/v1/things', '/kubectl?command=get svc -A -o yaml'])(
    'sees no private object in %s',
    async (path) => {
      const { body } = await open().request(get(path));
      expect(body).toContain('web');
      expect(body).not.toMatch(/vault|hunter/);
    },
  );
});
