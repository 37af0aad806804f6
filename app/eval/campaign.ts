import { join } from 'node:path';
import type { Client } from '@temporalio/client';
import { pollUntil } from '../../chaos/poll-until.js';
import { compiledFile } from '../../src/util/package-root.js';
import { type CampaignInput, getCampaignId, WORKFLOWS } from '../../workflows/contract.js';
import { prepareStage, withInstanceHandle } from '../instance/instance-handle.js';
import type { ChildEvent } from '../instance/process/supervisor.js';
import { startTemporal } from '../instance/start-temporal.js';
import { type CampaignFiles, evalHome } from './files.js';

const PORTS = { temporal: 7333, ui: 8333, metrics: 9564 };

/**
 * Starts or resumes a campaign, with its own Temporal server and worker. After `stop`, running it again resumes it. Only
 * one campaign can run in a home directory at a time. Throws the same errors as `withInstanceHandle`.
 */
export const runCampaign = (home: string, files: CampaignFiles, report: (event: ChildEvent) => void) =>
  withInstanceHandle({ home: evalHome(home), report }, async ({ instance, supervisor, port, close }) => {
    const stage = prepareStage(instance.home, 'kept');
    const ports = {
      temporal: await port('', PORTS.temporal),
      ui: await port('', PORTS.ui),
      metrics: PORTS.metrics,
    };
    const { name, parallel = 1 } = files.campaign;
    // Each campaign has its own task queue, because a previously stopped campaign may still be pending in the same
    // Temporal server.
    const taskQueue = `medic-eval-${name}`;
    const address = `127.0.0.1:${ports.temporal}`;
    const { client, connection } = await startTemporal(supervisor, { stage, address, ports, report });
    await supervisor.start({
      name: 'trials',
      command: process.execPath,
      args: [
        compiledFile('app/eval/worker.ts'),
        `--home=${home}`,
        `--address=${address}`,
        `--queue=${taskQueue}`,
        `--parallel=${parallel}`,
      ],
      logFile: join(stage, 'logs', 'trials.log'),
    });
    const input: CampaignInput = {
      name,
      parallel,
      trials: files.trials.map(({ fault, arm }) => `${fault} with ${arm}`),
    };
    await client.workflow.start(WORKFLOWS.campaign, {
      workflowId: getCampaignId(name),
      taskQueue,
      args: [input],
      // If this campaign was interrupted, replace its workflow. The old workflow would wait for a worker that has
      // already exited. Trials that already have a result are not rerun.
      workflowIdConflictPolicy: 'TERMINATE_EXISTING',
      staticSummary: `${files.trials.length} trials of ${files.campaign.subject}`,
    });
    const waiting = waitFor(client, getCampaignId(name));
    return {
      uiUrl: `http://127.0.0.1:${ports.ui}`,
      ended: waiting.ended,
      async stop() {
        await waiting.stop();
        await connection.close();
        await close();
      },
    };
  });

const POLL_INTERVAL_MS = 1_000;
const POLL_TIMEOUT_MS = 5_000;

/**
 * Polls until the campaign ends. A campaign takes hours, so polling tolerates a Temporal server that is briefly
 * unresponsive or restarts. Call `stop` before closing the connection, or the next poll will throw. After `stop`, the
 * `ended` promise never resolves.
 */
function waitFor(client: Client, workflowId: string): { readonly ended: Promise<void>; stop(): Promise<void> } {
  const handle = client.workflow.getHandle(workflowId);
  let isStopped = false;
  const isOver = () =>
    client
      .withDeadline(Date.now() + POLL_TIMEOUT_MS, () => handle.describe())
      .then(
        ({ status }) => status.name !== 'RUNNING',
        () => false,
      );
  const polling = pollUntil(async () => isStopped || isOver(), Boolean, {
    withinMs: Infinity,
    everyMs: POLL_INTERVAL_MS,
  });
  return {
    ended: polling.then(() => (isStopped ? new Promise(() => undefined) : undefined)),
    async stop() {
      isStopped = true;
      await polling;
    },
  };
}
