import { expect, it } from '@jest/globals';
import { resolveAlert } from '../../../../src/domain/dispatch/resolve-alert.js';
import { estateOf } from './alert-estate.js';

const on = (host: string) => ({ findNodeAt: (address: string) => (address === host ? 'node' : null) });
const ESTATE = estateOf(
  [
    ['shop', { ...on('10.0.0.1'), units: ['shopd'] }],
    ['cache', on('10.0.0.1')],
    ['orders', on('10.0.0.2')],
    ['queue', { ...on('mq-0'), kubernetes: { namespace: 'prod', workloads: ['statefulset/mq', 'daemonset/relay'] } }],
  ],
  {
    'web-1': '10.0.0.1',
    'pg-1': '10.0.0.2',
    'db-1': 'db-1.eu.example.com',
    v6: 'fd00::1',
    a: 'app.eu.example.com',
    b: 'app.us.example.com',
  },
);
const STATE_METRICS = { job: 'kube-state-metrics', instance: '10.0.0.2:8080' };
const EXPORTER_POD = { namespace: 'prod', pod: 'kube-state-metrics-5d6f7b8c9d-x2x4z' };

it.each<[Record<string, string>, string]>([
  [{ instance: 'DB-1:9100' }, 'host.db-1 db-1'],
  [{ instance: 'https://user@db-1.eu.example.com.:8443/a@b?c' }, 'host.db-1 db-1'],
  [{ instance: '[FD00:0::0001]:9100' }, 'host.v6 v6'],
  [{ host: 'fd00::1' }, 'host.v6 v6'],
  [{ node: 'rabbit@db-1' }, 'host.db-1 db-1'],
  [{ hostname: 'db-1', instance: 'web-1:9116' }, 'host.db-1 db-1'],
  [{ host: 'www.example.com', instance: 'db-1:9113' }, 'host.db-1 db-1'],
  [{ job: 'pushgateway', instance: 'web-1:9091', exported_instance: 'db-1' }, 'host.db-1 db-1'],
  [{ nodename: 'web-1.example.com' }, 'host.web-1 web-1'],
  [{ instance: 'web-1:9100', name: 'shopd.service' }, 'shop node'],
  [{ instance: 'web-1:9100', name: 'backup.service' }, 'host.web-1 web-1'],
  [{ instance: 'web-1:9150', alertname: 'CacheDown' }, 'cache node'],
  [{ instance: 'PG-1.example.com:9187' }, 'orders node'],
  [{ instance: 'db-1.us.example.com:9100' }, 'alerts.other db-1.us.example.com'],
  [{ instance: 'app:9100' }, 'alerts.other app'],
  [{ instance: '10.0.0.10:9100' }, 'alerts.other 10.0.0.10'],
  [{ instance: 'two words', namespace: 'AWS/RDS' }, 'alerts.other null'],
  [{}, 'alerts.other null'],
  [STATE_METRICS, 'alerts.other null'],
  [{ ...STATE_METRICS, namespace: 'prod', pod: 'mq-0' }, 'queue node'],
  [{ ...STATE_METRICS, namespace: 'prod', statefulset: 'mq' }, 'queue null'],
  [{ ...STATE_METRICS, namespace: 'prod', pod: 'relay-b2x7k' }, 'queue null'],
  [{ ...STATE_METRICS, namespace: 'test', pod: 'mq-0' }, 'alerts.k8s test/mq'],
  [{ namespace: 'prod', pod: 'api-7d9f8b6c5-q2w4x', node: 'pg-1' }, 'alerts.k8s prod/api'],
  [{ ...STATE_METRICS, ...EXPORTER_POD, deployment: 'api' }, 'alerts.k8s prod/api'],
  [{ ...STATE_METRICS, ...EXPORTER_POD, exported_namespace: 'x', exported_pod: 'y' }, 'alerts.k8s x/y'],
  [{ ...STATE_METRICS, ...EXPORTER_POD, node: 'db-1' }, 'host.db-1 db-1'],
  [{ ...STATE_METRICS, ...EXPORTER_POD }, 'alerts.k8s prod'],
  [{ namespace: 'monitoring', pod: 'node-exporter-x2x4z', instance: 'db-1:9100' }, 'host.db-1 db-1'],
])('resolves %j to %s', (labels, expected) => {
  const { subject, target } = resolveAlert({ labels }, ESTATE);
  expect(`${subject} ${target}`).toBe(expected);
});

const STAGED = {
  ...estateOf(
    [
      ['pay', { ...on('pay-1'), environment: 'production' }],
      ['pay-staging', { ...on('stg-1'), environment: 'staging' }],
      ['mail', { environment: 'prod-eu' }],
    ],
    { 'pay-1': '10.0.0.1', spare: '10.0.0.2' },
  ),
  environments: ['production', 'staging', 'prod-eu', 'blue'],
};

it.each<[Record<string, string>, string]>([
  [{ job: 'pay', instance: 'stg-1:9100' }, 'pay-staging'],
  [{ alertname: 'PayDown', instance: 'stg-1:9100' }, 'pay-staging'],
  [{ medic_subject: 'pay', instance: 'stg-1:9100' }, 'pay'],
  [{ job: 'pay-staging', instance: 'spare' }, 'host.spare'],
  [{ job: 'pay', env: 'PROD' }, 'pay'],
  [{ job: 'pay', env: 'prod-us' }, 'pay'],
  [{ job: 'pay', env: 'tidb-test' }, 'pay'],
  [{ job: 'mail', cluster: 'prod-k8s' }, 'mail'],
  [{ job: 'mail', env: 'prod-us' }, 'alerts.other'],
  [{ job: 'pay', env: 'pre-prod' }, 'alerts.other'],
  [{ job: 'pay', environment: 'Blue' }, 'alerts.other'],
  [{ job: 'pay', cluster: 'eu-dev2' }, 'alerts.other'],
  [{ medic_subject: 'pay', env: 'staging' }, 'alerts.other'],
  [{ instance: 'pay-1', env: 'stg' }, 'alerts.other'],
  [{ namespace: 'shop', pod: 'web-0', env: 'staging' }, 'alerts.other'],
])('keeps %j within its environment, in %s', (labels, expected) => {
  expect(resolveAlert({ labels }, STAGED).subject).toBe(expected);
});
