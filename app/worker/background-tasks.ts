import { repeat } from '../../src/util/pause.js';
import { readDispatchersWithHolds } from '../client/dispatcher-states.js';
import type { Components } from './components.js';
import { keepHostSnapshots, listHostSnapshotFolders } from './host-snapshots.js';
import { createMonitorReconciler } from './monitors.js';
import { enforceRetention } from './retention.js';
import type { WorkerRuntime } from './runtime.js';
import { createSilenceSync, SILENCE_POLL_MS } from './silences.js';

const RECONCILE_INTERVAL_MS = 60_000;

/** Starts the worker's periodic jobs. Resolves once `stopped` is aborted and all of them have ended. */
export function startBackgroundTasks(
  { settings, tickets, log, warn, now }: WorkerRuntime,
  { subjects, activityDeps, monitoring }: Components,
  stopped: AbortSignal,
): Promise<unknown> {
  const { settingsTracker, health, getConfig } = activityDeps;
  const { monitors, selfMonitor, loadBalancer, store } = monitoring;
  const reconcile = createMonitorReconciler(monitors);
  const tryReconcile = () => reconcile().catch((error) => warn(`failed to look for removed services: ${error}`));
  const reconciling = monitors.isOnlyWorker ? tryReconcile() : repeat(RECONCILE_INTERVAL_MS, stopped, tryReconcile);
  const loops = [selfMonitor, settingsTracker, loadBalancer, health, store].map((each) => each?.run(stopped));
  const getRetention = async () => (await getConfig()).retention;
  const folders = [...subjects, ...listHostSnapshotFolders(settings)];
  const retention = enforceRetention({ ...settings, subjects: folders, tickets, getRetention, now }, log, stopped);
  const readHolds = () => readDispatchersWithHolds(activityDeps.client);
  // Shutdown does not wait for an Alertmanager that is slow to answer.
  void repeat(SILENCE_POLL_MS, stopped, createSilenceSync({ ...activityDeps, readHolds, warn }));
  return Promise.all([keepHostSnapshots(activityDeps, stopped), reconciling, ...loops, retention]);
}
