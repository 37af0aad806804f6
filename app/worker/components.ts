import { attemptDelivery } from '../../activities/deliver.js';
import { ReadAhead } from '../../activities/read-ahead.js';
import { getSubjectContext } from '../../activities/subject-context.js';
import { resolveKnowledgeFolder } from '../../src/config/knowledge.js';
import { readSecret, type SecretSource } from '../../src/config/secret-source.js';
import type { OpenTicket } from '../../src/domain/dispatch/correlation.js';
import { DEFAULT_FLEET_LIMITS, type FleetLimits } from '../../src/domain/fleet/state.js';
import { openChangeLog } from '../../src/evidence/change-log.js';
import { getSharedStoreLocation, openHomeStore } from '../../src/evidence/home.js';
import { findLastSettingChange } from '../../src/knowledge/setting-history.js';
import type { Delivery } from '../../src/notify/post.js';
import { cacheBriefly } from '../../src/util/cache-briefly.js';
import { getTaskQueues } from '../../workflows/contract.js';
import { createDispatcherClient } from '../client/dispatcher-client.js';
import { createGateClient } from '../client/gate-client.js';
import { createOutbox } from '../client/outbox.js';
import { createConfigReloader } from '../config/config-reloader.js';
import { createHealthLog } from '../health/health-log.js';
import { findPlacedNode } from '../health/node-places.js';
import { type ActivityDeps, createWatchQueueActivities } from './activities.js';
import { openAgentReasoners } from './agent-reasoners.js';
import { openDeadline } from './deadline/open.js';
import { openInventoryWatch } from './inventory-watch.js';
import { openJsonStore } from './json-store.js';
import { createMonitoring } from './monitoring.js';
import { createClaims } from './owners/claims.js';
import { openFleet } from './owners/fleet.js';
import { Tenures } from './owners/tenures.js';
import { announceWarnings, reportReturnedChanges } from './restart-notices.js';
import type { WorkerRuntime } from './runtime.js';
import { createSettingsTracker } from './settings-tracker.js';
import { openSharedFiles } from './shared-files.js';
import { openSlack } from './slack.js';
import { getWorkflowTaskTimeoutMs } from './slots.js';
import { openSubjectContexts } from './subject-contexts.js';

/** A burst of tickets would otherwise parse medic.yaml for each of its messages. */
const LIMITS_CACHE_MS = 2_000;

export type Components = Awaited<ReturnType<typeof openComponents>>;

/** The hosts and the model of a simulation. */
export type Substitutes = Pick<Parameters<typeof openSubjectContexts>[1], 'openHosts' | 'createModel'>;

