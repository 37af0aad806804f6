import { beforeAll, describe, expect, it } from '@jest/globals';
import type { TicketId } from '../../../src/domain/ids.js';
import { success } from '../../../src/domain/result.js';
import { compiledFile } from '../../../src/util/package-root.js';
import { BACKGROUND_TIMEOUT_MS } from '../../support/background.js';
import type { KubernetesNode } from '../../support/kubernetes-node/node.js';
import { runRedisCli } from '../../support/kubernetes-node/redis.js';
import { until } from '../../support/until.js';
import { type PodLab, startPodLab } from './pod-setup.js';
import { NAMESPACE } from './workloads.js';

/** `afterOthers` resolves when all other scenarios have ended. Only one scenario may wait for it. */
type Scenario = (lab: PodLab, afterOthers: () => Promise<unknown>) => Promise<void>;

const WAIT = { deadlineMs: 180_000, everyMs: 1_000 };
const NO_WORKER_EXIT_CODE = 4;

/** Asks again while the worker, which all scenarios share, is too busy to answer. */
const show = ({ medic }: PodLab, ticket: TicketId) =>
  until(
    `the worker to answer about ${ticket}`,
    async () => {
      const { exitCode, stdout } = await medic.cli('show', ticket);
      return exitCode === NO_WORKER_EXIT_CODE ? undefined : stdout.replace(/\s+/g, ' ');
    },
    WAIT,
  );

const getField = ({ kubectl }: PodLab, object: string, path: string) =>
  kubectl('get', object, `--output=jsonpath={${path}}`);

/**
 * Builds a scenario for a fault that Medic cannot repair. The ticket must escalate with a summary that names `cause`
 * and contains each of `texts`, such as the key evidence and the next step.
 */
const expectDiagnosis =
  (cause: string, ...texts: readonly string[]): Scenario =>
  async ({ medic }) => {
    const { brief } = await medic.waitForTicket(
      'broken',
      cause,
      (status) => status.phase === 'escalated' && status.brief?.includes(`${cause}:`) === true,
    );
    for (const text of texts) expect(brief).toContain(text);
  };

/** Calls `execInPod` from a process inside the host, because the API server can be reached only from there. */
async function execAs({ node }: PodLab, file: string, request: object): Promise<unknown> {
  const script = `
    import { createCredentialSource } from ${JSON.stringify(compiledFile('src/kubernetes/credentials.ts'))};
    import { execInPod } from ${JSON.stringify(compiledFile('src/kubernetes/exec.ts'))};
    let output = '';
    const result = await execInPod(createCredentialSource(${JSON.stringify({ kubeconfig: { file } })}, process.env), {
      ...${JSON.stringify(request)},
      onOutput: (chunk) => (output += chunk),
      signal: AbortSignal.timeout(${WAIT.deadlineMs}),
    });
    console.log(JSON.stringify({ result, output }));`;
  const { stdout } = await node.host.run(process.execPath, ['--input-type=module'], { input: script });
  return JSON.parse(stdout);
}

