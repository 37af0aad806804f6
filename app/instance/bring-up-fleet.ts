import type { Client } from '@temporalio/client';
import type { WebSettings } from '../../src/config/web.js';
import { type ConnectedClient, connectClient } from '../client/connection.js';
import type { TemporalEndpoint } from '../client/temporal-env.js';
import type { FleetSubject } from '../config/subject.js';
import {
  type InstanceHandle,
  type InstanceOptions,
  prepareStage,
  type Stage,
  withInstanceHandle,
} from './instance-handle.js';
import { ensureSearchAttributes } from './search-attributes.js';
import { assertHomeNotShared } from './shared-home.js';
import { NAMESPACE, type Ports, startTemporal } from './start-temporal.js';
import { buildWorkerSettings, startWorker, TASK_QUEUE, workerChild } from './start-worker.js';
import { claimWebSettings } from './web-settings.js';

export interface FleetOptions extends InstanceOptions {
  readonly subjects: readonly FleetSubject[];
  /** The Temporal cluster to use. If `null`, Medic starts its own dev server with its data in the home directory. */
  readonly temporal: TemporalEndpoint | null;
  /**
   * Selects where the Temporal database and logs are stored: the home directory (`kept`), or a folder that is emptied
   * first (`demo`).
   *
   * @default 'kept'
   */
  readonly stage?: Stage;
  /** Directory of the lab that these services belong to, for fault injection. Omitted if they are not a lab. */
  readonly labDir?: string;
}

/**
 * A Medic instance for clusters that it did not create. It runs a worker, and also Temporal unless a server was
 * provided.
 */
export interface RunningFleet {
  readonly home: string;
  readonly client: Client;
  readonly address: string;
  /** URL of the Temporal UI. `null` for an external Temporal cluster, whose UI address Medic does not know. */
  readonly uiUrl: string | null;
  /** URL of Medic's web page. Omitted if the page is not served. */
  readonly webUrl?: string;
  readonly metricsUrl: string;
  readonly processes: () => Record<string, number>;
  /** Stops all processes that this instance started, beginning with the worker. */
  readonly stop: () => Promise<void>;
}

/**
 * Starts all processes and returns once they are ready. On any failure, it stops those already started.
 *
 * @throws MedicError for a problem with the instance, the ports, Temporal, or a child that did not start.
 */
export const bringUpFleet = (options: FleetOptions): Promise<RunningFleet> =>
  withInstanceHandle(options, (instanceHandle) => startAll(options, instanceHandle));

async function startAll(options: FleetOptions, instanceHandle: InstanceHandle): Promise<RunningFleet> {
  const { instance, supervisor, port, close } = instanceHandle;
  const stage = prepareStage(instance.home, options.stage ?? 'kept');
  const metrics = await port('--metrics-port', 9464, options.ports.metrics);
  const worker = workerChild({ stage, subjectCount: options.subjects.length, env: options.workerEnv });
  supervisor.preload(worker);
  const { temporal, uiUrl, web, connected } = await startOrJoinTemporal(options, {
    instanceHandle,
    stage,
    metrics,
  });
  await startWorker(supervisor, {
    stage,
    settings: buildWorkerSettings(options, {
      home: instance.home,
      stage,
      temporal,
      labDir: null,
      subjects: [...options.subjects],
      metricsPort: metrics,
      web,
    }),
    worker,
  });
  instance.publish({
    ...temporal,
    taskQueuePrefix: TASK_QUEUE,
    ...(uiUrl === null ? {} : { uiUrl }),
    ...(options.labDir === undefined ? {} : { labDir: options.labDir }),
    webUrl: web?.url,
    ports: { metrics },
    processes: supervisor.processes(),
  });
  return {
    home: instance.home,
    client: connected.client,
    address: temporal.address,
    uiUrl,
    webUrl: web?.url,
    metricsUrl: `http://127.0.0.1:${metrics}/metrics`,
    processes: supervisor.processes,
    stop: async () => {
      await connected.connection.close();
      await close();
    },
  };
}

interface TemporalConnection {
  readonly temporal: TemporalEndpoint;
  /** Address of the Temporal UI, or `null` for an external cluster. */
  readonly uiUrl: string | null;
  /**
   * Web page settings. They are chosen together with Temporal's settings, because the page and the Temporal UI each
   * need the other's address.
   */
  readonly web: WebSettings | undefined;
  readonly connected: ConnectedClient;
}

async function startOrJoinTemporal(
  options: FleetOptions,
  {
    instanceHandle: { instance, supervisor, port },
    stage,
    metrics,
  }: { instanceHandle: InstanceHandle; stage: string; metrics: number },
): Promise<TemporalConnection> {
  const claimWeb = (uiUrl: string | null) => claimWebSettings(options.web, { home: instance.home, port }, uiUrl);
  if (options.temporal) {
    const web = await claimWeb(null);
    return { temporal: options.temporal, uiUrl: null, web, connected: await joinTemporal(options.temporal) };
  }
  assertHomeNotShared(instance.home);
  const ports: Ports = {
    temporal: await port('--temporal-port', 7233, options.ports.temporal),
    ui: await port('--ui-port', 8233, options.ports.ui),
    metrics,
  };
  const address = `127.0.0.1:${ports.temporal}`;
  const uiUrl = `http://127.0.0.1:${ports.ui}`;
  const web = await claimWeb(uiUrl);
  const connected = await startTemporal(supervisor, {
    stage,
    isDisposable: options.stage === 'demo',
    address,
    ports,
    webUrl: web?.url,
    report: options.report,
  });
  return { temporal: { address, namespace: NAMESPACE }, uiUrl, web, connected };
}

/**
 * Connects to an external Temporal cluster and ensures that Medic's search attributes exist, because workers need them.
 * Leaves the namespace's retention period unchanged.
 */
async function joinTemporal(endpoint: TemporalEndpoint): Promise<ConnectedClient> {
  const connected = await connectClient(endpoint);
  try {
    await ensureSearchAttributes({ connection: connected.connection, namespace: endpoint.namespace });
    return connected;
  } catch (error) {
    await connected.connection.close();
    throw error;
  }
}
