import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import {
  buildToolCall,
  getLastMessageText,
  type MessagesApi,
  type ReceivedModelRequest,
  respondWith,
  type ScriptedResponse,
  serveMessagesApi,
} from '../support/messages-api.js';
import { createIsolatedPodman, describeContainers, type IsolatedPodman } from '../support/podman.js';
import { type ServicesMedic, startServicesMedic } from '../support/services-medic.js';

const FROZEN = { class: 'process-frozen', target: 'worker-1' };
const DEAD = { class: 'process-dead', target: 'worker-1' };

/**
 * A scripted model that finds the container's status in the ticket's initial query results. It proposes resuming a
 * paused container or starting one that has exited.
 */
function proposeRepair(modelRequest: ReceivedModelRequest): ScriptedResponse {
  const [, evidence, status] =
    /^- (e\d+) .*podman inspect.*<untrusted>worker-1 (paused|exited)/m.exec(getLastMessageText(modelRequest)) ?? [];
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
      steps: [{ kind: 'action', action, target: 'worker-1' }],
    }),
  );
}

describeContainers('a service in a container, with a mock model', () => {
  const folder = mkdtempSync(join(tmpdir(), 'medic-service-'));
  const files = join(folder, 'worker');
  let engine: IsolatedPodman;
  let api: MessagesApi;
  let medic: ServicesMedic;

  beforeAll(async () => {
    mkdirSync(files);
    writeFileSync(join(files, 'worker.log'), 'job 17 finished\n');
    writeFileSync(join(files, 'worker.conf'), '# A comment.\nqueue = emails\n');
    writeFileSync(
      join(folder, 'medic.yaml'),
      `version: 1
subjects:
  - name: jobs
    type: service
    environment: test
    autonomy: ask
    hosts: [{ name: worker-1, address: 127.0.0.1, transport: local, containers: podman }]
    container: worker
    logFiles: [${files}/worker.log]
    configFiles: [${files}/worker.conf]
`,
    );
    engine = createIsolatedPodman(join(folder, 'podman'));
    engine.run('worker', [], ['sleep', 'infinity']);
    api = await serveMessagesApi(proposeRepair);
    const env = { PATH: engine.path, ANTHROPIC_API_KEY: 'test-key', ANTHROPIC_BASE_URL: api.origin };
    medic = await startServicesMedic(folder, { env, reasoner: { kind: 'claude' } });
  }, 240_000);

  afterAll(async () => {
    await medic?.stop();
    await api?.close();
    await engine?.close();
    rmSync(folder, { recursive: true, force: true });
  }, 120_000);

  it('is resumed when it freezes, after the model has seen its description, log and configuration', async () => {
    process.kill(Number(engine.podman('inspect', '--format', '{{.State.Pid}}', 'worker')), 'SIGSTOP');
    const ticket = await medic.waitForProposal('jobs', FROZEN);
    const prompt = JSON.stringify(api.requests[0]);
    for (const text of [
      'podman container worker',
      'podman logs --tail 50 CONTAINER',
      'job 17 finished',
      'queue = emails',
    ])
      expect(prompt).toContain(text);

    await medic.approveUntil(ticket, 'resolved');
  }, 480_000);
});
