import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { V1Pod } from '@kubernetes/client-node';
import { parse } from 'yaml';
import type { ConnectedClient } from '../../../app/client/connection.js';
import { createTicketRepository } from '../../../app/client/ticket-repository.js';
import { createArchive } from '../../../src/evidence/archive.js';
import { packageRoot } from '../../../src/util/package-root.js';
import type { MedicImage } from '../../support/images/medic.js';
import { connectForwarded, runIsolatedCli } from '../../support/isolated-host/medic.js';
import type { KubernetesNode } from '../../support/kubernetes-node/node.js';
import { deployRedisWithSentinel, runRedisCli } from '../../support/kubernetes-node/redis.js';
import { createApprover, createTicketHelpers } from '../../support/services-medic.js';
import { until } from '../../support/until.js';

const MEDIC = 'helm-ops';
const CACHE = 'helm-cache';

/** Follows docs/operate.md: `init --kube`, `helm install`, `doctor`, and then an approved repair. */
export function describeHelmChart(getNode: () => KubernetesNode, image: MedicImage): void {
  describe('Medic installed with the Helm chart', () => {
    let node: KubernetesNode;
    let folder: string;
    let subject: string;
    let temporal: ConnectedClient | undefined;
    const cli = (...args: string[]) => runIsolatedCli(node.host, folder, args, { KUBECONFIG: node.kubeconfig });
    const runInPod = (args: readonly string[], input?: string) =>
      node.host.run('kubectl', ['exec', '--stdin', `--namespace=${MEDIC}`, 'medic-0', '--', ...args], {
        input,
        reject: false,
      });
    const getPod = (name: string) => node.getJson<V1Pod>(`--namespace=${CACHE}`, `pod/${name}`);

    beforeAll(async () => {
      node = getNode();
      folder = join(node.host.folder, 'helm');
      mkdirSync(folder);
      await Promise.all([MEDIC, CACHE].map(node.createNamespace));
      await Promise.all([deployRedisWithSentinel(node, CACHE), image.getTar().then(node.importImage)]);

      expect(await cli('init', '--kube', CACHE)).toMatchObject({ exitCode: 0 });
      const config = join(folder, 'medic.yaml');
      const draft = readFileSync(config, 'utf8');
      subject = parse(draft).services[0].name;
      const edited = draft.replace(/^ +kubeconfig:.*\n/m, '').replace('autonomy: observe', 'autonomy: ask');
      writeFileSync(config, edited + (await createApprover(cli)));
      await node.kubectl(
        'create',
        'secret',
        'generic',
        'keys',
        `--namespace=${MEDIC}`,
        `--from-file=${join(folder, 'identity')}`,
      );
      const values = `image.repository=medic,image.pullPolicy=Never,rbac.role=repair,rbac.namespaces={${CACHE}},secrets.files={keys}`;
      const chart = join(packageRoot(), 'deploy/helm/medic');
      const install = [
        'install',
        'medic',
        chart,
        `--namespace=${MEDIC}`,
        `--set-file=config=${config}`,
        `--set=${values}`,
      ];
      await node.host.run('helm', [...install, '--wait'], { timeoutMs: 330_000 }).catch(async (error) => {
        const script = `kubectl describe -n ${MEDIC} pods; kubectl logs -n ${MEDIC} medic-0`;
        throw new Error(`${error}\n${(await node.host.run('sh', ['-c', script], { reject: false })).stdout}`);
      });
    }, 900_000);
    afterAll(async () => {
      await temporal?.connection.close();
      await node?.kubectl('delete', 'namespace', MEDIC, CACHE, '--wait=false');
    }, 120_000);

    /** Reads tickets from the pod's Temporal, because polling with the CLI is costly. Approves with the CLI in the pod. */
    async function connectToPod() {
      node.host.startDaemon('forward', 'kubectl', ['port-forward', `--namespace=${MEDIC}`, 'medic-0', ':7233']);
      const port = await until('a forwarded port', () => /127\.0\.0\.1:(\d+) /.exec(node.host.readLog('forward'))?.[1]);
      temporal = await connectForwarded(node.host, '127.0.0.1', Number(port));
      const tickets = createTicketRepository({ client: temporal.client, archive: createArchive({ home: folder }) });
      const key = readFileSync(join(folder, 'identity'), 'utf8');
      return createTicketHelpers(tickets, (...args) => runInPod(['medic', ...args, '--identity=/dev/stdin'], key));
    }

    it('runs as a non-root user that can write post-mortems and read a mounted key, but cannot change the image', async () => {
      const script = `id -u; touch /etc/medic/knowledge/a.md && rm /etc/medic/knowledge/a.md
        medic auth show-identity --file /etc/medic-secrets/keys/identity; touch /a`;
      const { stdout, stderr } = await runInPod(['sh', '-ec', script]);
      expect(stdout).toMatch(/^1000\n.*ed25519:/s);
      expect(stderr).toContain('/a: Read-only file system');
    }, 120_000);

    it('passes `doctor` with the repair role', async () => {
      const { exitCode, stdout } = await runInPod(['medic', 'doctor', '--all']);
      expect({ exitCode, stdout }).toEqual({ exitCode: 0, stdout: expect.stringMatching(/permissions to repair\tok/) });
    }, 120_000);

    it('restarts the pod of a frozen Redis replica after approval, and the replica keeps its data', async () => {
      const medic = await connectToPod();
      await runRedisCli(node, { namespace: CACHE, pod: 'redis-0' }, 'set', 'greeting', 'hello');
      const before = await getPod('redis-2');
      const container = before.status?.containerStatuses?.[0]?.containerID?.replace('containerd://', '') ?? '';
      await node.host.run('ctr', ['--namespace=k8s.io', 'tasks', 'kill', '--signal=STOP', container]);

      const ticket = await medic.waitForProposal(subject, { class: 'pod-unresponsive', target: 'redis-2:6379' });
      await medic.approveUntil(ticket, 'resolved');

      expect((await getPod('redis-2')).metadata?.uid).not.toBe(before.metadata?.uid);
      const replica = { namespace: CACHE, pod: 'redis-2' };
      expect(await runRedisCli(node, replica, 'info', 'replication')).toContain('master_link_status:up');
      expect(await runRedisCli(node, replica, 'get', 'greeting')).toBe('hello');
    }, 480_000);
  });
}
