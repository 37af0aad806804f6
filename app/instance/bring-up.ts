import { join } from 'node:path';
import type { Client } from '@temporalio/client';
import type { Lab } from '../../chaos/lab.js';
import type { LabSubjectType, LabType } from '../../chaos/lab-type.js';
import { LAB_TYPES } from '../../chaos/labs.js';
import { MedicError } from '../../src/domain/errors.js';
import type { LabShape } from '../../src/subject/onboarding.js';
import { compiledFile } from '../../src/util/package-root.js';
import {
  type InstanceHandle,
  type InstanceOptions,
  prepareStage,
  type Stage,
  withInstanceHandle,
} from './instance-handle.js';
import { withoutSecrets } from './process/clean-env.js';
import type { Supervisor } from './process/supervisor.js';
import { assertHomeNotShared } from './shared-home.js';
import { NAMESPACE, startTemporal } from './start-temporal.js';
import { buildWorkerSettings, startWorker, TASK_QUEUE, workerChild } from './start-worker.js';
import { claimWebSettings } from './web-settings.js';

export interface BringUpOptions extends InstanceOptions {
  readonly stage: Stage;
  /** Type of lab to create. Defaults to the first entry in `LAB_TYPES`. */
  readonly type?: LabSubjectType;
  /** Directory of a running lab, which keeps running after this Medic instance stops. If omitted, a lab is created. */
  readonly labDir?: string;
  /** Non-default sizes for a new lab. */
  readonly shape?: LabShape;
  /**
   * Called when Medic starts although its lab is unhealthy. It is not called for a demo, which fails to start in that
   * case.
   */
  readonly onUnhealthyLab?: (problems: readonly string[]) => void;
}

/** A complete Medic instance on this machine. Temporal, the lab and the worker run as children of this process. */
export interface RunningMedic {
  readonly home: string;
  readonly client: Client;
  readonly lab: Lab;
  readonly labDir: string;
  readonly uiUrl: string;
  /** URL of Medic's web page. Omitted if the page is not served. */
  readonly webUrl?: string;
  readonly address: string;
  readonly metricsUrl: string;
  readonly processes: () => Record<string, number>;
  /** Stops everything, beginning with the worker. */
  readonly stop: () => Promise<void>;
}

/**
 * Lab start-up timeout for each timing profile. Elections and heartbeats take five times as long in the `real` profile,
 * which is also the profile used on busy machines.
 */
const LAB_START_TIMEOUT_MS = { fast: 45_000, real: 225_000 };

/**
 * How long to wait at start-up for a lab that has a node down. Such a lab cannot become healthy by itself, so the wait
 * only needs to be long enough for the other nodes to start.
 */
const BROKEN_LAB_WAIT_MS = { fast: 15_000, real: 45_000 };

/**
 * Starts all processes and returns once they are ready. On any failure, it stops those already started.
 *
 * @throws MedicError for a problem with the instance, the ports, the Temporal CLI, or a child that did not start.
 */
export const bringUp = (options: BringUpOptions): Promise<RunningMedic> =>
  withInstanceHandle(options, (instanceHandle) => startAll(options, instanceHandle));

async function startAll(
  options: BringUpOptions,
  { instance, supervisor, port, close }: InstanceHandle,
): Promise<RunningMedic> {
  assertHomeNotShared(instance.home);
  const ports = {
    temporal: await port('--temporal-port', 7233, options.ports.temporal),
    ui: await port('--ui-port', 8233, options.ports.ui),
    metrics: await port('--metrics-port', 9464, options.ports.metrics),
  };
  const uiUrl = `http://127.0.0.1:${ports.ui}`;
  const web = await claimWebSettings(options.web, { home: instance.home, port }, uiUrl);
  // Prepare the folder only after the lock and ports are claimed, so that a failure to claim them leaves the previous
  // demo's data intact.
  const stage = prepareStage(instance.home, options.stage);
  const address = `127.0.0.1:${ports.temporal}`;
  const labDir = options.labDir ?? join(stage, 'lab');
  const kind = await (options.type ?? LAB_TYPES[0]).lab();
  const worker = workerChild({ stage, subjectCount: 1, env: options.workerEnv });
  supervisor.preload(worker);
  const [connected, lab] = await Promise.all([
    startTemporal(supervisor, {
      stage,
      isDisposable: options.stage === 'demo',
      address,
      ports,
      webUrl: web?.url,
      report: options.report,
    }),
    options.labDir ? kind.connect(labDir) : startLab(supervisor, { kind, stage, labDir, options }),
  ]);
  await startWorker(supervisor, {
    stage,
    settings: buildWorkerSettings(options, {
      home: instance.home,
      stage,
      temporal: { address, namespace: NAMESPACE },
      labDir,
      subjects: [],
      metricsPort: ports.metrics,
      web,
    }),
    worker,
  });
  instance.publish({
    address,
    namespace: NAMESPACE,
    taskQueuePrefix: TASK_QUEUE,
    uiUrl,
    webUrl: web?.url,
    labDir,
    ports,
    processes: supervisor.processes(),
  });
  return {
    home: instance.home,
    client: connected.client,
    lab,
    labDir,
    uiUrl,
    webUrl: web?.url,
    address,
    metricsUrl: `http://127.0.0.1:${ports.metrics}/metrics`,
    processes: supervisor.processes,
    stop: async () => {
      await connected.connection.close();
      await close();
    },
  };
}

async function startLab(
  supervisor: Supervisor,
  { kind, stage, labDir, options }: { kind: LabType; stage: string; labDir: string; options: BringUpOptions },
): Promise<Lab> {
  const { script, args } = kind.program({ dir: labDir, profile: options.profile, shape: options.shape });
  await supervisor.start(
    {
      name: 'lab',
      command: process.execPath,
      args: [compiledFile(script), ...args],
      env: withoutSecrets(process.env),
      logFile: join(stage, 'logs', 'labd.log'),
    },
    { isUp: () => isLabResponding(kind, labDir), withinMs: LAB_START_TIMEOUT_MS[options.profile] },
  );
  const lab = kind.connect(labDir);
  if (options.stage === 'demo') await requireHealthy(lab, options);
  else await waitForNodes(lab, options);
  return lab;
}

async function requireHealthy(lab: Lab, { profile }: BringUpOptions): Promise<void> {
  const health = await lab.waitHealthy({ deadlineMs: LAB_START_TIMEOUT_MS[profile], leaders: 'spread' });
  if (health.healthy) return;
  throw new MedicError(
    'MEDIC_LAB_UNHEALTHY',
    `the lab is still not healthy after ${health.tookMs} ms: ${health.missing.join('; ')}`,
  );
}

/**
 * Waits for the lab's nodes to start, so that no ticket is opened for a node that is merely still starting. An
 * unhealthy lab is not an error, because a lab reused from an earlier run may have a real fault for the worker to
 * repair.
 */
async function waitForNodes(lab: Lab, { profile, onUnhealthyLab }: BringUpOptions): Promise<void> {
  const hasNodeDown = (await lab.ps()).some(({ state, starts }) => starts > 0 && state !== 'running');
  const deadlineMs = (hasNodeDown ? BROKEN_LAB_WAIT_MS : LAB_START_TIMEOUT_MS)[profile];
  const health = await lab.waitHealthy({ deadlineMs, leaders: 'anywhere' });
  if (!health.healthy) onUnhealthyLab?.(health.missing);
}

async function isLabResponding(kind: LabType, labDir: string): Promise<boolean> {
  try {
    await kind.connect(labDir).ps();
    return true;
  } catch {
    return false;
  }
}
