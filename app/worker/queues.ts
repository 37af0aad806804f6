import { NativeConnection, Worker } from '@temporalio/worker';
import { HEARTBEAT_THROTTLE_MS } from '../../activities/heartbeats.js';
import { compiledFile } from '../../src/util/package-root.js';
import { getTaskQueues } from '../../workflows/contract.js';
import { createPayloadCodec } from '../client/payload-codec.js';
import { openKeyring } from '../client/payload-keys.js';
import { getTemporalProxy, getTemporalSecurity } from '../client/temporal-env.js';
import { createMainActivities } from './activities.js';
import type { Components } from './components.js';
import { guardWorker, readHistoriesFrom } from './guarded-worker.js';
import { createNarrativeSink } from './narrative-sink.js';
import { redirectToOwners } from './owners/redirect.js';
import { createFailureRedactor } from './redact-failures.js';
import type { WorkerRuntime } from './runtime.js';
import {
  getStickyTimeoutMs,
  getWorkflowCacheSize,
  getWorkflowTaskSlots,
  HEARTBEAT_SHARE,
  watchSlots,
} from './slots.js';
import { logTicketEvent } from './ticket-log.js';
import { createEventCounter } from './ticket-metrics.js';
import { startTracing } from './tracing.js';
import { readWorkflowBundle } from './workflow-bundle.js';

// Time that running activities get to finish at shutdown. It is long enough to run the longest action and report its
// result. When the whole of Medic is stopped, the parent process does not wait this long.
const SHUTDOWN_GRACE_MS = 35_000;
const SHUTDOWN = { shutdownGraceTime: SHUTDOWN_GRACE_MS, shutdownForceTime: SHUTDOWN_GRACE_MS + 10_000 };

export type QueueConnection = Awaited<ReturnType<typeof connectQueues>>;

/** Opens the connection, payload codec and tracer that the Temporal workers of all task queues share. */
export async function connectQueues({ settings, client, secrets, log }: WorkerRuntime) {
  const native = await NativeConnection.connect({
    address: settings.address,
    ...getTemporalSecurity(settings.address, process.env),
    ...getTemporalProxy(settings.address, process.env),
  });
  const codec = createPayloadCodec({ known: secrets }, openKeyring(process.env));
  const hasKeys = Boolean(process.env.MEDIC_PAYLOAD_KEYS_FILE);
  const tracer = await startTracing({ env: process.env, client, secrets, log });
  const common = {
    connection: native,
    namespace: settings.namespace,
    maxHeartbeatThrottleInterval: HEARTBEAT_THROTTLE_MS,
    dataConverter: {
      payloadCodecs: [codec],
      ...(hasKeys && { failureConverterPath: compiledFile('app/worker/failure-converter.ts') }),
    },
    interceptors: { activity: [...(tracer ? [tracer.interceptor] : []), createFailureRedactor({ known: secrets })] },
  };
  return { native, tracer, common, encryptingCodec: hasKeys ? codec : undefined };
}

/** Creates the activities of the main queue and of this worker's own, and `watch`, which has a third queue. */
export function createActivities({ activityDeps, watchActivities, fleet, tenures }: Components) {
  const { owners, relay, isShared } = fleet;
  const all = { ...createMainActivities(activityDeps), ...relay.activities };
  return {
    main: isShared ? redirectToOwners(all, { owners, tenures, subjectContexts: activityDeps.subjectContexts }) : all,
    watch: watchActivities,
  };
}

/**
 * Creates the Temporal workers: `main` for the workflows and for the activities that any worker can run, `watch` for the
 * monitors of this worker's services, and `own`, if there may be several workers, for those services' tickets.
 */
export async function createWorkers(runtime: WorkerRuntime, components: Components, queues: QueueConnection) {
  const { subjects, fleet } = components;
  const { common } = queues;
  const activities = createActivities(components);
  const own = fleet.owners.getQueues();
  return {
    main: await createMainWorker(runtime, components, queues, activities.main),
    watch: await Worker.create({
      ...common,
      ...watchSlots(subjects.length),
      maxHeartbeatThrottleInterval: HEARTBEAT_SHARE * fleet.heartbeatMs,
      taskQueue: own.watch,
      activities: activities.watch,
    }),
    own: fleet.isShared
      ? await Worker.create({ ...common, ...SHUTDOWN, taskQueue: own.main, activities: activities.main })
      : undefined,
  };
}

function createMainWorker(
  { settings, client, metrics, bundlePath }: WorkerRuntime,
  { subjects, activityDeps }: Components,
  { common, tracer }: QueueConnection,
  activities: object,
) {
  const countEvent = createEventCounter(metrics);
  return guardWorker(readHistoriesFrom(client)).create({
    ...common,
    taskQueue: getTaskQueues(settings.taskQueue).main,
    workflowBundle: readWorkflowBundle(bundlePath),
    activities,
    sinks: createNarrativeSink((ticket, event, began, run) => {
      countEvent(ticket, event, began);
      tracer?.onTicketEvent(ticket, event, began, run);
      activityDeps.slack?.onTicketEvent(ticket, event);
      logTicketEvent(settings.stateDir, ticket, event);
    }, 'live'),
    maxConcurrentWorkflowTaskExecutions: getWorkflowTaskSlots(subjects.length),
    maxCachedWorkflows: getWorkflowCacheSize(subjects.length),
    stickyQueueScheduleToStartTimeout: getStickyTimeoutMs(subjects.length),
    ...SHUTDOWN,
  });
}