const SCENARIOS: Readonly<Record<string, Scenario>> = {
  "diagnoses CrashLoopBackOff with the previous container's log": expectDiagnosis(
    'crash-loop-backoff/crash-0',
    'exited with code 3',
    'fatal: cannot reach the database',
    'logs crash-0 -c app --previous',
  ),
  'diagnoses an unschedulable pod': expectDiagnosis('unschedulable/big-0', 'Insufficient cpu', 'resource requests'),
  'diagnoses a missing image': expectDiagnosis('missing-image/image-0', 'localhost/nothing:1', 'Correct the image'),
  'diagnoses an unbound volume': expectDiagnosis('unbound-volume/unbound-0', 'data-unbound-0', 'class nothing'),
  'diagnoses a full volume': expectDiagnosis('full-volume/full-0', 'No space left on device', 'edit pvc data-full-0'),
  'diagnoses a failing liveness probe': expectDiagnosis('failing-probe/live-0', 'Liveness probe failed', '404'),

  async 'rolls back a StatefulSet once although the worker dies, and warns that Helm owns it'(lab, afterOthers) {
    const { medic, kubectl, getPod } = lab;
    const [healthy, good] = await Promise.all([getPod('shop-0'), getField(lab, 'sts/shop', '.spec.template')]);
    const command = ['sh', '-c', 'echo "error: unknown flag --fast"; exit 2'];
    const containers = [{ name: 'app', command, env: [{ name: 'PLAIN', value: 'not-for-tickets' }] }];
    await kubectl('patch', 'sts/shop', `--patch=${JSON.stringify({ spec: { template: { spec: { containers } } } })}`);
    const ticket = await medic.waitForProposal('shop', { class: 'bad-rollout', target: 'shop-1' });
    const card = await show(lab, ticket);
    expect(card).toContain('unknown flag --fast');
    expect(card).toMatch(/Helm release shop manages statefulset\/shop/);
    expect(card).not.toContain('not-for-tickets');

    // Wait for the other scenarios before killing the worker, because they share it.
    await afterOthers();
    const patched = kubectl('wait', 'sts/shop', '--for=jsonpath={.metadata.generation}=3', '--timeout=240s');
    await Promise.all([medic.approveUntil(ticket, 'resolved'), patched.then(medic.killWorker)]);
    expect(await getField(lab, 'sts/shop', '.spec.template')).toBe(good);
    expect(await getField(lab, 'sts/shop', '.metadata.generation')).toBe('3');
    expect((await getPod('shop-0')).metadata?.uid).toBe(healthy.metadata?.uid);
  },

  async 'rolls back a Deployment whose new image is missing, and replays the ticket'(lab) {
    const { medic, kubectl } = lab;
    await kubectl('set', 'image', 'deployment/api', 'app=localhost/busybox:2');
    const { ticket, pending } = await medic.waitForTicket(
      'api',
      'a card',
      ({ phase }) => phase === 'awaiting-approval',
    );
    expect(pending?.proposal.cause.class).toBe('bad-rollout');
    expect(pending?.proposal.effect).toContain('image localhost/busybox:1 -> localhost/busybox:2');
    await medic.approveUntil(ticket, 'resolved');
    expect(await getField(lab, 'deployment/api', '.spec.template.spec.containers[0].image')).toBe(
      'localhost/busybox:1',
    );
    expect((await medic.cli('whatif', ticket, '--at', '1', '--reasoner', 'rules')).stdout).toContain(
      'ends as resolved',
    );
  },

  async 'restores the selector of a Service that leads to no pod'(lab) {
    const { medic, kubectl } = lab;
    await until('Medic has a copy of the Service', () => lab.hasCopy('front', 'service/front') || undefined, WAIT);
    await kubectl('patch', 'service/front', '--patch={"spec":{"selector":{"app":"frnot"}}}');
    const { ticket, pending } = await medic.waitForTicket(
      'front',
      'a card',
      ({ phase }) => phase === 'awaiting-approval',
    );
    expect(pending?.proposal).toMatchObject({
      cause: { class: 'object-changed', target: 'deployment/front' },
      steps: [{ change: { change: { kind: 'restore-object', object: 'service/front' } } }],
    });
    expect(await getField(lab, 'service/front', '.spec.selector.app')).toBe('frnot');
    await medic.approveUntil(ticket, 'resolved');
    expect(await getField(lab, 'service/front', '.spec.selector.app')).toBe('front');
  },

  async 'runs a command in a pod, with its input, output and exit code'(lab) {
    const argv = ['sh', '-c', 'read -r word; echo "$word $1 $(hostname)"; exit 7', 'sh', 'a&b $c'];
    const request = { namespace: NAMESPACE, pod: 'guarded-0', container: 'app', argv, input: 'hello\n' };
    expect(await execAs(lab, lab.execKubeconfig, request)).toEqual({
      result: success(7),
      output: 'hello a&b $c guarded-0\n',
    });
  },

  async 'doubles the memory limit of a container that is OOMKilled'(lab) {
    const ticket = await lab.medic.waitForProposal('hungry', { class: 'oom-killed', target: 'hungry-0' });
    await lab.medic.approveUntil(ticket, 'resolved');
    expect(await getField(lab, 'pod/hungry-0', '.spec.containers[0].resources.limits.memory')).toBe('64Mi');
  },

  async 'changes the TidbCluster instead of its StatefulSet (the test plays the operator)'(lab) {
    const { medic, kubectl } = lab;
    const ticket = await medic.waitForProposal('operated', { class: 'oom-killed', target: 'basic-tikv-0' });
    const resolved = medic.approveUntil(ticket, 'resolved');
    await kubectl('wait', 'tidbcluster/basic', '--for=jsonpath={.spec.tikv.limits.memory}=64Mi', '--timeout=240s');
    expect(await getField(lab, 'sts/basic-tikv', '.metadata.generation')).toBe('2');
    await kubectl('set', 'resources', 'sts/basic-tikv', '--limits=memory=64Mi');
    await kubectl('wait', 'sts/basic-tikv', '--for=jsonpath={.status.observedGeneration}=3', '--timeout=60s');
    await kubectl('delete', 'pod/basic-tikv-0', '--wait=false');
    await resolved;
  },

  async 'restarts a pod that fails its readiness probe, but only once its disruption budget allows'(lab) {
    const { medic, kubectl, getPod } = lab;
    const before = await getPod('guarded-1');
    await kubectl('create', 'pdb', 'guarded', '--selector=app=guarded', '--min-available=2');
    await kubectl('exec', 'guarded-1', '--', 'rm', '/tmp/www/ready');
    const ticket = await medic.waitForProposal('guarded', { class: 'failing-probe', target: 'guarded-1' });
    const approveUntilRefused = async () => {
      if (JSON.stringify(await medic.timeline(ticket)).includes('The disruption budget guarded needs 2')) return true;
      return void (await medic.cli('approve', ticket, '--reason', 'the diagnosis is right'));
    };
    await until('the budget refuses the eviction', approveUntilRefused, { ...WAIT, everyMs: 10_000 });
    expect((await getPod('guarded-1')).metadata?.uid).toBe(before.metadata?.uid);

    await kubectl('patch', 'pdb/guarded', '--patch={"spec":{"minAvailable":1}}');
    await medic.approveUntil(ticket, 'resolved');
    expect((await getPod('guarded-1')).metadata?.uid).not.toBe(before.metadata?.uid);
  },

  async 'restores the ConfigMap that a Redis replica rejects, and follows the replica to its new IP address'(lab) {
    const { node, medic, kubectl, getPod } = lab;
    const getConfig = () => getField(lab, 'configmap/redis', '.data.redis\\.conf');
    const [before, good] = await Promise.all([getPod('redis-2'), getConfig()]);
    await until('Medic has a copy of the ConfigMap', () => lab.hasCopy('cache', 'configmap/redis') || undefined, WAIT);
    await runRedisCli(node, { namespace: NAMESPACE, pod: 'redis-0' }, 'set', 'greeting', 'hello');
    const data = { 'redis.conf': `${good}\nmaxmemroy 64mb\n` };
    await kubectl('patch', 'configmap/redis', `--patch=${JSON.stringify({ data })}`);
    await kubectl('delete', 'pod/redis-2', '--wait=false');
    const ticket = await medic.waitForProposal('cache', { class: 'bad-configmap', target: 'redis-2:6379' });
    expect(await show(lab, ticket)).toContain("its log says: >>> 'maxmemroy 64mb'");
    await medic.approveUntil(ticket, 'resolved');
    expect(await getConfig()).toBe(good);
    expect((await getPod('redis-2')).status?.podIP).not.toBe(before.status?.podIP);
    expect(await runRedisCli(node, { namespace: NAMESPACE, pod: 'redis-2' }, 'get', 'greeting')).toBe('hello');
  },
};

