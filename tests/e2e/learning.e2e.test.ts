import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { buildToolCall, type MessagesApi, respondWith, serveMessagesApi } from '../support/messages-api.js';
import { createIsolatedPodman, describeContainers, type IsolatedPodman } from '../support/podman.js';
import { type ServicesMedic, startServicesMedic } from '../support/services-medic.js';
import { until } from '../support/until.js';

const NODES = ['worker-1', 'worker-2'];
const [GOOD, BAD] = ['threads = 4', 'threads = 0'];

describeContainers('a fault that Medic does not list, with a mock model', () => {
  const folder = mkdtempSync(join(tmpdir(), 'medic-learning-'));
  const getConfigFile = (node: string) => join(folder, node, 'worker.toml');
  const getCause = (target: string) => ({ class: 'no-threads', target });
  let engine: IsolatedPodman;
  let api: MessagesApi;
  let medic: ServicesMedic;

  /** Changes a node's configuration so that it cannot start, and ends its process. */
  function breakNode(node: string): void {
    writeFileSync(getConfigFile(node), `${BAD}\n`);
    process.kill(Number(engine.podman('inspect', '--format', '{{.State.Pid}}', node)), 'SIGKILL');
  }

  const change = (typed: object) => ({ kind: 'change', target: 'worker-1', change: typed });
  const proposal = buildToolCall('propose', {
    title: 'give worker-1 its threads back',
    cause: getCause('worker-1'),
    hypothesis: { claim: 'worker-1 is configured with no threads', confidence: 0.9 },
    evidence: ['e2'],
    probe: {
      call: { kind: 'shell', host: 'worker-1', command: `grep threads ${getConfigFile('worker-1')}` },
      faultWhen: { result: 'contains', text: BAD },
    },
    effect: 'it starts again',
    risk: 'low',
    steps: [
      change({ kind: 'edit-file', path: getConfigFile('worker-1'), edits: [{ old: BAD, new: GOOD }] }),
      change({ kind: 'control-unit', operation: 'restart' }),
    ],
  });

  beforeAll(async () => {
    engine = createIsolatedPodman(join(folder, 'podman'));
    for (const node of NODES) {
      mkdirSync(join(folder, node));
      writeFileSync(getConfigFile(node), `${GOOD}\n`);
      const start = `grep -qx '${GOOD}' /conf/worker.toml && exec sleep infinity`;
      engine.run(node, [`${join(folder, node)}:/conf:ro`], ['sh', '-c', start]);
    }
    const subject = {
      name: 'jobs',
      type: 'service',
      environment: 'test',
      autonomy: 'ask',
      hosts: NODES.map((name) => ({ name, address: '127.0.0.1', transport: 'local', containers: 'podman' })),
      nodes: NODES.map((name) => ({ name, host: name, container: name, configFiles: [getConfigFile(name)] })),
    };
    writeFileSync(join(folder, 'medic.yaml'), `version: 1\nsubjects: [${JSON.stringify(subject)}]\n`);
    api = await serveMessagesApi(() => respondWith(proposal));
    const env = { PATH: engine.path, ANTHROPIC_API_KEY: 'test-key', ANTHROPIC_BASE_URL: api.origin };
    medic = await startServicesMedic(folder, { env, reasoner: { kind: 'claude' } });
  }, 240_000);

  afterAll(async () => {
    await medic?.stop();
    await api?.close();
    await engine?.close();
    rmSync(folder, { recursive: true, force: true });
  }, 120_000);

  it('takes one model call to repair, and no calls on another node once its playbook is accepted', async () => {
    breakNode('worker-1');
    const first = await medic.waitForProposal('jobs', getCause('worker-1'));
    await medic.approveUntil(first, 'resolved');
    expect(api.requests).toHaveLength(1);
    expect(JSON.stringify(await medic.timeline(first))).toMatch(
      /the probe showed the fault \(e\d+\), and did not show it on the healthy peer worker-2/,
    );

    const name = await until('the report to name the draft', async () => {
      const timeline = JSON.stringify(await medic.timeline(first));
      return /medic playbook accept ([\w-]+)/.exec(timeline)?.[1];
    });
    expect(await medic.cli('playbook', 'accept', name)).toMatchObject({ exitCode: 0 });

    breakNode('worker-2');
    await medic.approveUntil(await medic.waitForProposal('jobs', getCause('worker-2')), 'resolved');
    expect(readFileSync(getConfigFile('worker-2'), 'utf8')).toBe(`${GOOD}\n`);
    expect(api.requests).toHaveLength(1);
  }, 480_000);
});
