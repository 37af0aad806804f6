import { expect, it } from '@jest/globals';
import type { KubernetesRequest } from '../../../../src/kubernetes/client.js';
import { openService } from '../../../../subjects/service/open.js';
import { findWorkload } from '../../../../subjects/shared/pods/lookup.js';
import { openInPods } from '../../../../subjects/shared/pods/open.js';
import type { WithPods } from '../../../../subjects/shared/pods/state.js';
import { buildTemplate, crashing, MockCluster } from './mock-cluster.js';
import { createDeps, decide } from './pod-subject.js';

/** Serves the mock's StatefulSet as a DaemonSet that selects three Kubernetes nodes. */
class DaemonSetCluster extends MockCluster {
  override async request(request: KubernetesRequest) {
    if (request.method || !request.path.includes('/daemonsets/agent')) return super.request(request);
    const { body } = await super.request({ path: request.path.replace('daemonsets', 'statefulsets') });
    const object = { ...JSON.parse(body), status: { observedGeneration: 4, desiredNumberScheduled: 3 } };
    return { status: 200, body: JSON.stringify(object), node: null };
  }
}

const onRevision = (hash: string) => ({
  metadata: {
    labels: { 'controller-revision-hash': hash },
    ownerReferences: [{ kind: 'DaemonSet', name: 'agent', controller: true }],
  },
});

async function openAgent(updateStrategy: object = {}) {
  const cluster = new DaemonSetCluster({
    'agent-b2x7k': onRevision('good'),
    'agent-c9q4z': { ...crashing(), ...onRevision('new') },
  });
  cluster.rollout = buildTemplate({ image: 'app:2' });
  cluster.spec = { updateStrategy };
  const kubernetes = { namespace: 'db', workloads: ['daemonset/agent'] };
  const [settings, deps] = [{ name: 'agent', type: 'service', hosts: [], kubernetes }, createDeps()];
  const open = await openInPods(kubernetes, deps, (pods) => openService(settings, deps, pods), cluster);
  return { open, workload: findWorkload((await open.observer.observe('vitals')) as WithPods, 'agent-replaced') };
}

it("reads a DaemonSet's pods and revisions, and plans the rollback of a bad one", async () => {
  const { open, workload } = await openAgent();
  expect(workload).toMatchObject({
    replicas: 3,
    revision: 'agent-new',
    goodRevision: 'agent-good',
    pods: [{ nodes: ['agent-b2x7k'] }, { revision: 'agent-new' }, { name: 'daemonset/agent' }],
  });
  expect(await decide(open, 'agent-c9q4z', 'roll-back-revision')).toMatchObject({
    kind: 'needs-approval',
    step: { change: { change: { kind: 'roll-back' } } },
  });
});

it.each([
  [{}, { kind: 'rolling', maxUnavailable: 1 }],
  [{ rollingUpdate: { maxUnavailable: '50%' } }, { kind: 'rolling', maxUnavailable: 2 }],
  [{ rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } }, { kind: 'rolling', maxUnavailable: 0 }],
  [{ type: 'OnDelete' }, { kind: 'on-delete' }],
])('reads the update strategy %j', async (updateStrategy, expected) => {
  expect((await openAgent(updateStrategy)).workload?.strategy).toEqual(expected);
});
