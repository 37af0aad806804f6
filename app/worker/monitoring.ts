import type { SubjectContexts } from '../../activities/subject-context.js';
import type { SelfProblem } from '../../src/domain/monitor/self-monitor.js';
import type { Coverage } from '../../src/domain/monitor/unknown-checks.js';
import { getSharedStoreLocation } from '../../src/evidence/home.js';
import { countFailedWorkflowTasks } from '../../src/telemetry/sdk-metrics.js';
import { getTaskQueues } from '../../workflows/contract.js';
import type { Outbox } from '../client/outbox.js';
import { countPollers, listPollers } from '../client/pollers.js';
import { findStuckWorkflows } from '../client/stuck-workflows.js';
import { checkStoreWritable } from '../instance/shared-home.js';
import { createFleetView } from './fleet-view.js';
import { openJsonStore } from './json-store.js';
import { createWatchLoadBalancer } from './load-balancer.js';
import { checkRemovedServices } from './monitors.js';
import type { WorkerRuntime } from './runtime.js';
import {
  checkDisk,
  checkFleetPolling,
  checkOverload,
  checkOwnPolling,
  checkSnapshots,
  checkStuckWorkflows,
} from './self-checks.js';
import { createSelfMonitor } from './self-monitor.js';
import { BACKSTOP_HEARTBEAT_TIMEOUT_MS, getHeartbeatTimeoutMs } from './slots.js';
import { checkStalledTickets } from './stalled-tickets.js';
import { createStoreWatch } from './store-watch.js';

interface MonitoringOptions {
  readonly subjectContexts: SubjectContexts;
  readonly outbox: Outbox;
  readonly heartbeatIntervalMs: number | undefined;
}

/** Sets up this worker's share of the services' monitors, and the checks with which Medic monitors itself. */
export function createMonitoring(
  runtime: WorkerRuntime,
  { subjectContexts, outbox, heartbeatIntervalMs }: MonitoringOptions,
) {
  const { settings, client, metrics, pacer, delays, budget, log, now } = runtime;
  const { main, watch } = getTaskQueues(settings.taskQueue);
  const subjects = [...subjectContexts.keys()];
  const sharedStoreLocation = getSharedStoreLocation(settings.home);
  /** Checks that the directory or bucket that workers share is writable. `undefined` if none is configured. */
  const store =
    sharedStoreLocation === null
      ? undefined
      : createStoreWatch({ place: sharedStoreLocation, write: () => checkStoreWritable(sharedStoreLocation), now });
  const loadBalancer = createWatchLoadBalancer({
    subjects: subjectContexts.size,
    countWorkers: async () => (store ? countPollers(client, watch, 'activities') : 1),
    onChange: metrics.setWatched,
    now,
  });
  const fleet = createFleetView({
    client,
    subjects: subjects.toSorted(),
    isWatchedHere: loadBalancer.has,
    onUnwatched: metrics.setUnwatched,
    now,
  });
  const timeoutMs = getHeartbeatTimeoutMs(subjects.length, heartbeatIntervalMs);
  // Send one heartbeat for all of this worker's monitors. If there is only one monitor, its own heartbeat is enough.
  const sharesHeartbeat = subjects.length > 1;
  const heartbeatMs = sharesHeartbeat ? Math.max(timeoutMs, BACKSTOP_HEARTBEAT_TIMEOUT_MS) : timeoutMs;
  const monitors = {
    client,
    taskQueue: settings.taskQueue,
    subjects,
    heartbeatMs,
    // Workers with other services may use a given Temporal server, even without a shared store.
    isOnlyWorker: !store && !process.env.TEMPORAL_ADDRESS,
    onStopped: (subject: string) =>
      log.warn({ subject }, 'stopped monitoring a service that is no longer in medic.yaml'),
    now,
  };
  const coverage = new Map<string, Coverage>();
  const sampledMs = new Map(subjects.map((subject) => [subject, now()]));
  // Without a service there is no monitor to choose a worker by. A process's client and workers have one identity.
  const isFirstWorker = async () =>
    (await listPollers(client, main, 'activities').catch(() => []))[0] === client.options.identity;
  const isFleetMonitor = subjects.length > 0 ? fleet.isFleetMonitor : isFirstWorker;
  let pollProblem: SelfProblem | null = null;
  const alertPolling = {
    isOwnTurn: async () => !store || isFleetMonitor(),
    setProblem(problem: SelfProblem | null) {
      pollProblem = problem;
    },
  };
  const selfMonitor = createSelfMonitor({
    checks: [
      checkDisk(settings.home),
      ...(store ? [{ about: 'store', scope: 'shared', find: store.getProblem } as const] : []),
      checkOverload(pacer, delays),
      store ? checkFleetPolling(fleet, subjects.length) : checkOwnPolling(sampledMs, now),
      checkStuckWorkflows(
        () => countFailedWorkflowTasks(metrics.registry),
        (known) => findStuckWorkflows({ client, taskQueue: main, known }),
      ),
      checkStalledTickets({ client, taskQueue: main, countTasks: delays.countTasks, now }),
      checkSnapshots(subjectContexts, loadBalancer.has),
      { about: 'alerts', scope: 'fleet', find: () => pollProblem },
      checkRemovedServices(monitors),
    ],
    isFleetMonitor: store && isFleetMonitor,
    budget: budget.view,
    outbox,
    memory: openJsonStore(settings.stateDir, 'told-troubles.json'),
    log,
    now,
  });
  return {
    store,
    loadBalancer,
    timeoutMs,
    sharesHeartbeat,
    heartbeatMs,
    monitors,
    coverage,
    sampledMs,
    selfMonitor,
    alertPolling,
  };
}
