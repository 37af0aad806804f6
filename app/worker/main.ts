import { parseArgs } from 'node:util';
import { MetricsBuffer, NativeConnection, Runtime, Worker } from '@temporalio/worker';
import { BEAT_THROTTLE_MS } from '../../activities/heartbeats.js';
import { getSubjectContext } from '../../activities/room.js';
import { knowledgeFolder } from '../../src/config/knowledge.js';
import { measuredDeploys } from '../../src/config/measured-deploys.js';
import type { Coverage } from '../../src/domain/monitor/unknown-checks.js';
import { createArchive } from '../../src/evidence/archive.js';
import { createFileStore } from '../../src/evidence/file-store.js';
import { getSharedStoreLocation } from '../../src/evidence/home.js';
import { ownSecrets } from '../../src/evidence/own-secrets.js';
import { describeSlowdown, isTooSlowFor, startSlowdownWatch } from '../../src/host/slowdown.js';
import { whoChanged } from '../../src/knowledge/who-changed.js';
import { registerBudgetMetrics } from '../../src/telemetry/budget-metrics.js';
import { createLog, logLevel } from '../../src/telemetry/logging.js';
import { createMetrics } from '../../src/telemetry/metrics.js';
import { failedWorkflowTasks, pumpSdkMetrics, SDK_METRICS_BUFFER } from '../../src/telemetry/sdk-metrics.js';
import { startTelemetryServer } from '../../src/telemetry/server.js';
import { temporalTelemetry } from '../../src/telemetry/temporal.js';
import { inTurns } from '../../src/util/in-turns.js';
import { getMonitorId, queues, WORKFLOWS } from '../../workflows/contract.js';
import { createInstanceBudget } from '../budget/instance-budget.js';
import { cleanPayloads } from '../client/clean-payloads.js';
import { connectClient } from '../client/connection.js';
import { createDispatcherClient } from '../client/desk-client.js';
import { readDispatchersWithHolds } from '../client/desk-states.js';
import { createOutbox } from '../client/outbox.js';
import { countPollers } from '../client/pollers.js';
import { stuckWorkflows } from '../client/stuck-workflows.js';
import { proxyFor, securityFor } from '../client/temporal-env.js';
import { createTicketRepository } from '../client/ticket-book.js';
import { readWatchers } from '../client/watchers.js';
import { keptMedic } from '../config/kept-medic.js';
import { dieWithParent } from '../instance/process/die-with-parent.js';
import { tryStore } from '../instance/shared-home.js';
import { workflowBundlePath } from '../replay/replay.js';
import { openAgentReasoners } from './agent-reasoners.js';
import { cleanFailures } from './clean-failures.js';
import { createFleetView } from './fleet-view.js';
import { openIntake } from './intake.js';
import { serveLists } from './lists.js';
import { refuseDiverged } from './open-histories.js';
import { createOversight } from './oversight.js';
import { mainActivities, type PartsDeps, watchActivities } from './parts.js';
import { openSubjectContexts } from './rooms.js';
import { readWorkerSettings } from './settings.js';
import { createSettingsDiary } from './settings-diary.js';
import { createShare } from './share.js';
import { cachedWorkflows, watchHeartbeatMs, watchSlots } from './slots.js';
import { leaveStartError } from './start-error.js';
import { createStoreWatch } from './store-watch.js';
import { createNarrativeSink } from './story-sink.js';
import { keptIn } from './subject-memory.js';
import { createEventCounter, ticketCounts } from './ticket-metrics.js';

/**
 * Entry point of a worker process. Runs the workflows and activities of the main queue. The `watch` activity has its
 * own queue, so that a busy worker never stalls monitoring. The process exits with its parent and shuts down gracefully
 * on SIGTERM.
 *
 * Usage: worker/main.js --settings FILE
 */
dieWithParent();
const { values } = parseArgs({ options: { settings: { type: 'string' } } });
const settings = readWorkerSettings(values.settings ?? '');
const now = Date.now;
const secrets = ownSecrets(process.env);
const log = createLog({ name: 'worker', level: logLevel(process.env), stream: process.stderr, known: secrets });
const buffer = new MetricsBuffer(SDK_METRICS_BUFFER);
// Long enough for the longest action plus reporting it. When Medic is stopped, the parent process does not wait this
// long.
const GRACE_MS = 35_000;
/** Number of monitors started concurrently. Starting hundreds one at a time is slow on a busy server. */
const MAX_CONCURRENT_MONITOR_STARTS = 16;