/** Opens the services and everything else that activities depend on. `stopped` cancels deliveries at shutdown. */
export async function openComponents(runtime: WorkerRuntime, stopped: AbortSignal, substitutes: Substitutes = {}) {
  const { settings, client, tickets, archive, evidence, budget, metrics, pacer, areTicketsLate } = runtime;
  const { secrets, failStartup, log, warn, now } = runtime;
  const { main } = getTaskQueues(settings.taskQueue);
  const reasonerDeps = { evidence, budget: budget.port, secrets, now, files: settings, claude: settings.claude };
  const changeLog = openChangeLog(openHomeStore(settings.stateDir), { known: secrets });
  const contexts = await openSubjectContexts(settings, {
    ...reasonerDeps,
    ...substitutes,
    isShared: getSharedStoreLocation(settings.home) !== null,
    findNodeElsewhere(subject, address): string | undefined {
      const places = health.latest.getPublished(subject)?.places;
      return places && findPlacedNode(places, address);
    },
    async onWarnings(update): Promise<void> {
      const repairs = subjectContexts.get(update.subject)?.fileRepairs;
      await reportReturnedChanges(update, { repairs, dispatcher: activityDeps.dispatcher, now });
      await announceWarnings(update, { outbox, now });
    },
    listTicketsOf: async (subject): Promise<readonly OpenTicket[]> =>
      (await activityDeps.dispatcher.read(subject))?.tickets ?? [],
    archive,
    changeLog,
    pacer,
    areTicketsLate,
    env: process.env,
    warn,
  }).catch(failStartup);
  const { subjectContexts, graphs } = contexts;
  const subjects = [...subjectContexts.keys()];
  metrics.registerSubjects(subjects);
  const getConfig = createConfigReloader({ file: settings.configFile, warn: (why) => log.error(why) });
  const outbox = createOutbox({
    client,
    taskQueue: main,
    targets: async () => (await getConfig()).notify,
    webUrl: settings.web?.url,
    deliver(notification, target): Promise<Delivery> {
      const deps = {
        secret: (source: SecretSource) => readSecret(source, process.env),
        deliverToSlack: slack?.deliver,
        now,
      };
      return attemptDelivery(deps, target, notification, stopped);
    },
  });
  async function readLimits(): Promise<FleetLimits> {
    const { repairs = DEFAULT_FLEET_LIMITS } = await getConfig();
    return safety?.limitRepairs(repairs) ?? repairs;
  }
  const gate = createGateClient({
    client,
    taskQueue: main,
    limits: cacheBriefly(readLimits, LIMITS_CACHE_MS, now),
  });
  const health = createHealthLog({
    objects: openHomeStore(settings.home),
    subjects: subjects.toSorted(),
    secrets,
    areTicketsLate,
    now,
    warn,
  });
  const { heartbeatIntervalMs, inventoryPath } = await getConfig();
  const fleet = await openFleet(runtime, subjects, heartbeatIntervalMs).catch(failStartup);
  const { owners } = fleet;
  const tenures = new Tenures({ ...fleet, ...contexts, onChange: metrics.setWatched, warn, now });
  const { isWatching } = tenures;
  const inventory = await openInventoryWatch({
    settings,
    inventoryPath,
    async onChange(changed) {
      contexts.followHosts();
      for (const subject of changed) await tenures.renew(subject);
      log.info({ hosts: settings.hosts.length, changed }, 'the hosts of the inventory have changed');
    },
  });
  const getKnowledgeFolder = async () =>
    resolveKnowledgeFolder(await getConfig(), { ...settings, otherwise: settings.knowledgeDir });
  const { configFile } = settings;
  const sharedFiles =
    fleet.isShared && configFile
      ? await openSharedFiles(runtime, { configFile, owners, tenures, getKnowledgeFolder })
      : undefined;
  const safety = sharedFiles?.guard;
  const fileChecks = [inventory.check, ...(sharedFiles?.checks ?? [])];
  const monitoring = createMonitoring(runtime, { subjectContexts, outbox, fleet, health, isWatching, fileChecks });
  const getOwnerQueue = (subject: string) => (fleet.isShared ? owners.getQueues(subject).main : undefined);
  const settingsTracker = createSettingsTracker({
    subjectContexts,
    isOwn: (subject) => owners.isOwn(subject),
    now,
    getStateStore: (subject) => openJsonStore(settings.stateDir, `settings/${subject}.json`),
    describeLastChange: async (setting) => findLastSettingChange(await getKnowledgeFolder(), setting),
  });
  const slack = await openSlack({
    async getConfig() {
      const { slack, authority } = await getConfig();
      return { slack, authority: (await safety?.limitAuthority(authority)) ?? authority };
    },
    client,
    tickets,
    ratings: archive.ratings,
    questions: archive.questions,
    taskQueue: main,
    secrets,
    objects: openHomeStore(settings.stateDir),
    env: process.env,
    log,
    now,
  });
  const activityDeps: ActivityDeps = {
    readAhead: new ReadAhead(now),
    lastStepAt: new Map(),
    health,
    slack,
    settings,
    client,
    gate,
    outbox,
    selfMonitor: monitoring.selfMonitor,
    deadline: openDeadline(runtime, { subjectContexts, outbox, fleet, getConfig, selfMonitor: monitoring.selfMonitor }),
    share: tenures,
    safety,
    getOwnerQueue,
    areTicketsLate,
    getConfig,
    getKnowledgeFolder,
    settingsTracker,
    subjectContexts,
    agents: await openAgentReasoners(settings, reasonerDeps),
    dispatcher: createDispatcherClient({
      client,
      taskQueue: settings.taskQueue,
      recurrenceMs: (subject) => getSubjectContext(subjectContexts, subject).watch.recurrenceMs,
      firstNumber: archive.nextNumber,
      taskTimeoutMs: getWorkflowTaskTimeoutMs(subjects.length),
      getOwnerQueue,
      now,
    }),
    evidence,
    archive,
    changeLog,
    metrics,
    secrets,
    log,
    now,
  };
  const { heartbeatMs } = fleet;
  const { standIns, ...watchActivities } = createWatchQueueActivities(activityDeps, monitoring, { heartbeatMs, pacer });
  const { taskQueue } = settings;
  const claim = createClaims({ ...fleet, client, taskQueue, subjects, isWatching, standIns, warn, now });
  return {
    subjects,
    graphs,
    hostIndexes: contexts.hostIndexes,
    activityDeps,
    watchActivities,
    gate,
    monitoring,
    fleet,
    tenures,
    inventory,
    sharedFiles,
    /** Announces this worker, and keeps the monitors of its services running, until `signal` aborts. */
    own: (signal: AbortSignal) => owners.run(signal, () => void claim(signal)),
    closeSubjectContexts: contexts.close,
  };
}
