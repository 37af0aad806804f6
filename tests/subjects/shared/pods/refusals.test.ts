import { expect, it } from '@jest/globals';
import { explainQuorumLoss } from '../../../../subjects/shared/pods/repair/rollout-safety.js';
import { ago, buildTemplate, crashing, MockCluster } from './mock-cluster.js';
import { decide, openWeb } from './pod-subject.js';

const [TEMPORARY, LASTING] = ['This is temporary', 'This is not temporary'];
const CRASHED_ONCE = { ...crashing().status, restartCount: 1 };
const CREATING = { state: { waiting: { reason: 'ContainerCreating' } } };

/** Proposes an action 20 seconds after a release that also edited the ConfigMap. */
async function propose(action: string, status: object, change: Partial<MockCluster> = {}) {
  const cluster = new MockCluster({ 'web-0': {}, 'web-1': {}, 'web-2': {} });
  const open = await openWeb(cluster);
  Object.assign(cluster, { rollout: buildTemplate({ image: 'app:2' }), config: { 'app.conf': 'wrokers 4' } }, change);
  cluster.setPods({ 'web-2': { revision: 'new', ageSeconds: 20, unreadySeconds: 20, status } });
  return decide(open, 'web-2', action);
}

it.each([
  ['has just exited', { state: { terminated: { exitCode: 1 } } }],
  ['is in its first back-off', CRASHED_ONCE],
  ['runs again after a crash', { ...CRASHED_ONCE, state: { running: { startedAt: ago(1) } } }],
  ['cannot pull its image', { state: { waiting: { reason: 'ErrImagePull' } } }],
])('reverts a change, as in a crash loop, if the new container %s', async (_, status) => {
  for (const action of ['roll-back-revision', 'restore-configmap']) {
    const { change } = (await propose(action, { ...crashing().status })).step.change;
    expect(await propose(action, status)).toMatchObject({ kind: 'needs-approval', step: { change: { change } } });
  }
});

it.each<[string, string, object, Partial<MockCluster>]>([
  ['roll-back-revision', TEMPORARY, CREATING, {}],
  ['restart-pod', TEMPORARY, CRASHED_ONCE, {}],
  ['raise-memory-limit', TEMPORARY, CRASHED_ONCE, {}],
  ['roll-back-revision', TEMPORARY, CRASHED_ONCE, { metadata: { generation: 5 } }],
  ['roll-back-revision', LASTING, CREATING, { rollout: null }],
  ['roll-back-revision', LASTING, CREATING, { spec: { updateStrategy: { rollingUpdate: { partition: 3 } } } }],
])('refuses %s with "%s" (%#)', async (action, text, status, change) => {
  expect(await propose(action, status, change)).toMatchObject({
    kind: 'forbidden',
    reason: expect.stringContaining(text),
  });
});

it.each([
  [2, TEMPORARY],
  [3, LASTING],
])('says of a lost quorum of %i, while one of three pods is down: %s', async (minUp, text) => {
  const { subject, observer } = await openWeb(new MockCluster({ 'web-0': {}, 'web-1': {}, 'web-2': crashing() }), {
    minUp,
  });
  expect(explainQuorumLoss(subject.quorum(await observer.observe('placement')), ['web-0'])).toContain(text);
});
