import { once } from 'node:events';
import { createServer } from 'node:net';
import type { V1Pod } from '@kubernetes/client-node';
import { pollUntil } from '../../chaos/poll-until.js';
import type { KubernetesClient } from '../../src/kubernetes/client.js';
import { listObjects, sendJson } from '../../src/kubernetes/objects.js';

export const PORT = 18_080;
const IMAGE = 'localhost/never-pulled:1';

interface Shape {
  readonly namespace: string;
  readonly names: readonly string[];
  readonly replicas: number;
}

/** Kubernetes refuses loopback endpoints. This range is reserved for benchmarks, and listening fails unless it is local. */
const getAddress = (at: number) => `198.18.${Math.floor(at / 250)}.${1 + (at % 250)}`;

/** Registers a node without a kubelet, and keeps it ready. Returns a function that stops its heartbeat. */
export async function startSimulatedNode(client: KubernetesClient, name: string): Promise<() => void> {
  const spec = { taints: [{ key: 'simulated', effect: 'NoSchedule' }] };
  await sendJson(client, { method: 'POST', path: '/api/v1/nodes', body: { metadata: { name }, spec } });
  const beat = () => {
    const value = [{ type: 'Ready', status: 'True', lastHeartbeatTime: new Date().toISOString() }];
    const body = [{ op: 'add', path: '/status/conditions', value }];
    return client.request({ method: 'PATCH', path: `/api/v1/nodes/${name}/status`, body });
  };
  await beat();
  const timer = setInterval(() => void beat(), 10_000);
  return () => clearInterval(timer);
}

/** Creates Deployments on the node that has the namespace's name, marks their pods ready, and listens for each pod. */
export async function startSimulatedPods(client: KubernetesClient, { namespace, names, replicas }: Shape) {
  const core = `/api/v1/namespaces/${namespace}`;
  for (const name of names) {
    const create = (path: string, fields: object) =>
      sendJson(client, { method: 'POST', path, body: { metadata: { name }, ...fields } });
    const labels = { app: name };
    const container = {
      name: 'app',
      image: IMAGE,
      ports: [{ containerPort: PORT }],
      envFrom: [{ configMapRef: { name } }],
    };
    const template = {
      metadata: { labels },
      spec: { nodeName: namespace, terminationGracePeriodSeconds: 0, containers: [container] },
    };
    await create(`${core}/configmaps`, { data: { WORKERS: '4' } });
    await create(`${core}/services`, { spec: { selector: labels, ports: [{ port: PORT }] } });
    await create(`/apis/apps/v1/namespaces/${namespace}/deployments`, {
      spec: { replicas, selector: { matchLabels: labels }, template },
    });
  }
  const total = names.length * replicas;
  const list = () => listObjects<V1Pod>(client, `${core}/pods`);
  const pods = await pollUntil(list, ({ length }) => length === total, { withinMs: 300_000, everyMs: 3_000 });
  if (pods.length !== total) throw new Error(`Kubernetes created ${pods.length} of ${total} pods`);

  async function setStatus(isReady: boolean): Promise<void> {
    for (const [at, { metadata }] of pods.entries()) {
      const fields = Object.entries(buildStatus(getAddress(at), isReady));
      const body = fields.map(([field, value]) => ({ op: 'add', path: `/status/${field}`, value }));
      await sendJson(client, { method: 'PATCH', path: `${core}/pods/${metadata?.name}/status`, body });
    }
  }

  const servers = pods.map((_, at) => createServer((socket) => socket.destroy()).listen(PORT, getAddress(at)));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  await setStatus(true);
  const close = () => {
    for (const server of servers) server.close();
  };
  return { close, crash: () => setStatus(false).then(close) };
}

function buildStatus(podIP: string, ready: boolean) {
  const since = new Date(Date.now() - (ready ? 3_600_000 : 0)).toISOString();
  const container = ready
    ? { restartCount: 0, state: { running: { startedAt: since } } }
    : {
        restartCount: 5,
        state: { waiting: { reason: 'CrashLoopBackOff' } },
        lastState: { terminated: { exitCode: 1, startedAt: since, finishedAt: since } },
      };
  return {
    phase: 'Running',
    podIP,
    conditions: [{ type: 'Ready', status: ready ? 'True' : 'False', lastTransitionTime: since }],
    containerStatuses: [{ name: 'app', image: IMAGE, imageID: '', ready, ...container }],
  };
}
