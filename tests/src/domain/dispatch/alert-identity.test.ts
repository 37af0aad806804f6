import { expect, it } from '@jest/globals';
import { describeAlert } from '../../../../src/domain/dispatch/alert-identity.js';
import type { Labels } from '../../../../src/domain/dispatch/alert-labels.js';
import { placeAlert } from '../../../../src/domain/dispatch/place-alerts.js';
import { estateOf } from './alert-estate.js';

const ESTATE = estateOf([['orders', { findNodeAt: (address) => (address.startsWith('db-1') ? 'db-1' : null) }]]);
const place = (labels: Labels) => placeAlert({ key: JSON.stringify(labels), labels }, ESTATE);
const EXPORTER = {
  namespace: 'ns',
  job: 'kube-state-metrics',
  container: 'kube-state-metrics',
  instance: '10.0.0.2:8080',
  pod: 'kube-state-metrics-5d6f7b8c9d-x2x4z',
};
const LONG = 'a'.repeat(53);

it.each([
  ['KubePodNotReady', 'pod', 'api-7d9f8b6c5-q2w4x', 'ns/api'],
  ['KubePodNotReady', 'pod', 'api-12', 'ns/api'],
  ['KubePodNotReady', 'pod', 'api-q2w4x', 'ns/api'],
  ['KubePodNotReady', 'pod', 'dump-29301120-q2w4x', 'ns/dump'],
  ['KubePodNotReady', 'pod', `${LONG}-7d9fq2w4x`, `ns/${LONG}`],
  ['KubePodNotReady', 'pod', EXPORTER.pod, 'ns/kube-state-metrics'],
  ['KubeDeploymentRolloutStuck', 'deployment', 'api', 'ns/api'],
  ['KubeStatefulSetReplicasMismatch', 'statefulset', 'api-2', 'ns/api-2'],
  ['KubeDaemonSetMisScheduled', 'daemonset', 'api', 'ns/api'],
  ['ReplicaSetMismatch', 'replicaset', 'api-7d9f8b6c5', 'ns/api'],
  ['KubeJobFailed', 'job_name', 'dump-29301120', 'ns/dump'],
  ['CronJobSuspended', 'cronjob', 'dump', 'ns/dump'],
  ['KubeHpaMaxedOut', 'horizontalpodautoscaler', 'keda-hpa-api', 'ns/api'],
  ['KubePdbNotEnoughHealthyPods', 'poddisruptionbudget', 'api-pdb', 'ns/api'],
  ['KubeQuotaExceeded', 'resourcequota', 'cpu', 'ns/resourcequota/cpu'],
  ['KubePersistentVolumeFillingUp', 'persistentvolumeclaim', 'data', 'ns/persistentvolumeclaim/data'],
  ['KubePersistentVolumeErrors', 'persistentvolume', 'pv-7', 'persistentvolume/pv-7'],
  ['KubeAggregatedAPIDown', 'name', 'v1.metrics', 'apiservice/v1.metrics'],
  ['KubeletTooManyPods', 'node', 'worker-1', 'worker-1'],
  ['TargetDown', 'service', 'api', 'ns/api'],
])('names what %s is about, with %s=%s, and groups it under %s', (alertname, label, value, target) => {
  const labels = { ...EXPORTER, alertname, [label]: value };
  expect(place(labels).target).toBe(target);
  expect(place({ ...labels, env: 'prod', cluster: 'eu' }).target).toBe(`${target}@prod.eu`);
  expect(describeAlert({ text: 'Broken', labels })).toContain(value);
});

it.each<[string, Labels, string]>([
  ['Crashing', { ...EXPORTER, pod: 'pg-1', uid: 'f3', cluster: 'eu' }, ' (ns/pg-1, cluster=eu)'],
  ['/var on db-1 is full.', { instance: 'db-1', mountpoint: '/var', job: 'node' }, ''],
  ['/var on db-10 is full.', { instance: 'db-1', mountpoint: '/' }, ' (db-1, mountpoint=/)'],
  ['No data', { rulename: 'Queue age', ref_id: 'A' }, ' (rulename=Queue age)'],
  ['Targets are down', { job: 'node-exporter' }, ' (job=node-exporter)'],
])('adds to "%s" only what it does not say', (text, labels, added) => {
  expect(describeAlert({ text, labels })).toBe(text + added);
});

it.each([
  ['mountpoint', '/backup', '/data', 2],
  ['queue', 'mail', 'orders', 2],
  ['instance', 'db-1:9121', 'db-1:9122', 2],
  ['cluster', 'eu', 'us', 2],
  ['pod', 'pg-0', 'pg-1', 2],
  ['pod', 'agent-q2w4x', 'agent-b5c6d', 1],
  ['job_name', 'dump-29301120', 'dump-29301180', 1],
  ['severity', 'warning', 'critical', 1],
  ['prometheus_replica', 'a', 'b', 1],
])('counts %s=%s and %s as %i symptoms', (label, one, other, count) => {
  const prints = [one, other].map((value) => place({ namespace: 'ns', instance: 'db-1', [label]: value }).fingerprint);
  expect(new Set(prints).size).toBe(count);
});
