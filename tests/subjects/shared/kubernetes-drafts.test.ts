import { describe, expect, it } from '@jest/globals';
import type { V1Container, V1ObjectMeta, V1StatefulSet } from '@kubernetes/client-node';
import { parse } from 'yaml';
import { draftKubernetesSubjects } from '../../../subjects/shared/kubernetes-drafts.js';
import type { TidbCluster } from '../../../subjects/shared/pods/observe/objects.js';

const buildSet = (
  name: string,
  containers: Omit<V1Container, 'name'>[],
  metadata: V1ObjectMeta = {},
): V1StatefulSet => ({
  metadata: { name, ...metadata },
  spec: {
    serviceName: `${name}-peer`,
    replicas: 5,
    selector: {},
    template: { spec: { containers: containers.map((container) => ({ name, ...container })) } },
  },
});

const draft = (statefulSets: V1StatefulSet[], tidbClusters: TidbCluster[] = []) =>
  draftKubernetesSubjects('db', { statefulSets, tidbClusters }).map(({ name, type, workloads, lines }) => ({
    name,
    type,
    workloads,
    ...parse(lines.join('\n')),
  }));

const onPort = (containerPort: number) => ({ ports: [{ containerPort }] });
const ofInstance = (name: string) => ({ labels: { 'app.kubernetes.io/instance': name } });

describe('drafting service configurations from a Kubernetes namespace', () => {
  it('groups Redis servers and their Sentinels into one service, with three Sentinels as endpoints', () => {
    const sentinel = { image: 'redis:7', args: ['redis-server', '/s.conf', '--sentinel'], ...onPort(5000) };
    expect(draft([buildSet('watch', [sentinel]), buildSet('cache', [{ image: 'r.example:5000/redis:7' }])])).toEqual([
      {
        name: 'cache',
        type: 'redis',
        workloads: ['statefulset/watch', 'statefulset/cache'],
        redis: { endpoints: [0, 1, 2].map((index) => `redis://watch-${index}.watch-peer.db.svc:5000`) },
      },
    ]);
  });

  it('finds a Sentinel that runs beside the server, and ignores an exporter', () => {
    const containers = [onPort(6379), onPort(26379), { image: 'redis-exporter', ...onPort(9121) }];
    const [{ workloads, redis }] = draft([buildSet('node', containers)]);
    expect(workloads).toEqual(['statefulset/node']);
    expect(redis.endpoints[0]).toBe('redis://node-0.node-peer.db.svc:26379');
  });

  it('keeps two Redis releases apart', () => {
    const sets = ['a', 'b'].map((name) => buildSet(`${name}-master`, [onPort(6379)], ofInstance(name)));
    expect(draft(sets)).toMatchObject([
      { name: 'a', workloads: ['statefulset/a-master'] },
      { name: 'b', workloads: ['statefulset/b-master'] },
    ]);
  });

  it('groups PD and TiKV into one service without an operator', () => {
    const [subject] = draft([buildSet('pd', [{ image: 'pingcap/pd:v8.5.0' }]), buildSet('kv', [onPort(20160)])]);
    expect(subject).toMatchObject({ type: 'tikv', workloads: ['statefulset/pd', 'statefulset/kv'] });
    expect(subject.pd.endpoints[0]).toBe('http://pd-0.pd-peer.db.svc:2379');
  });

  it("names a TidbCluster in place of its StatefulSets, with the operator's client certificate", () => {
    const owned = {
      ownerReferences: [{ apiVersion: 'pingcap.com/v1alpha1', kind: 'TidbCluster', name: 'basic', uid: '1' }],
    };
    const sets = [buildSet('basic-tikv', [onPort(20160)], owned), buildSet('basic-tidb', [onPort(4000)], owned)];
    expect(draft(sets, [{ metadata: { name: 'basic' }, spec: { tlsCluster: { enabled: true } } }])).toMatchObject([
      {
        type: 'tikv',
        workloads: ['tidbcluster/basic'],
        pd: {
          endpoints: ['https://basic-pd.db:2379'],
          tls: { key: { file: '/etc/medic-secrets/basic-cluster-client-secret/tls.key' } },
        },
      },
    ]);
  });

  it('gives a TidbCluster that has no PD the one of the cluster that it joins', () => {
    const clusters = [
      { metadata: { name: 'extra' }, spec: { cluster: { name: 'basic' }, tikv: {} } },
      { metadata: { name: 'basic' }, spec: { pd: {}, tikv: {} } },
      { metadata: { name: 'far' }, spec: { cluster: { name: 'basic', namespace: 'other' }, tikv: {} } },
      { metadata: { name: 'moved' }, spec: { pdAddresses: ['http://10.0.0.1:2379'], tikv: {} } },
    ];
    expect(draft([], clusters).map(({ workloads, pd }) => [workloads, pd.endpoints])).toEqual([
      [['tidbcluster/basic', 'tidbcluster/extra'], ['http://basic-pd.db:2379']],
      [['tidbcluster/far'], ['http://basic-pd.other:2379']],
      [['tidbcluster/moved'], ['http://10.0.0.1:2379']],
    ]);
  });

  it("treats etcd on PD's port as a service that needs a majority, and leaves Medic itself out", () => {
    expect(draft([buildSet('etcd', [{ image: 'etcd', ...onPort(2379) }]), buildSet('medic', [onPort(9464)])])).toEqual([
      { name: 'etcd', type: 'service', workloads: ['statefulset/etcd'], port: 2379, minUp: 3 },
    ]);
  });
});

it.each(['mysql', 'mariadb'])('drafts the pack %s without a port to probe', (name) => {
  const containers = [{ name, image: `${name}:lts`, ports: [{ containerPort: 3306 }] }];
  const deployments = [{ spec: { selector: {}, template: { spec: { containers } } } }];
  const [found] = draftKubernetesSubjects('db', { statefulSets: [], tidbClusters: [], deployments });
  expect(found?.lines.filter((line) => /^(use|port):/.test(line))).toEqual([`use: ${name}`]);
});
