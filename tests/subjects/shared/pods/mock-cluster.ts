import type { KubernetesClient, KubernetesRequest } from '../../../../src/kubernetes/client.js';
import { setField } from '../../../../src/kubernetes/fields.js';

export const NOW_MS = Date.parse('2026-01-01T12:00:00Z');
export const ago = (seconds: number): string => new Date(NOW_MS - 1_000 * seconds).toISOString();

/** The parts of a pod that tests vary. By default, the pod has been ready for an hour on revision `NAME-good`. */
export interface PodOptions {
  readonly revision?: string;
  readonly ip?: string;
  readonly ageSeconds?: number;
  readonly status?: object;
  /** Seconds since the pod stopped being ready. */
  readonly unreadySeconds?: number;
  readonly conditions?: readonly object[];
  readonly container?: object;
  readonly metadata?: object;
  readonly spec?: object;
}

const CONTAINER = { name: 'app', image: 'app:1', resources: { limits: { memory: '512Mi' } } };

export const buildTemplate = (container: object = {}) => ({
  spec: { containers: [{ ...CONTAINER, ...container }], volumes: [{ name: 'conf', configMap: { name: 'conf' } }] },
});

export function buildPod(name: string, options: PodOptions = {}) {
  const set = name.replace(/-\d+$/, '');
  const { revision = 'good', ageSeconds = 3_600, unreadySeconds } = options;
  const isReady = unreadySeconds === undefined;
  const ready = {
    type: 'Ready',
    status: isReady ? 'True' : 'False',
    lastTransitionTime: ago(unreadySeconds ?? ageSeconds),
  };
  const running = { state: { running: { startedAt: ago(ageSeconds) } }, restartCount: 0 };
  return {
    metadata: {
      name,
      uid: `uid-${name}`,
      creationTimestamp: ago(ageSeconds),
      labels: { 'controller-revision-hash': `${set}-${revision}` },
      ownerReferences: [{ kind: 'StatefulSet', name: set, controller: true }],
      ...options.metadata,
    },
    spec: { ...buildTemplate(options.container).spec, ...options.spec },
    status: {
      podIP: options.ip,
      conditions: options.conditions ?? [ready],
      containerStatuses: [{ name: 'app', image: 'app:1', ready: isReady, ...running, ...options.status }],
    },
  };
}

/** A container that has exited five times, and waits for its next start. */
export const crashing = (exit: object = {}): PodOptions => ({
  unreadySeconds: 200,
  status: {
    restartCount: 5,
    state: { waiting: { reason: 'CrashLoopBackOff' } },
    lastState: { terminated: { exitCode: 1, startedAt: ago(31), finishedAt: ago(30), ...exit } },
  },
});

export const OUT_OF_MEMORY = crashing({ exitCode: 137, reason: 'OOMKilled' });

export const applyPatch = (object: object, operations: readonly { path: string; value?: unknown }[]): object =>
  operations.reduce((old, { path, value }) => {
    const field = path.slice(1).replace(/\/([^/]+)/g, '[$1]');
    return setField(old, field.replaceAll('~1', '/'), value);
  }, object);

/** An API server without controllers. It records writes other than dry runs, and does not apply them. */
export class MockCluster implements KubernetesClient {
  readonly location = 'mock';
  readonly writes: KubernetesRequest[] = [];
  readonly pods = new Map<string, ReturnType<typeof buildPod>>();
  config: Record<string, string> = { 'app.conf': 'workers 4\npassword hunter2hunter2\n' };
  configEditedAt = ago(7_200);
  /** Pod template of a new rollout. If set, it becomes the current revision, named `NAME-new`. */
  rollout: object | null = null;
  spec: object = {};
  metadata: object = {};
  /** The spec of each TidbCluster, by name. */
  tidbClusters: Record<string, object> = { basic: { pd: {}, tikv: CONTAINER.resources } };
  events: readonly object[] = [];
  budgets: readonly object[] = [];
  log = '';
  isDown = false;
  writeStatus = 200;
  onWrite = (_: KubernetesRequest) => {};

  constructor(pods: Readonly<Record<string, PodOptions>>) {
    this.setPods(pods);
  }

  setPods(pods: Readonly<Record<string, PodOptions>>): void {
    for (const [name, options] of Object.entries(pods)) this.pods.set(name, buildPod(name, options));
  }

  async request(request: KubernetesRequest) {
    if (this.isDown) return { status: null, body: '', failure: 'connect ECONNREFUSED', node: null };
    if (request.method === 'PATCH' && request.path.includes('dryRun=All') && this.writeStatus === 200) {
      const object = JSON.parse((await this.request({ path: request.path })).body);
      return { status: 200, body: JSON.stringify(applyPatch(object, request.body)), node: null };
    }
    if (request.method) {
      this.writes.push(request);
      this.onWrite(request);
      return { status: this.writeStatus, body: '{"message":"as the test says"}', node: null };
    }
    const { pathname, searchParams } = new URL(request.path, 'https://mock');
    const [resource = '', name = ''] = pathname.split('/namespaces/db/')[1]?.split('/') ?? [];
    const set = searchParams.get('labelSelector')?.replace('app=', '') ?? name;
    const object = this.read(resource, name, set);
    return { status: object ? 200 : 404, body: JSON.stringify(object ?? {}), node: null };
  }

  private read(resource: string, name: string, set: string): object | undefined {
    const pods = [...this.pods].filter(([podName]) => podName.startsWith(`${set}-`)).map(([, pod]) => pod);
    const revision = (suffix: string, number: number, template: object) => ({
      metadata: {
        name: `${set}-${suffix}`,
        creationTimestamp: ago(number === 1 ? 7_200 : 120),
        ownerReferences: [{ uid: `uid-${set}` }],
      },
      revision: number,
      data: { spec: { template: { ...template, $patch: 'replace' } } },
    });
    const template = this.rollout ?? buildTemplate();
    const objects: Readonly<Record<string, object | undefined>> = {
      pods: name ? this.pods.get(name) : { items: pods },
      poddisruptionbudgets: { items: this.budgets },
      events: { items: this.events },
      configmaps: {
        metadata: { uid: 'uid-conf', resourceVersion: '7', managedFields: [{ time: this.configEditedAt }] },
        data: this.config,
      },
      controllerrevisions: {
        items: [revision('good', 1, buildTemplate()), ...(this.rollout ? [revision('new', 2, template)] : [])],
      },
      statefulsets: {
        metadata: { name, uid: `uid-${name}`, generation: 4, ...this.metadata },
        spec: { replicas: pods.length, selector: { matchLabels: { app: name } }, template, ...this.spec },
        status: { observedGeneration: 4, updateRevision: `${name}-${this.rollout ? 'new' : 'good'}` },
      },
      tidbclusters: this.tidbClusters[name] && {
        metadata: { uid: 'uid-cluster', generation: 1 },
        spec: this.tidbClusters[name],
      },
    };
    return objects[resource];
  }
}
