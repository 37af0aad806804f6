import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import {
  buildToolCall,
  getLastMessageText,
  getTurnText,
  type MessagesApi,
  type ReceivedModelRequest,
  respondWith,
  type ScriptedResponse,
  serveMessagesApi,
} from '../support/messages-api.js';
import { createIsolatedPodman, describeContainers, type IsolatedPodman } from '../support/podman.js';
import { type ServicesMedic, startServicesMedic } from '../support/services-medic.js';
import { until } from '../support/until.js';

const NODES = ['worker-1', 'worker-2'];
const [GOOD, BAD] = ['threads = 4', 'threads = 0'];
const FROZEN = { class: 'process-frozen', target: 'mailer-1' };
const DEAD = { class: 'process-dead', target: 'mailer-1' };

/**
 * A scripted model that finds the container's status in the ticket's initial query results. It proposes resuming a
 * paused container or starting one that has exited.
 */
function proposeRepair(modelRequest: ReceivedModelRequest): ScriptedResponse {
  if (/^STILL RUNNING\n- e/m.test(getLastMessageText(modelRequest)))
    return respondWith(buildToolCall('wait', { why: 'for the other results', seconds: 10 }));
  const [, evidence, status] =
    /^- (e\d+) .*podman inspect.*<untrusted>mailer-1 (paused|exited)/m.exec(getTurnText(modelRequest)) ?? [];
  if (!evidence) return respondWith(buildToolCall('escalate', { why: 'the first queries do not show the process' }));
  const [cause, other, action] = status === 'paused' ? [FROZEN, DEAD, 'resume-process'] : [DEAD, FROZEN, 'start-node'];
  const common = { claim: 'see the status', because: `the host shows it ${status}` };
  return respondWith(
    buildToolCall('update_hypotheses', {
      updates: [
        { ...common, cause, status: 'supported', confidence: 0.95, for: [evidence], against: [] },
        { ...common, cause: other, status: 'refuted', confidence: 0.02, for: [], against: [evidence] },
      ],
    }),
    buildToolCall('propose', {
      title: action,
      cause,
      evidence: [evidence],
      test: { evidence, wouldHaveRefuted: 'a running process' },
      alternative: { cause: other, why: common.because },
      effect: 'it runs again',
      risk: 'none',
      steps: [{ kind: 'action', action, target: 'mailer-1' }],
    }),
  );
}

/** The other service's requests name the node too, as a neighbour, but show no command that ran on it. */
const isAboutMail = (modelRequest: ReceivedModelRequest) => JSON.stringify(modelRequest).includes('mailer-1$ ');

// Each test has its own service, so they run at the same time on one instance.
describeContainers('services in containers, with a mock model', () => {
  const folder = mkdtempSync(join(tmpdir(), 'medic-service-'));
  const files = join(folder, 'mailer');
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
  const proposal = {
    title: 'give worker-1 its threads back',
    cause: getCause('worker-1'),
    hypothesis: { claim: 'worker-1 is configured with no threads', confidence: 0.9 },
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
  };

  /** Cites the first query that has a result. On a busy machine, Medic asks while the slowest is still running. */
  function proposeThreads(modelRequest: ReceivedModelRequest): ScriptedResponse {
    const [, evidence] = /^- (e\d+) .* -> /m.exec(getTurnText(modelRequest)) ?? [];
    return respondWith(buildToolCall('propose', { ...proposal, evidence: [evidence] }));
  }

  beforeAll(async () => {
    engine = createIsolatedPodman(join(folder, 'podman'));
    for (const node of NODES) {
      mkdirSync(join(folder, node));
      writeFileSync(getConfigFile(node), `${GOOD}\n`);
      const start = `grep -qx '${GOOD}' /conf/worker.toml && exec sleep infinity`;
      engine.run(node, [`${join(folder, node)}:/conf:ro`], ['sh', '-c', start]);
    }
    const jobs = {
      name: 'jobs',
      type: 'service',
      environment: 'test',
      autonomy: 'ask',
      hosts: NODES.map((name) => ({ name, address: '127.0.0.1', transport: 'local', containers: 'podman' })),
      nodes: NODES.map((name) => ({ name, host: name, container: name, configFiles: [getConfigFile(name)] })),
    };
    mkdirSync(files);
    writeFileSync(join(files, 'mailer.log'), 'job 17 finished\n');
    writeFileSync(join(files, 'mailer.conf'), '# A comment.\nqueue = emails\n');
    writeFileSync(
      join(folder, 'medic.yaml'),
      `version: 1
subjects:
  - ${JSON.stringify(jobs)}
  - name: mail
    type: service
    environment: test
    autonomy: ask
    hosts: [{ name: mailer-1, address: 127.0.0.1, transport: local, containers: podman }]
    container: mailer
    logFiles: [${files}/mailer.log]
    configFiles: [${files}/mailer.conf]
`,
    );
    engine.run('mailer', [], ['sleep', 'infinity']);
    api = await serveMessagesApi((asked) => (isAboutMail(asked) ? proposeRepair(asked) : proposeThreads(asked)));
    const env = { PATH: engine.path, ANTHROPIC_API_KEY: 'test-key', ANTHROPIC_BASE_URL: api.origin };
    medic = await startServicesMedic(folder, { env, reasoner: { kind: 'claude' }, profile: 'real' });
  }, 240_000);

  afterAll(async () => {
    await medic?.stop();
    await api?.close();
    await engine?.close();
    rmSync(folder, { recursive: true, force: true });
  }, 120_000);

  it.concurrent('resumes a frozen node, after the model has seen its description, log and configuration', async () => {
    process.kill(Number(engine.podman('inspect', '--format', '{{.State.Pid}}', 'mailer')), 'SIGSTOP');
    const ticket = await medic.waitForProposal('mail', FROZEN);
    const prompt = JSON.stringify(api.requests.findLast(isAboutMail));
    for (const text of [
      'podman container mailer',
      'podman logs --tail 50 CONTAINER',
      'job 17 finished',
      'queue = emails',
    ])
      expect(prompt).toContain(text);

    await medic.approveUntil(ticket, 'resolved');
  }, 480_000);

  it.concurrent('repairs an unlisted fault with one model call, and with none once its playbook is accepted', async () => {
    const listRequests = () => api.requests.filter((asked) => !isAboutMail(asked));
    breakNode('worker-1');
    const first = await medic.waitForProposal('jobs', getCause('worker-1'));
    await medic.approveUntil(first, 'resolved');
    expect(listRequests()).toHaveLength(1);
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
    expect(listRequests()).toHaveLength(1);
  }, 480_000);
});
