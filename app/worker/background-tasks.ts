import { INDEX_FOLDER } from '../../src/drift/host-index/store.js';
import { openHomeStore } from '../../src/evidence/home.js';
import { keepTrying, repeat } from '../../src/util/pause.js';
import { readDispatchersWithHolds } from '../client/dispatcher-states.js';
import { locateNodes } from '../health/node-places.js';
import { createHealthExchange } from '../health/shared-health.js';
import type { Components } from './components.js';
import { keepHostSnapshots, listHostSnapshotFolders } from './host-snapshots.js';
import { createMonitorReconciler } from './monitors.js';
import { enforceRetention } from './retention.js';
import type { WorkerRuntime } from './runtime.js';
import { createSilenceSync, SILENCE_POLL_MS } from './silences.js';

const RECONCILE_INTERVAL_MS = 60_000;
const EXCHANGE_INTERVAL_MS = 10_000;
const SETTINGS_INTERVAL_MS = 3_000;

/** Starts the worker's periodic jobs. Resolves once `stopped` is aborted and all of them have ended. */
export function startBackgroundTasks(runtime: WorkerRuntime, components: Components, stopped: AbortSignal) {
  const { settings, tickets, log, warn, now } = runtime;
  const { subjects, activityDeps, monitoring, fleet, inventory } = components;
  const { settingsTracker, health, getConfig } = activityDeps;
  const { monitors, selfMonitor, store } = monitoring;
  const { owners, isOnDuty, isShared } = fleet;
  const reconcile = createMonitorReconciler(monitors);
  const tryReconcile = async () =>
    isOnDuty() && reconcile().catch((error) => warn(`failed to look for removed services: ${error}`));
  const getRetention = async () => (await getConfig()).retention;
  const listFolders = () => [...subjects, INDEX_FOLDER, ...listHostSnapshotFolders(settings)];
  const getRetentionOptions = () =>
    isOnDuty() ? { ...settings, subjects: listFolders(), tickets, getRetention, now } : null;
  // Shutdown does not wait for an Alertmanager or an inventory that is slow to answer.
  void followSilences(runtime, components, stopped);
  void inventory.run(stopped);
  return Promise.all([
    keepHostSnapshots(
      { ...activityDeps, hostIndexes: components.hostIndexes },
      (subject) => owners.isOwn(subject),
      stopped,
    ),
    monitors.isOnlyWorker ? tryReconcile() : repeat(RECONCILE_INTERVAL_MS, stopped, tryReconcile),
    ...[selfMonitor, activityDeps.deadline, settingsTracker, health, store].map((each) => each?.run(stopped)),
    enforceRetention(getRetentionOptions, log, stopped),
    isShared && exchangeWithPeers(runtime, components, stopped),
  ]);
}

async function exchangeWithPeers({ settings, warn }: WorkerRuntime, components: Components, stopped: AbortSignal) {
  const { activityDeps, fleet, tenures, sharedFiles } = components;
  const deps = { ...activityDeps, ...fleet, settings, objects: openHomeStore(settings.home) };
  const exchangeHealth = createHealthExchange({ ...deps, latest: deps.health.latest, isWatching: tenures.isWatching });
  const report = (what: string) => (error: Error) =>
    warn(`cannot share ${what} with the other workers: ${error.message}`);
  await Promise.all([
    keepTrying(EXCHANGE_INTERVAL_MS, stopped, exchangeHealth, report("the services' health")),
    sharedFiles &&
      keepTrying(EXCHANGE_INTERVAL_MS, stopped, sharedFiles.exchangeLearned, report('post-mortems and playbooks')),
    sharedFiles &&
      keepTrying(SETTINGS_INTERVAL_MS, stopped, sharedFiles.exchangeSettings, report('the safety settings')),
  ]);
  await sharedFiles?.sendLastEdits().catch(report('the last edits'));
}

/** Begins afresh whenever this worker comes on duty, or the hosts change. */
function followSilences({ settings, client, warn }: WorkerRuntime, components: Components, stopped: AbortSignal) {
  const { activityDeps, fleet } = components;
  const { health, subjectContexts, selfMonitor, deadline } = activityDeps;
  const onSilences = deadline.hearings.noteSilences.bind(deadline.hearings);
  const readHolds = () => readDispatchersWithHolds(client);
  const findPlaces = (subject: string) => {
    const [own, context] = [health.latest.getOwn(subject), subjectContexts.get(subject)];
    return own && context ? locateNodes(context, own.state) : health.latest.getPublished(subject)?.places;
  };
  let current: { readonly hosts: unknown; readonly sync: () => Promise<void> } | undefined;
  return repeat(SILENCE_POLL_MS, stopped, async () => {
    // Without Temporal, a worker cannot learn of silences from the one on duty.
    const isNeeded = fleet.isOnDuty() || selfMonitor.has('temporal');
    if (current?.hosts !== settings.hosts || !isNeeded) current = undefined;
    if (!isNeeded) return;
    current ??= {
      hosts: settings.hosts,
      sync: createSilenceSync({ ...activityDeps, readHolds, findPlaces, onSilences, warn }),
    };
    await current.sync();
  });
}
