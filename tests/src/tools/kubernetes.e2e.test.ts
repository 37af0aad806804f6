import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { parse, parseAllDocuments } from 'yaml';
import { toolFindings } from '../../../app/cli/doctor/subjects.js';
import { parseMedicConfig } from '../../../app/config/medic.js';
import type { FleetSubject } from '../../../app/config/subject.js';
import { Tools } from '../../../src/config/tools.js';
import { packageRoot } from '../../../src/util/package-root.js';
import { healthy } from '../../subjects/tikv/states.js';
import { type ApiServer, withApiServer } from './api-server.js';
import { createQueryHelpers } from './query-helpers.js';

const NAMESPACE = 'tidb-cluster';
const PODS = `/api/v1/namespaces/${NAMESPACE}/pods`;

type Manifest = {
  kind: string;
  apiVersion: string;
  metadata: { name: string; namespace?: string };
  data?: Record<string, string>;
};

const manifests = parseAllDocuments(readFileSync(join(packageRoot(), 'deploy/kubernetes/medic.yaml'), 'utf8')).map(
  (document) => document.toJS() as Manifest,
);

/** Creates a resource as `kubectl apply` would, but rejects fields that the server does not know. */
async function apply({ request }: ApiServer, manifest: Manifest): Promise<void> {
  const { kind, apiVersion, metadata } = manifest;
  const root = apiVersion.includes('/') ? `/apis/${apiVersion}` : `/api/${apiVersion}`;
  const path = `${root}/namespaces/${metadata.namespace ?? 'default'}/${kind.toLowerCase()}s`;
  await request('POST', `${path}?fieldValidation=Strict`, manifest);
}

/**
 * Builds a mock CRD with TiDB Operator's names and only the columns that this test needs. These are not the operator's
 * own definitions.
 */
const buildCrd = (group: string, [plural, kind]: readonly [string, string]) => ({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: `${plural}.${group}` },
  spec: {
    group,
    scope: 'Namespaced',
    names: { plural, kind, singular: kind.toLowerCase() },
    versions: [
      {
        name: 'v1alpha1',
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
        additionalPrinterColumns: [{ name: 'Ready', type: 'string', jsonPath: '.status.conditions[0].status' }],
      },
    ],
  },
});

const CRASHED = {
  phase: 'Running',
  containerStatuses: [
    {
      name: 'tikv',
      image: 'tikv',
      imageID: '',
      ready: false,
      restartCount: 12,
      state: { waiting: { reason: 'CrashLoopBackOff' } },
    },
  ],
};

async function populate({ request }: ApiServer): Promise<void> {
  await request('POST', '/api/v1/namespaces', { metadata: { name: NAMESPACE } });
  const containers = [{ name: 'tikv', image: 'tikv', env: [{ name: 'PASSWORD', value: 'hunter2' }] }];
  await request('POST', PODS, { metadata: { name: 'basic-tikv-2' }, spec: { containers, nodeName: 'one' } });
  await request('PATCH', `${PODS}/basic-tikv-2/status`, { status: CRASHED });
  const involvedObject = { kind: 'Pod', name: 'basic-tikv-2', namespace: NAMESPACE };
  const event = { type: 'Warning', reason: 'BackOff', message: 'Back-off restarting failed container', involvedObject };
  await request('POST', `/api/v1/namespaces/${NAMESPACE}/events`, { metadata: { name: 'e1' }, ...event });
  await request(
    'POST',
    '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
    buildCrd('pingcap.com', ['tidbclusters', 'TidbCluster']),
  );
  await request(
    'POST',
    '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
    buildCrd('core.pingcap.com', ['tikvgroups', 'TiKVGroup']),
  );
}

/** Runs `work` while a mock kubelet serves the logs of the node `one`. */
async function withKubelet({ request }: ApiServer, work: () => Promise<void>): Promise<void> {
  const [cert, key] = ['pem', 'key'].map((end) =>
    readFileSync(join(packageRoot(), `tests/fixtures/tls/server.${end}`)),
  );
  const kubelet = createServer({ cert, key }, (_, answer) => answer.end('[FATAL] the disk is full\n'));
  await once(kubelet.listen(0, '127.0.0.1'), 'listening');
  try {
    const daemonEndpoints = { kubeletEndpoint: { Port: (kubelet.address() as AddressInfo).port } };
    const status = { addresses: [{ type: 'InternalIP', address: '127.0.0.1' }], daemonEndpoints };
    await request('POST', '/api/v1/nodes', { metadata: { name: 'one' }, status });
    await work();
  } finally {
    kubelet.close().closeAllConnections();
  }
}

/** Adds enough old Warning events to fill more than one page of API results, plus a recent one that is listed last. */
async function addWarnings({ request }: ApiServer): Promise<void> {
  const add = (name: string, reason: string, ageMs: number) =>
    request('POST', `/api/v1/namespaces/${NAMESPACE}/events`, {
      metadata: { name },
      type: 'Warning',
      reason,
      message: `warning [${name.toUpperCase()}]`,
      involvedObject: { kind: 'Pod', name: 'basic-pd-0', namespace: NAMESPACE },
      firstTimestamp: new Date(Date.now() - ageMs).toISOString(),
      lastTimestamp: new Date(Date.now() - ageMs).toISOString(),
    });
  for (let batch = 0; batch < 20; batch += 1)
    await Promise.all(Array.from({ length: 25 }, (_, at) => add(`a-${batch}-${at}`, 'Unhealthy', 1_800_000)));
  await add('z', 'Evicted', 5_000);
}

