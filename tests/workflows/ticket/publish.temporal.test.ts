import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { Context } from '@temporalio/activity';
import { createSettleActivities } from '../../../activities/settle.js';
import { buildSourcePatch } from '../../../src/lasting/source-patch.js';
import { packageRoot } from '../../../src/util/package-root.js';
import { createConfigRepository } from '../../support/config-repository.js';
import { withTemporal } from '../../support/temporal.js';
import { until } from '../../support/until.js';
import { buildPublication, withPublishStep } from '../publish-double.js';
import { decide, unsigned } from '../ticket-answers.js';
import { createActivityCalls, createMockActivities, ticketInput } from '../ticket-double.js';
import { closeManually, startTicket, waitForApprovalRequest, waitForPhase } from '../ticket-run.js';

const temporal = withTemporal();
const root = mkdtempSync(join(tmpdir(), 'medic-publish-kill-'));
afterAll(() => rmSync(root, { recursive: true }));

/** A worker in a process and a home of its own, which runs the real step. */
const DOOMED_WORKER = `
import { NativeConnection, Worker } from '@temporalio/worker';
import { startHeartbeat } from './dist/activities/heartbeats.js';
import { buildPublishCommand } from './dist/activities/publish-step.js';
import { getCurrentRunId } from './dist/activities/run-id.js';
import { createPayloadCodec } from './dist/app/client/payload-codec.js';
import { openKeyring } from './dist/app/client/payload-keys.js';
import { openFolder } from './dist/src/evidence/folder.js';
import { createHttpJournal } from './dist/src/host/http-journal.js';
import { openPublisher } from './dist/src/lasting/source-publish.js';
import { createGitHost } from './dist/src/source/git-host.js';
const { address, namespace, queue, folder, repository, command, env } = JSON.parse(process.argv[1]);
const journal = createHttpJournal({ objects: openFolder(folder + '/store'), now: Date.now });
const git = createGitHost({ repository, dir: folder + '/doomed/view', path: env.PATH });
const publisher = openPublisher({ git, repository, command, env, journal, secrets: [], dir: folder + '/doomed/clones' });
const activities = {
  gate: async ({ ticket, target }) => ({ granted: true, lease: { ticket, target, until: '2999-01-01T00:00:00.000Z' } }),
  async act(input) {
    startHeartbeat(500);
    const key = { ...input, run: getCurrentRunId() };
    const built = buildPublishCommand({ fileRepairs: { publisher } }, input.plan, { key, ticket: input.ticket, httpJournal: journal });
    return (await built.value())();
  },
};
const dataConverter = { payloadCodecs: [createPayloadCodec({ known: [] }, openKeyring({}))] };
const connection = await NativeConnection.connect({ address });
await (await Worker.create({ connection, namespace, taskQueue: queue, activities, dataConverter })).run();
`;

it('publishes nothing twice if a worker is killed during `publish`, and tells a person that the outcome is unknown', async () => {
  const team = createConfigRepository(root, { 'app.conf': 'size = 0\n' });
  const [pushed, released] = [join(team.folder, 'pushed'), join(team.folder, 'released')];
  const command = `${team.push}; touch ${pushed}; until [ -e ${released} ] || [ ! -e ${pushed} ]; do sleep 0.1; done`;
  const survivor = team.open({ command });
  const deployment = { path: '/etc/app.conf', hosts: [], groups: [] };
  const { value: patch } = await buildSourcePatch([{ old: 'size = 0', new: 'size = 8' }], deployment, survivor);
  const publication = buildPublication(patch, survivor.publisher.commandSha);
  const [queue, calls] = ['killed-while-publishing', createActivityCalls()];
  const mocks = createMockActivities(calls, { ruling: 'needs-approval' });

  let isAtGate = false;
  const gate = () => {
    isAtGate = true;
    return Context.current().cancelled;
  };
  const ticket = await temporal.withWorker(
    { ...mocks, judge: withPublishStep(mocks.judge, publication), gate },
    async () => {
      const started = await startTicket(temporal, { input: ticketInput(), queue });
      await decide(started, unsigned(await waitForApprovalRequest(started)));
      await until('the gate to be asked', async () => isAtGate || undefined);
      return started;
    },
    { queue },
  );

  const settings = JSON.stringify({
    ...team,
    address: temporal.address,
    namespace: temporal.namespace,
    queue,
    command,
  });
  const doomed = spawn(process.execPath, ['--input-type=module', '--eval', DOOMED_WORKER, settings], {
    cwd: packageRoot(),
    stdio: 'ignore',
  });
  try {
    await temporal.withWorker({}, () => until('the push', async () => existsSync(pushed) || undefined), { queue });
  } finally {
    doomed.kill('SIGKILL');
    writeFileSync(released, '');
  }

  const subjectContexts = new Map([['tikv', { fileRepairs: survivor }]]);
  const { settle } = createSettleActivities({ subjectContexts, journalDir: '', httpJournal: survivor.journal });
  await temporal.withWorker(
    { ...mocks, settle },
    async () => {
      const { brief } = await waitForPhase(ticket, 'escalated');
      expect(brief).toContain('not known whether the repair was published');
      await closeManually(ticket);
    },
    { queue },
  );
  // A later ticket has the same repair approved.
  const again = await survivor.publisher.publish(publication, 'tikv/99', new AbortController().signal);
  expect([again.state, team.listRuns().length, calls.acts]).toEqual(['unknown', 1, 0]);
  expect(calls.notices).toContain('escalated');
}, 90_000);