Runtime.install({ ...temporalTelemetry({ log, buffer }), shutdownSignals: ['SIGTERM', 'SIGINT', 'SIGHUP'] });
const { client, connection } = await connectClient(settings);
const { main, watch } = queues(settings.taskQueue);
const bundlePath = workflowBundlePath();
const refuse = (error: unknown) => leaveStartError(settings.stateDir, error);
await refuseDiverged({ client, taskQueue: main, bundlePath, stateDir: settings.stateDir }).catch(refuse);
const archive = createArchive({ home: settings.home });
const slowdown = startSlowdownWatch();
const isTooBusy = () => isTooSlowFor(settings.profile, slowdown.worst());
const metrics = createMetrics({ clock: { now }, ticketCounts: ticketCounts(client, now), isTooBusy });
const budget = createInstanceBudget({ ...settings, client, now });
registerBudgetMetrics({ registry: metrics.registry, read: budget.view });
const stopPump = pumpSdkMetrics({ source: buffer, registry: metrics.registry });
const evidence = createFileStore({ home: settings.home });
const thinking = { evidence, budget: budget.port, secrets, now, files: settings };
const { rooms, close: closeRooms } = await openSubjectContexts(settings, {
  ...thinking,
  archive,
  env: process.env,
  warn: (why) => log.warn(why),
}).catch(refuse);
metrics.watches(rooms.keys());
const medic = keptMedic({ file: settings.configFile, warn: (why) => log.error(why) });
const outbox = createOutbox({ client, taskQueue: main, targets: async () => (await medic()).notify });
const place = getSharedStoreLocation(settings.home);
/** `undefined` if this is the only worker. */
const store = place === null ? undefined : createStoreWatch({ place, write: () => tryStore(place), now });
const share = createShare({
  subjects: rooms.size,
  workers: async () => (store ? countPollers(client, watch, 'activities') : 1),
  onChange: metrics.watching,
  now,
});
const fleet = createFleetView({
  client,
  subjects: [...rooms.keys()].sort(),
  isWatchedHere: share.has,
  onUnwatched: metrics.unwatched,
  now,
});
const oversight = createOversight({
  subjects: rooms.keys(),
  failures: () => failedWorkflowTasks(metrics.registry),
  stuck: () => stuckWorkflows({ client, taskQueue: main }),
  ...(store && { fleet, store }),
  budget: budget.view,
  outbox,
  memory: keptIn(settings.stateDir, 'told-troubles.json'),
  log,
  now,
});
const knowledgeAt = async () => knowledgeFolder(await medic(), { ...settings, otherwise: settings.knowledgeDir });
const diary = createSettingsDiary({
  rooms,
  now,
  memory: (subject) => keptIn(settings.stateDir, `settings/${subject}.json`),
  whoChanged: async (setting) => whoChanged(await knowledgeAt(), setting),
});
const parts: PartsDeps = {
  settings,
  client,
  outbox,
  oversight,
  share,
  medic,
  knowledgeFolder: knowledgeAt,
  diary,
  rooms,
  agents: await openAgentReasoners(settings, thinking),
  desk: createDispatcherClient({
    client,
    taskQueue: settings.taskQueue,
    recurrenceMs: (subject) => getSubjectContext(rooms, subject).watch.recurrenceMs,
    firstNumber: archive.nextNumber,
    now,
  }),
  evidence,
  archive,
  metrics,
  secrets,
  log,
  now,
};

const native = await NativeConnection.connect({
  address: settings.address,
  ...securityFor(settings.address, process.env),
  ...proxyFor(settings.address, process.env),
});
const common = {
  connection: native,
  namespace: settings.namespace,
  maxHeartbeatThrottleInterval: BEAT_THROTTLE_MS,
  dataConverter: cleanPayloads({ known: secrets }),
  interceptors: { activity: [cleanFailures({ known: secrets })] },
};
const mainWorker = await Worker.create({
  ...common,
  taskQueue: main,
  workflowBundle: { codePath: bundlePath },
  activities: mainActivities(parts),
  sinks: createNarrativeSink(createEventCounter(metrics), 'live'),
  maxCachedWorkflows: cachedWorkflows(rooms.size),
  // Otherwise a killed worker would delay each of its workflows by 10 seconds.
  stickyQueueScheduleToStartTimeout: '1s',
  shutdownGraceTime: GRACE_MS,
  shutdownForceTime: GRACE_MS + 10_000,
});
const heartbeatMs = watchHeartbeatMs(rooms.size);
const coverage = new Map<string, Coverage>();
const watchWorker = await Worker.create({
  ...common,
  ...watchSlots(rooms.size),
  maxHeartbeatThrottleInterval: 0.6 * heartbeatMs,
  taskQueue: watch,
  activities: watchActivities(parts, coverage),
});
const lists = await serveLists(settings.home, {
  running: createTicketRepository({ client, archive }).listRunning,
  desks: () => readDispatchersWithHolds(client),
  watchers: async () => (store ? readWatchers(client, settings.taskQueue) : null),
});
const intake = await openIntake({
  ...settings,
  client,
  waits: async () => ({ ...settings.waits, ...(await medic()).waits }),
  deploys: async () => measuredDeploys(await medic()),
  rooms,
  desk: parts.desk,
  evidence: { store: evidence, known: secrets },
  log,
  now,
}).catch(refuse);
// The parent reports "up" as soon as /healthz responds, so everything that can fail startup must come first.
const server = await startTelemetryServer({
  registry: metrics.registry,
  port: settings.metricsPort,
  host: process.env.MEDIC_METRICS_HOST || undefined,
  health: () => ({
    status: 'ok',
    ...(isTooBusy() && { busy: describeSlowdown(slowdown.worst()) }),
    watched: Object.fromEntries([...rooms.keys()].map((subject) => [subject, metrics.lastObserved(subject)])),
    coverage: Object.fromEntries([...coverage].filter(([subject]) => share.has(subject))),
  }),
}).catch(refuse);
const running = Promise.all([mainWorker.run(), watchWorker.run()]);
const turns = inTurns(MAX_CONCURRENT_MONITOR_STARTS);
const startMonitor = (subject: string) =>
  client.workflow.start(WORKFLOWS.patrol, {
    workflowId: getMonitorId(subject),
    taskQueue: main,
    args: [{ subject, watchQueue: watch, heartbeatMs }],
    workflowIdConflictPolicy: 'USE_EXISTING',
    staticSummary: `patrol of ${subject}`,
  });
await Promise.all([...rooms.keys()].map((subject) => turns(() => startMonitor(subject))));
log.info({ address: settings.address, queue: main }, 'worker is up');
const stopped = new AbortController();
const overseen = Promise.all(
  [oversight, diary, share, ...(store ? [store] : [])].map((each) => each.run(stopped.signal)),
);
await running;
stopped.abort();
await overseen;
await intake?.close();
await lists.close();
await server.close();
stopPump();
await closeRooms();
slowdown.close();
await native.close();
await connection.close();
