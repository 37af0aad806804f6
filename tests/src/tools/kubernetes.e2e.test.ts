import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { parseAllDocuments } from 'yaml';
import { toolFindings } from '../../../app/cli/doctor/tools.js';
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
  await request('POST', PODS, { metadata: { name: 'basic-tikv-2' }, spec: { containers } });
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

describe('a Kubernetes', () => {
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
        const [{ data }] = manifests as [Manifest];
        const [subject] = parseMedicConfig({ path: 'medic.yaml', text: data?.['medic.yaml'] ?? '' }).subjects;
        const reached = { url: server.url, token: { env: 'MEDIC_TEST_ACCOUNT' }, tls: { ca: { file: server.ca } } };
        const tools = Tools.parse({ kubernetes: { ...subject?.tools?.kubernetes, ...reached } });

        const { tell, ask, room } = createQueryHelpers(tools);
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

        const firsts = room.subject
          .initialQueries?.([], healthy())
          .map((call) => (call.kind === 'http' ? call.path : ''));
        expect(firsts).toContain(`/apis/pingcap.com/v1alpha1/namespaces/${NAMESPACE}/tidbclusters`);
        expect(await tell(`kubernetes GET /api/v1/namespaces/${NAMESPACE}/secrets`)).toContain(
          'MEDIC_POLICY_FORBIDDEN',
        );
        expect(await tell(`kubernetes GET ${PODS}?watch=true`)).toContain(
          'MEDIC_POLICY_FORBIDDEN: a watch or follow request never ends',
        );
        expect(await tell('kubernetes GET /api/v1/namespaces/kube-system/pods')).toMatch(/-> HTTP 403: .*forbidden/);
        expect(await toolFindings({ name: 'basic', tools } as unknown as FleetSubject)).toEqual([
          { check: 'basic kubernetes', state: 'ok', seen: `${server.url}, 1 pod in ${NAMESPACE}` },
        ]);
      }),
    240_000,
  );
});
