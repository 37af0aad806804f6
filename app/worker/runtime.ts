import { hostname } from 'node:os';
import { MetricsBuffer, Runtime } from '@temporalio/worker';
import { createArchive } from '../../src/evidence/archive.js';
import { createFileStore } from '../../src/evidence/file-store.js';
import { createPacer } from '../../src/host/pacer.js';
import { isTooSlowFor, startSlowdownWatch } from '../../src/host/slowdown.js';
import { registerBudgetMetrics } from '../../src/telemetry/budget-metrics.js';
import { createLog, getLogLevel } from '../../src/telemetry/logging.js';
import { createMetrics } from '../../src/telemetry/metrics.js';
import { pumpSdkMetrics, SDK_METRICS_BUFFER } from '../../src/telemetry/sdk-metrics.js';
import { buildTemporalRuntimeOptions, flushLessOften } from '../../src/telemetry/temporal.js';
import { readMcpSecrets } from '../../src/tools/mcp-secrets.js';
import { hashText } from '../../src/util/hash-text.js';
import { getTaskQueues } from '../../workflows/contract.js';
import { createInstanceBudget } from '../budget/instance-budget.js';
import { connectClient } from '../client/connection.js';
import { createTicketRepository } from '../client/ticket-repository.js';
import { listOwnSecrets } from '../config/claude.js';
import { assertHistoriesReplay } from './open-histories.js';
import type { WorkerSettings } from './settings.js';
import { saveAndThrowStartError } from './start-error.js';
import { createTaskDelays } from './task-delays.js';
import { createTicketCounter } from './ticket-metrics.js';
import { workflowBundlePath } from './workflow-bundle.js';

export type WorkerRuntime = Awaited<ReturnType<typeof openWorkerRuntime>>;

/**
 * Opens what every part of a worker uses: the log, Temporal's client, storage, metrics and the budget. Throws if an open
 * workflow does not replay. Call it once, because it installs Temporal's runtime for the whole process.
 */
export async function openWorkerRuntime(settings: WorkerSettings) {
  const now = Date.now;
  const secrets = [
    ...(await listOwnSecrets(settings.claude, process.env)),
    ...(await readMcpSecrets(settings, process.env)),
  ];
  const log = createLog({ name: 'worker', level: getLogLevel(process.env), stream: process.stderr, known: secrets });
  const warn = (why: string) => log.warn(why);
  // The SDK allocates the whole buffer at once, at about 100 bytes for each update.
  const maxBufferSize = Math.min(SDK_METRICS_BUFFER.maxBufferSize, 10_000 + 200 * settings.subjects.length);
  const buffer = new MetricsBuffer({ ...SDK_METRICS_BUFFER, maxBufferSize });
  const { logger } = Runtime.install({
    ...buildTemporalRuntimeOptions({ log, buffer }),
    shutdownSignals: ['SIGTERM', 'SIGINT', 'SIGHUP'],
  });
  flushLessOften(logger);
  const { client, connection } = await connectClient(settings);
  const { main } = getTaskQueues(settings.taskQueue);
  const bundlePath = workflowBundlePath();
  const failStartup = (error: unknown) => saveAndThrowStartError(settings.stateDir, error);
  const archive = createArchive({ home: settings.home });
  const tickets = createTicketRepository({ client, archive });
  const slowdown = startSlowdownWatch();
  const isTooBusy = () => isTooSlowFor(settings.profile, slowdown.worst());
  const delays = createTaskDelays(main, now);
  const areTicketsLate = () => delays.getDelayMs() > 0;
  const pacer = createPacer({ areTicketsLate });
  const metrics = createMetrics({
    clock: { now },
    ticketCounts: createTicketCounter(client, now),
    isTooBusy,
    getPollingDelayMs: () => pacer.getDelayMs('sample'),
  });
  const budget = createInstanceBudget({ ...settings, client, now });
  registerBudgetMetrics({ registry: metrics.registry, read: budget.view });
  const stopPump = pumpSdkMetrics({ source: buffer, registry: metrics.registry, onUpdate: delays.record });
  await assertHistoriesReplay({ client, taskQueue: main, bundlePath, stateDir: settings.stateDir }).catch(failStartup);
  const evidence = createFileStore({ home: settings.home });
  return {
    settings,
    /** The name outlasts a restart, so that the worker gets its own services back. */
    worker: { identity: client.options.identity, name: hashText(`${hostname()} ${settings.home}`) },
    now,
    secrets,
    log,
    warn,
    client,
    connection,
    bundlePath,
    failStartup,
    archive,
    tickets,
    slowdown,
    isTooBusy,
    delays,
    areTicketsLate,
    pacer,
    metrics,
    budget,
    stopPump,
    evidence,
  };
}
