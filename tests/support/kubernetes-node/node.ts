import { randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { unpackDebianPackage } from '../debian.js';
import { buildImage, type ImageSpec } from '../images/image.js';
import { busyboxLayer, redisLayer } from '../images/layers.js';
import { type IsolatedHost, startIsolatedHost } from '../isolated-host/host.js';
import {
  getAdminKubeconfig,
  NODE_NAME,
  PAUSE_IMAGE,
  startContainerd,
  startControlPlane,
  startNodeDaemons,
  waitForCommand,
} from './daemons.js';
import { installKubernetes } from './programs.js';

export const BUSYBOX_IMAGE = 'localhost/busybox:1';
/** An image that contains Redis, Sentinel and busybox. */
export const REDIS_IMAGE = 'localhost/redis:1';

export interface VolumeOptions {
  /** Backs each volume with a tmpfs of this size, so that it can fill up. */
  readonly sizeMiB?: number;
  /**
   * The volumes' storage class. `local` is also the cluster's default class.
   *
   * @default 'local'
   */
  readonly storageClass?: string;
}

/** A real single-node Kubernetes cluster on an isolated host. `kubectl` and `helm` work there as the administrator. */
export interface KubernetesNode {
  readonly host: IsolatedHost;
  /** The administrator's kubeconfig. Its server can be reached only from inside the host. */
  readonly kubeconfig: string;
  kubectl(...args: string[]): Promise<string>;
  /** Runs `kubectl get` with these arguments and parses the result. */
  getJson<T>(...args: string[]): Promise<T>;
  apply(manifests: string | readonly object[], namespace?: string): Promise<void>;
  /** Creates a namespace, and waits for its default service account, without which pods are rejected. */
  createNamespace(name: string): Promise<void>;
  /** Imports an image, given as a description or as a tar file. Pods need `imagePullPolicy: Never`. */
  importImage(image: ImageSpec | string): Promise<void>;
  /** Adds local volumes of 10Gi. A volume is not reused after its claim is deleted. */
  addVolumes(count: number, options?: VolumeOptions): Promise<void>;
  /** Writes a kubeconfig for an existing service account, and returns its path. */
  createKubeconfig(namespace: string, serviceAccount: string): Promise<string>;
  stop(): Promise<void>;
}

const SPARE_VOLUMES = 24;

export async function startKubernetesNode(): Promise<KubernetesNode> {
  const [programs, cni] = await Promise.all([installKubernetes(), unpackDebianPackage('containernetworking-plugins')]);
  const host = await startIsolatedHost({ path: [programs] });
  const node = createNode(host);
  try {
    mkdirSync(join(host.folder, 'home/.kube'));
    await host.run('ln', ['-s', node.kubeconfig, 'home/.kube/config']);
    const runtime = startContainerd(host, join(cni, 'usr/lib/cni')).then(() => importBaseImages(node));
    await Promise.all([startControlPlane(host), runtime]);
    await startNodeDaemons(host);
    await node.apply([KUBELET_ACCESS, LOCAL_CLASS]);
    await node.addVolumes(SPARE_VOLUMES);
    await waitForCommand(host, 'kubelet', ['kubectl', 'wait', '--for=condition=Ready', `node/${NODE_NAME}`]);
    await waitForCommand(host, 'kube-controller-manager', ['kubectl', 'get', 'serviceaccount/default']);
    return node;
  } catch (error) {
    await host.stop();
    throw error;
  }
}

async function importBaseImages(node: KubernetesNode): Promise<void> {
  const [busybox, redis] = await Promise.all([busyboxLayer(), redisLayer()]);
  // As PID 1, `sleep` would ignore SIGTERM and delay every pod's deletion.
  const idle = ['sh', '-c', 'trap exit TERM; while :; do sleep 86400 & wait; done'];
  await node.importImage({ name: PAUSE_IMAGE, layers: [busybox], entrypoint: idle });
  await node.importImage({ name: BUSYBOX_IMAGE, layers: [busybox], cmd: idle });
  await node.importImage({ name: REDIS_IMAGE, layers: [busybox, redis], cmd: ['redis-server'] });
}

function createNode(host: IsolatedHost): KubernetesNode {
  const kubeconfig = getAdminKubeconfig(host);
  const kubectl = async (...args: string[]) => (await host.run('kubectl', args, { timeoutMs: 300_000 })).stdout;
  const apply: KubernetesNode['apply'] = async (manifests, namespace) => {
    const input =
      typeof manifests === 'string' ? manifests : JSON.stringify({ apiVersion: 'v1', kind: 'List', items: manifests });
    await host.run('kubectl', ['apply', '--filename=-', ...(namespace ? [`--namespace=${namespace}`] : [])], { input });
  };
  return {
    host,
    kubeconfig,
    kubectl,
    apply,
    stop: host.stop,
    getJson: async (...args) => JSON.parse(await kubectl('get', ...args, '--output=json')),
    async createNamespace(name) {
      await kubectl('create', 'namespace', name);
      await waitForCommand(host, 'kube-controller-manager', ['kubectl', 'get', '-n', name, 'serviceaccount/default']);
    },
    async importImage(image) {
      const tar = typeof image === 'string' ? image : await buildImage(host.folder, image);
      await host.run('ctr', ['--namespace=k8s.io', 'images', 'import', tar], { timeoutMs: 300_000 });
      if (tar !== image) rmSync(tar);
    },
    async addVolumes(count, { sizeMiB, storageClass = 'local' } = {}) {
      const names = Array.from({ length: count }, () => `volume-${randomUUID().slice(0, 8)}`);
      const getPath = (name: string) => join(host.folder, 'volumes', name);
      for (const path of names.map(getPath)) {
        mkdirSync(path, { recursive: true });
        if (sizeMiB) await host.run('mount', ['-t', 'tmpfs', '-o', `size=${sizeMiB}m`, 'tmpfs', path]);
      }
      await apply(names.map((name) => buildVolume(name, getPath(name), storageClass)));
    },
    async createKubeconfig(namespace, serviceAccount) {
      const token = await kubectl('create', 'token', serviceAccount, `--namespace=${namespace}`);
      const config = parse(readFileSync(kubeconfig, 'utf8'));
      config.users[0].user = { token };
      config.contexts[0].context.namespace = namespace;
      const path = join(host.folder, `${namespace}-${serviceAccount}.conf`);
      writeFileSync(path, stringify(config));
      return path;
    },
  };
}

/**
 * A role binding that gives the API server access to the kubelet. Without it, the API server cannot read logs or run
 * commands in pods.
 */
const KUBELET_ACCESS = {
  apiVersion: 'rbac.authorization.k8s.io/v1',
  kind: 'ClusterRoleBinding',
  metadata: { name: 'apiserver-kubelet' },
  roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'system:kubelet-api-admin' },
  subjects: [{ kind: 'User', name: 'kube-apiserver-kubelet-client' }],
};

const LOCAL_CLASS = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'local', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
  provisioner: 'kubernetes.io/no-provisioner',
  // Bind volumes without waiting for the pod to be scheduled, because there is only one node.
  volumeBindingMode: 'Immediate',
};

function buildVolume(name: string, path: string, storageClassName: string): object {
  const onNode = { key: 'kubernetes.io/hostname', operator: 'In', values: [NODE_NAME] };
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name },
    spec: {
      storageClassName,
      capacity: { storage: '10Gi' },
      accessModes: ['ReadWriteOnce'],
      local: { path },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [onNode] }] } },
    },
  };
}