describe('a Kubernetes API server', () => {
  it(
    "accepts Medic's manifests, whose service account can read pods and operator status but nothing else",
    () =>
      withApiServer(async (server) => {
        await populate(server);
        for (const manifest of manifests) await apply(server, manifest);
        const account = '/api/v1/namespaces/default/serviceaccounts/medic/token';
        const { status } = await server.request('POST', account, {
          apiVersion: 'authentication.k8s.io/v1',
          kind: 'TokenRequest',
        });
        process.env.MEDIC_TEST_ACCOUNT = (status as { token: string }).token;
        const data = manifests.find(({ kind }) => kind === 'ConfigMap')?.data;
        const [subject] = parseMedicConfig({ path: 'medic.yaml', text: data?.['medic.yaml'] ?? '' }).subjects;
        const reached = { url: server.url, token: { env: 'MEDIC_TEST_ACCOUNT' }, tls: { ca: { file: server.ca } } };
        const tools = Tools.parse({ kubernetes: { ...subject?.tools?.kubernetes, ...reached } });

        const { tell, ask, reply, subjectContext } = createQueryHelpers(tools);
        expect(await tell(`kubernetes GET ${PODS}`)).toBe(
          `e1 kubernetes GET ${PODS} -> 1 pod: basic-tikv-2 0/1 CrashLoopBackOff 12 (see kubectl get --namespace ${NAMESPACE} pods)`,
        );
        expect(await tell(`kubernetes GET /api/v1/namespaces/${NAMESPACE}/events?fieldSelector=type=Warning`)).toMatch(
          / -> 1 event: \S+ Warning BackOff pod\/basic-tikv-2 \(see /,
        );
        const group = { metadata: { name: 'tikv' }, status: { conditions: [{ type: 'Ready', status: 'False' }] } };
        const groups = `/apis/core.pingcap.com/v1alpha1/namespaces/${NAMESPACE}/tikvgroups`;
        const kind = { apiVersion: 'core.pingcap.com/v1alpha1', kind: 'TiKVGroup' };
        await server.request('POST', groups, { ...kind, ...group });
        expect(await tell(`kubernetes GET ${groups}`)).toContain('-> 1 tikvgroup: tikv False (see kubectl get');
        const pod = await ask({ kind: 'http', api: 'kubernetes', method: 'GET', path: `${PODS}/basic-tikv-2` });
        expect(pod.head).toMatch(/^NAME +READY +STATUS/);
        expect(pod.head).not.toContain('hunter2');
        const kubectl = (words: string) => ask({ kind: 'shell', host: 'basic-tikv-2', command: `kubectl ${words}` });
        const described = await reply({
          kind: 'shell',
          host: 'basic-tikv-2',
          command: 'kubectl describe po basic-tikv-2',
        });
        expect(described.body).toMatch(/name: PASSWORD.*CrashLoopBackOff.*Events:.*Back-off restarting/s);
        expect(described.body).not.toContain('hunter2');
        expect(await kubectl("get TiKVGroup tikv -o jsonpath='{.status.conditions[*].type}'")).toMatchObject({
          exit: 0,
          head: 'Ready',
        });
        expect(await kubectl('get pod missing')).toMatchObject({ exit: 1 });

        await withKubelet(server, async () => {
          expect(await tell(`kubernetes GET ${PODS}/basic-tikv-2/log?tailLines=50`)).toContain(
            '-> HTTP 200: [FATAL] the disk is full',
          );
        });
        await addWarnings(server);
        expect(
          await tell(`kubernetes GET /api/v1/namespaces/${NAMESPACE}/events?fieldSelector=type=Warning&limit=50`),
        ).toMatch(/ -> 50 events \(452 more not shown\): \S+ Warning Evicted /);
        const manual = readFileSync(join(packageRoot(), 'src/tools/README.md'), 'utf8');
        await apply(server, parse(/apiVersion: v1\nkind: Secret[^`]+/.exec(manual)?.[0] ?? ''));

        const firsts = subjectContext.subject
          .initialQueries?.([], healthy())
          .map((call) => (call.kind === 'http' ? call.path : ''));
        expect(firsts).toContain(`/apis/pingcap.com/v1alpha1/namespaces/${NAMESPACE}/tidbclusters`);
        expect(await tell(`kubernetes GET /api/v1/namespaces/${NAMESPACE}/secrets`)).toContain(
          'MEDIC_POLICY_FORBIDDEN',
        );
        expect(await tell(`kubernetes GET ${PODS}?watch=true`)).toContain(
          'MEDIC_POLICY_FORBIDDEN: a watch or follow request streams indefinitely',
        );
        expect(await tell('kubernetes GET /api/v1/namespaces/kube-system/pods')).toMatch(/-> HTTP 403: .*forbidden/);
        expect(await toolFindings({ name: 'basic', tools } as unknown as FleetSubject)).toEqual([
          { check: 'basic kubernetes', state: 'ok', seen: `${server.url}, 1 pod in ${NAMESPACE}` },
        ]);
      }),
    240_000,
  );
});
