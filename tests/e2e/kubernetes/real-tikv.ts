import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { V1Pod } from '@kubernetes/client-node';
import { stringify } from 'yaml';
import { busyboxLayer } from '../../support/images/layers.js';
import { type IsolatedMedic, startIsolatedMedic } from '../../support/isolated-host/medic.js';
import type { KubernetesNode } from '../../support/kubernetes-node/node.js';
import { until } from '../../support/until.js';
import { buildWorkload } from './workloads.js';

const NAMESPACE = 'tikv';
const IMAGE = 'localhost/tikv:1';
const PD = `basic-pd-0.basic-pd.${NAMESPACE}.svc`;
const STORE = `$HOSTNAME.basic-tikv.${NAMESPACE}.svc`;

const START_PD = `exec /pd-server --name=$HOSTNAME --data-dir=/data/pd --client-urls=http://0.0.0.0:2379 \
  --peer-urls=http://0.0.0.0:2380 --advertise-client-urls=http://${PD}:2379 --advertise-peer-urls=http://${PD}:2380`;

const START_STORE = `cat > /tmp/tikv.toml <<END
rocksdb.max-open-files = 4096
raftdb.max-open-files = 4096
storage = { reserve-space = "0", block-cache = { capacity = "128MB" } }
END
exec /tikv-server --config=/tmp/tikv.toml --data-dir=/data/tikv --pd=${PD}:2379 --addr=0.0.0.0:20160 \
  --status-addr=0.0.0.0:20180 --advertise-addr=${STORE}:20160 --advertise-status-addr=${STORE}:20180`;

function buildComponent(name: string, script: string, replicas: number, port: number): readonly object[] {
  const container = { image: IMAGE, ports: [{ containerPort: port }], readinessProbe: { tcpSocket: { port } } };
  const service = { clusterIP: 'None', publishNotReadyAddresses: true, selector: { app: name } };
  return [
    { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec: service },
    buildWorkload(name, { script, replicas, container, storageClass: 'local' }),
  ];
}

/** Runs only if MEDIC_TEST_PD_SERVER and MEDIC_TEST_TIKV_SERVER name the real programs, which CI does not have. */
export function describeRealTikv(getNode: () => KubernetesNode): void {
  const { MEDIC_TEST_PD_SERVER: pdServer, MEDIC_TEST_TIKV_SERVER: tikvServer } = process.env;
  if (!pdServer || !tikvServer) return;
  describe('real TiKV in pods', () => {
    let node: KubernetesNode;
    let medic: IsolatedMedic;
    const getStorePod = () => node.getJson<V1Pod>(`--namespace=${NAMESPACE}`, 'pod/basic-tikv-1');

    beforeAll(async () => {
      node = getNode();
      const programs = { '/pd-server': pdServer, '/tikv-server': tikvServer };
      await node.importImage({ name: IMAGE, layers: [await busyboxLayer(), { programs }] });
      await node.createNamespace(NAMESPACE);
      const components = [
        buildComponent('basic-pd', START_PD, 1, 2379),
        buildComponent('basic-tikv', START_STORE, 3, 20160),
      ];
      await node.apply(components.flat(), NAMESPACE);
      const isReplicated = async () => {
        const { stdout } = await node.host.run('curl', ['-s', `${PD}:2379/pd/api/v1/regions`], { reject: false });
        const regions: { peers: { role_name: string }[] }[] = stdout.startsWith('{') ? JSON.parse(stdout).regions : [];
        const hasThree = regions.every(({ peers }) => peers.filter((peer) => peer.role_name === 'Voter').length === 3);
        return (regions.length > 0 && hasThree) || undefined;
      };
      await until('three replicas of each region', isReplicated, { deadlineMs: 300_000, everyMs: 2_000 });
      const folder = join(node.host.folder, 'real-tikv');
      const kubernetes = {
        namespace: NAMESPACE,
        workloads: ['tidbcluster/basic'],
        kubeconfig: { file: node.kubeconfig },
      };
      const subject = { name: 'kv', type: 'tikv', environment: 'test', autonomy: 'ask', kubernetes };
      mkdirSync(folder);
      const subjects = [{ ...subject, pd: { endpoints: [`${PD}:2379`] } }];
      writeFileSync(join(folder, 'medic.yaml'), stringify({ version: 1, subjects }));
      medic = await startIsolatedMedic(node.host, folder, { profile: 'real' });
    }, 900_000);
    afterAll(async () => {
      await medic?.stop();
      await node?.kubectl('delete', 'namespace', NAMESPACE, '--wait=false');
    }, 120_000);

    it('restarts the pod of a frozen store, and follows the store to its new IP address', async () => {
      const hasSeenAll = () => existsSync(join(node.host.folder, 'real-tikv/home/subjects/kv.json')) || undefined;
      await until('Medic has found the stores', hasSeenAll, { deadlineMs: 120_000, everyMs: 1_000 });
      const before = await getStorePod();
      const container = before.status?.containerStatuses?.[0]?.containerID?.replace('containerd://', '') ?? '';
      await node.host.run('ctr', ['--namespace=k8s.io', 'tasks', 'kill', '--signal=STOP', container]);
      const ticket = await medic.waitForProposal('kv', { class: 'pod-unresponsive', target: 'basic-tikv-1:20160' });
      await medic.approveUntil(ticket, 'resolved');
      expect((await getStorePod()).status?.podIP).not.toBe(before.status?.podIP);
    }, 720_000);
  });
}