interface PodFaults {
  /** The settled result of each scenario, by its title. */
  readonly results: ReadonlyMap<string, Promise<void>>;
  readonly doctorOutput: string;
}

/** Runs all scenarios at the same time, on separate workloads. */
export async function runPodFaults(node: KubernetesNode): Promise<PodFaults> {
  const lab = await startPodLab(node);
  const results = new Map<string, Promise<void>>();
  try {
    for (const [title, run] of Object.entries(SCENARIOS)) {
      const listOthers = () => [...results].flatMap(([other, result]) => (other === title ? [] : [result]));
      results.set(
        title,
        run(lab, () => Promise.allSettled(listOthers())),
      );
    }
    await Promise.allSettled(results.values());
    return { results, doctorOutput: (await lab.medic.cli('doctor', '--all')).stdout };
  } finally {
    await lab.medic.stop();
    await node.kubectl('delete', 'namespace', NAMESPACE, '--wait=false');
  }
}

export function describePodFaults(getFaults: () => Promise<PodFaults>): void {
  describe('nodes in pods', () => {
    let faults: PodFaults;
    beforeAll(async () => {
      faults = await getFaults();
    }, BACKGROUND_TIMEOUT_MS);

    for (const title of Object.keys(SCENARIOS)) it(title, () => faults.results.get(title));

    it('`doctor` lists the permissions that an account lacks', () => {
      const report = faults.doctorOutput.replace(/\s+/g, ' ');
      expect(report).toMatch(/broken permissions to observe .*?all 10 granted/);
      expect(report).toContain('missing in faults: create pods/eviction, patch configmaps, patch statefulsets.apps');
      expect(report).toMatch(/operated permissions to repair .*?all 6 granted/);
    });
  });
}
