import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Client } from '@temporalio/client';
import { compiledFile } from '../../src/util/package-root.js';
import { type CampaignInput, campaignId, WORKFLOWS } from '../../workflows/contract.js';
import { onFoundation, prepareStage } from '../instance/foundation.js';
import type { ChildEvent } from '../instance/process/supervisor.js';
import { startTemporal } from '../instance/start-temporal.js';
import { type CampaignFiles, evalHome } from './files.js';
import type { Trial } from './scoring/campaign.js';

export interface CampaignOptions {
  readonly home: string;
  readonly files: CampaignFiles;
  readonly report: (event: ChildEvent) => void;
}

/** A campaign under way, with a Temporal and a worker of its own. */
export interface RunningCampaign {
  readonly uiUrl: string;
  readonly ended: Promise<void>;
  /** Ends everything; the campaign goes on where it was when it is run again. */
  stop(): Promise<void>;
}

const PORTS = { temporal: 7333, ui: 8333, metrics: 9564 };

/** Begins a campaign, or goes on with it. Throws as `onFoundation` does; another one may not run on this home. */
export const runCampaign = ({ home, files, report }: CampaignOptions): Promise<RunningCampaign> =>
  onFoundation({ home: evalHome(home), report }, async ({ instance, supervisor, port, close }) => {
    const stage = prepareStage(instance.home, 'kept');
    const ports = {
      temporal: await port('', PORTS.temporal),
      ui: await port('', PORTS.ui),
      metrics: PORTS.metrics,
    };
    const { name, parallel = 1 } = files.campaign;
    // Of its own: one that was ended earlier waits in the same Temporal.
    const taskQueue = `medic-eval-${name}`;
    const address = `127.0.0.1:${ports.temporal}`;
    const { client, connection } = await startTemporal(supervisor, { stage, address, ports, report });
    await supervisor.start({
      name: 'trials',
      command: process.execPath,
      args: [
        compiledFile('app/eval/worker.ts'),
        '--home',
        home,
        '--address',
        address,
        '--queue',
        taskQueue,
        '--parallel',
        String(parallel),
      ],
      logFile: join(stage, 'logs', 'trials.log'),
    });
    const input: CampaignInput = { name, parallel, trials: files.trials.map(wordsOf) };
    await client.workflow.start(WORKFLOWS.campaign, {
      ...{ workflowId: campaignId(name), taskQueue, args: [input] },
      // One that was ended in the middle would first wait for its runner. What has a record is not tried again.
      workflowIdConflictPolicy: 'TERMINATE_EXISTING',
      staticSummary: `${files.trials.length} trials of ${files.campaign.subject}`,
    });
    const waiting = waitFor(client, campaignId(name));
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

const LOOK_EVERY_MS = 1_000;
const LOOK_MS = 5_000;

/**
 * Looks again and again, as it takes hours: a server that is silent for a while, or starts again, ends no campaign. Once stopped it
 * never ends, and asks no more: a call that is tried again throws on a connection that is closed.
 */
function waitFor(client: Client, workflowId: string): { readonly ended: Promise<void>; stop(): Promise<void> } {
  const handle = client.workflow.getHandle(workflowId);
  const stopping = new AbortController();
  let looking: Promise<boolean> = Promise.resolve(false);
  const look = () =>
    client
      .withDeadline(Date.now() + LOOK_MS, () => handle.describe())
      .then(({ status }) => status.name !== 'RUNNING')
      .catch(() => false);
  async function end(): Promise<void> {
    while (!stopping.signal.aborted) {
      looking = look();
      if (await looking) return;
      await pause(LOOK_EVERY_MS);
    }
    return new Promise(() => undefined);
  }
  return {
    ended: end(),
    async stop() {
      stopping.abort();
      await looking;
    },
  };
}

const wordsOf = ({ fault, arm }: Trial): string => `${fault} with ${arm}`;
