import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { packageRoot } from '../../../src/util/package-root.js';
import { BUSYBOX_IMAGE, type KubernetesNode } from '../../support/kubernetes-node/node.js';

export const NAMESPACE = 'faults';
export const SERVE = 'mkdir -p /tmp/www; touch /tmp/www/ready; exec httpd -f -p 8080 -h /tmp/www';
/**
 * A container script whose main process (`dd`) uses 40 MiB of memory. It never frees the memory, because it blocks
 * while writing to a pipe that nothing reads.
 */
export const USE_40_MIB = `mkfifo /tmp/pipe; (${SERVE}) & exec dd if=/dev/zero bs=40M 1<>/tmp/pipe`;

export interface WorkloadOptions {
  readonly kind?: 'StatefulSet' | 'Deployment';
  readonly replicas?: number;
  readonly script?: string;
  readonly metadata?: object;
  readonly container?: object;
  readonly pod?: object;
  /** If set, the pod mounts a persistent volume claim of this storage class at /data. */
  readonly storageClass?: string;
}

/** Builds a workload of busybox web servers on port 8080. */
export function buildWorkload(name: string, options: WorkloadOptions = {}): object {
  const { kind = 'StatefulSet', replicas = 1, script = SERVE, metadata, container, pod, storageClass } = options;
  const labels = { app: name };
  const claim = {
    storageClassName: storageClass,
    accessModes: ['ReadWriteOnce'],
    resources: { requests: { storage: '1Gi' } },
  };
  const main = {
    name: 'app',
    image: BUSYBOX_IMAGE,
    imagePullPolicy: 'Never',
    command: ['sh', '-ec', script],
    readinessProbe: { httpGet: { path: '/ready', port: 8080 }, periodSeconds: 2, timeoutSeconds: 5 },
    ...(storageClass && { volumeMounts: [{ name: 'data', mountPath: '/data' }] }),
    ...container,
  };
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { name, ...metadata },
    spec: {
      replicas,
      ...(kind === 'StatefulSet' && { serviceName: name }),
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { terminationGracePeriodSeconds: 1, containers: [main], ...pod } },
      ...(storageClass && { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }] }),
    },
  };
}

/** A CRD that accepts any TidbCluster resource. TiDB Operator itself does not run. */
export const MOCK_TIDB_CRD = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'tidbclusters.pingcap.com' },
  spec: {
    group: 'pingcap.com',
    scope: 'Namespaced',
    names: { plural: 'tidbclusters', kind: 'TidbCluster' },
    versions: [
      {
        name: 'v1alpha1',
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
      },
    ],
  },
};

const ROLE_VALUES = {
  observe: 'rbac.role=observe',
  repair: 'rbac.role=repair,rbac.objects=true',
  exec: 'rbac.role=observe,rbac.exec=true',
};

/** Creates an account with the chart's roles, and a kubeconfig that gets its token from an exec plugin. */
export async function createAccount(node: KubernetesNode, role: keyof typeof ROLE_VALUES): Promise<string> {
  const name = `medic-${role}`;
  const { stdout: roles } = await node.host.run('helm', [
    'template',
    name,
    join(packageRoot(), 'deploy/helm/medic'),
    `--namespace=${NAMESPACE}`,
    '--show-only=templates/rbac.yaml',
    `--set=config=version: 1,image.repository=medic,rbac.tidbOperator=true,${ROLE_VALUES[role]}`,
  ]);
  const account = stringify({ apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name } });
  await node.apply(`${roles}\n---\n${account}`, NAMESPACE);
  const file = await node.createKubeconfig(NAMESPACE, name);
  const config = parse(readFileSync(file, 'utf8'));
  const credential = join(node.host.folder, `${role}-credential.json`);
  const status = { token: config.users[0].user.token, expirationTimestamp: new Date(Date.now() + 3_000_000) };
  writeFileSync(credential, JSON.stringify({ kind: 'ExecCredential', status }));
  config.users[0].user = {
    exec: { apiVersion: 'client.authentication.k8s.io/v1', command: 'cat', args: [credential] },
  };
  writeFileSync(file, stringify(config));
  return file;
}
