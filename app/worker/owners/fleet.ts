import { memoizeByObject } from '../../../src/domain/memoize.js';
import { getSharedStoreLocation } from '../../../src/evidence/home.js';
import { getWorkerHeartbeatId } from '../../../workflows/contract.js';
import type { WorkerRuntime } from '../runtime.js';
import { BACKSTOP_HEARTBEAT_TIMEOUT_MS, getHeartbeatTimeoutMs } from '../slots.js';
import { WebhookRelay } from '../webhook-relay.js';
import { buildRoster, getDutyName, type Member } from './assignment.js';
import { Owners } from './owners.js';

export type Fleet = Awaited<ReturnType<typeof openFleet>>;

/** Finds this worker's place among the others. It has not announced itself until `owners.run` is called. */
export async function openFleet(runtime: WorkerRuntime, subjects: readonly string[], heartbeatIntervalMs?: number) {
  const { settings, client, evidence, worker, warn, now } = runtime;
  const { taskQueue } = settings;
  const store = getSharedStoreLocation(settings.home);
  // Workers with other services may use a given Temporal server, even without a shared store.
  const isOnlyWorker = store === null && !process.env.TEMPORAL_ADDRESS;
  const duty = getDutyName(settings, store === null ? worker.name : '');
  const describe = memoizeByObject(
    (_hosts: object): Member => ({
      name: worker.name,
      heartbeat: getWorkerHeartbeatId(worker.identity),
      roster: buildRoster(settings, [...subjects, duty]),
    }),
  );
  const timeoutMs = getHeartbeatTimeoutMs(subjects.length, heartbeatIntervalMs);
  const getMember = () => describe(settings.hosts);
  const owners = new Owners({
    client,
    taskQueue,
    worker: worker.identity,
    getMember,
    isOnlyWorker,
    timeoutMs,
    warn,
    now,
  });
  await owners.refresh();
  return {
    owners,
    isShared: store !== null,
    isOnlyWorker,
    /** Checks whether this worker does the jobs that need doing only once, such as polling Alertmanager. */
    isOnDuty: () => owners.isOwn(duty),
    heartbeatMs: Math.max(timeoutMs, BACKSTOP_HEARTBEAT_TIMEOUT_MS),
    relay: new WebhookRelay({ client, taskQueue, owners, duty, evidence }),
  };
}
