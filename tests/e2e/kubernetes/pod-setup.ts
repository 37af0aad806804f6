import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { V1Pod } from '@kubernetes/client-node';
import { stringify } from 'yaml';
import type { ObjectSnapshot } from '../../../subjects/shared/pods/observe/memory.js';
import { type IsolatedMedic, startIsolatedMedic } from '../../support/isolated-host/medic.js';
import type { KubernetesNode } from '../../support/kubernetes-node/node.js';
import { deployRedisWithSentinel } from '../../support/kubernetes-node/redis.js';
import { createTicketHelpers } from '../../support/services-medic.js';
import { shareTicketReads } from '../../support/shared-ticket-reads.js';
import { buildWorkload, createAccount, MOCK_TIDB_CRD, NAMESPACE, SERVE, USE_40_MIB } from './workloads.js';

/** One Medic instance that monitors several small workloads, so that independent faults can happen at the same time. */
export interface PodLab {
  readonly node: KubernetesNode;
  readonly medic: IsolatedMedic;
  kubectl(...args: string[]): Promise<string>;
  getPod(name: string): Promise<V1Pod>;
  /** Whether Medic has stored a healthy copy of an object, such as `service/front`. */
  hasCopy(subject: string, object: string): boolean;
  /** The kubeconfig of an account that may run commands in pods. */
  readonly execKubeconfig: string;
}

const HELM = { annotations: { 'meta.helm.sh/release-name': 'shop' } };
const LIMIT = { resources: { limits: { memory: '32Mi' } } };

/** Workloads that are broken from their first start, in ways that Medic cannot repair. */
const BROKEN = {
  crash: { script: 'echo "fatal: cannot reach the database"; exit 3' },
  big: { container: { resources: { requests: { cpu: '500' } } } },
  image: { container: { image: 'localhost/nothing:1' } },
  unbound: { storageClass: 'nothing' },
  full: { storageClass: 'small', script: `dd if=/dev/zero of=/data/table bs=1M count=5 2>&1; ${SERVE}` },
  live: {
    // Without the delay, a slow start fails the probe with a refused connection instead of the 404.
    container: {
      livenessProbe: {
        httpGet: { path: '/live', port: 8080 },
        initialDelaySeconds: 4,
        periodSeconds: 1,
        failureThreshold: 1,
      },
    },
  },
};

const WORKLOADS = [
  ...Object.entries(BROKEN).map(([name, options]) => buildWorkload(name, { ...options, replicas: 0 })),
  buildWorkload('shop', { replicas: 2, metadata: HELM }),
  buildWorkload('api', { kind: 'Deployment' }),
  buildWorkload('hungry', { script: USE_40_MIB, container: LIMIT, replicas: 0 }),
  buildWorkload('guarded', { replicas: 2 }),
  buildWorkload('basic-pd'),
  buildWorkload('front', { kind: 'Deployment' }),
  {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'front' },
    spec: { selector: { app: 'front' }, ports: [{ port: 8080 }] },
  },
];

export async function startPodLab(node: KubernetesNode): Promise<PodLab> {
  const kubectl = (...args: string[]) => node.kubectl(`--namespace=${NAMESPACE}`, ...args);
  await Promise.all([node.createNamespace(NAMESPACE), node.addVolumes(1, { sizeMiB: 1, storageClass: 'small' })]);
  const [observe, repair, execKubeconfig] = await Promise.all([
    createAccount(node, 'observe'),
    createAccount(node, 'repair'),
    createAccount(node, 'exec'),
    deployRedisWithSentinel(node, NAMESPACE),
    node.apply(WORKLOADS, NAMESPACE).then(() => deployMockTidbCluster(node)),
  ]);
  for (const name of ['statefulset/shop', 'deployment/api', 'statefulset/guarded', 'deployment/front'])
    await kubectl('rollout', 'status', name, '--timeout=180s');
  const getPod = (name: string) => node.getJson<V1Pod>(`--namespace=${NAMESPACE}`, `pod/${name}`);
  const subject = (name: string, workloads: readonly string[], settings: object = { type: 'service', port: 8080 }) => ({
    name,
    environment: 'test',
    autonomy: 'ask',
    kubernetes: { namespace: NAMESPACE, workloads, kubeconfig: { file: name === 'broken' ? observe : repair } },
    ...settings,
  });
  const endpoints = await Promise.all(
    ['redis-2', 'sentinel-0'].map(
      async (pod) => `${(await getPod(pod)).status?.podIP}:${pod === 'redis-2' ? 6379 : 26379}`,
    ),
  );
  const broken = [...Object.keys(BROKEN), 'basic-pd'].map((name) => `statefulset/${name}`);
  const subjects = [
    subject('broken', broken, { type: 'service', minUp: 0 }),
    subject('shop', ['statefulset/shop']),
    subject('api', ['deployment/api']),
    subject('front', ['deployment/front']),
    subject('hungry', ['statefulset/hungry']),
    subject('guarded', ['statefulset/guarded']),
    subject('operated', ['tidbcluster/basic']),
    subject('cache', ['statefulset/redis', 'statefulset/sentinel'], { type: 'redis', redis: { endpoints } }),
  ];
  const folder = join(node.host.folder, 'pod-faults');
  mkdirSync(folder);
  writeFileSync(join(folder, 'medic.yaml'), stringify({ version: 1, subjects }));
  const hasCopy: PodLab['hasCopy'] = (name, object) => {
    const file = join(folder, `home/subjects/${name}.pods.json`);
    if (!existsSync(file)) return false;
    const snapshots: Record<string, ObjectSnapshot> = JSON.parse(readFileSync(file, 'utf8')).snapshots;
    return Object.values(snapshots).some(({ objects }) => objects[object]);
  };
  // Start the crashing pods as late as possible, because the kubelet waits longer to restart a pod after each crash. They
  // must exist before Medic starts, because a service with no replicas is an outage.
  await kubectl('scale', 'statefulset', '--replicas=1', ...Object.keys(BROKEN), 'hungry', 'basic-tikv');
  // The `real` timing profile samples only every 5 s, which leaves more CPU for the pods than the `fast` profile does.
  const started = await startIsolatedMedic(node.host, folder, { profile: 'real' });
  const medic = { ...started, ...createTicketHelpers(shareTicketReads(started.tickets), started.cli) };
  return { node, medic, kubectl, getPod, hasCopy, execKubeconfig };
}

/** Creates a TidbCluster, and the StatefulSet that TiDB Operator would create for it. Its pod runs out of memory. */
async function deployMockTidbCluster(node: KubernetesNode): Promise<void> {
  await node.apply([MOCK_TIDB_CRD]);
  await node.kubectl('wait', '--for=condition=Established', 'crd/tidbclusters.pingcap.com', '--timeout=120s');
  const cluster = { apiVersion: 'pingcap.com/v1alpha1', kind: 'TidbCluster' };
  await node.apply([{ ...cluster, metadata: { name: 'basic' }, spec: { pd: {}, tikv: LIMIT.resources } }], NAMESPACE);
  const { uid } = (await node.getJson<V1Pod>(`--namespace=${NAMESPACE}`, 'tidbcluster/basic')).metadata ?? {};
  const metadata = { ownerReferences: [{ ...cluster, name: 'basic', uid, controller: true }] };
  const container = { name: 'tikv', ...LIMIT };
  await node.apply([buildWorkload('basic-tikv', { script: USE_40_MIB, container, metadata, replicas: 0 })], NAMESPACE);
}
