import { setMaxListeners } from 'node:events';
import { cpSync, renameSync, rmSync } from 'node:fs';
import type { Client } from '@temporalio/client';
import type { MockActivityEnvironment } from '@temporalio/testing';
import { pino } from 'pino';
import { createInstanceBudget } from '../../app/budget/instance-budget.js';
import { createTicketRepository } from '../../app/client/ticket-repository.js';
import { knownNames } from '../../app/config/known-names.js';
import { loadMedicConfig } from '../../app/config/medic.js';
import { buildWorkerSettings } from '../../app/instance/start-worker.js';
import { startBackgroundTasks } from '../../app/worker/background-tasks.js';
import { type Components, openComponents, type Substitutes } from '../../app/worker/components.js';
import { createActivities } from '../../app/worker/queues.js';
import type { WorkerRuntime } from '../../app/worker/runtime.js';
import { startIntakeServer } from '../../app/worker/servers.js';
import type { WorkerSettings } from '../../app/worker/settings.js';
import { createTaskDelays } from '../../app/worker/task-delays.js';
import { createTicketCounter } from '../../app/worker/ticket-metrics.js';
import { workflowBundlePath } from '../../app/worker/workflow-bundle.js';
import { DEFAULT_WATCH } from '../../src/domain/profile.js';
import { createArchive } from '../../src/evidence/archive.js';
import { createFileStore } from '../../src/evidence/file-store.js';
import { createPacer } from '../../src/host/pacer.js';
import { createMetrics } from '../../src/telemetry/metrics.js';
import { NOT_OWNER } from '../../workflows/contract.js';
import { clock } from './platform/clock.js';
import type { Link, SimulatedTemporal } from './platform/temporal.js';

// A third as many samples as in production, over about the same times. This more than doubles the speed.
Object.assign(DEFAULT_WATCH.real, { sampleMs: 15_000, graceSamples: 2, clearSamples: 3, proofSamples: 3 });
// Fills a cache of the process, so that the first history runs like any other.
await knownNames();

export interface WorkerOptions {
  readonly name: string;
  readonly home: string;
  readonly configFile: string;
  readonly temporal: SimulatedTemporal;
  /** The hosts must not answer once `stopped` has aborted. */
  readonly createSubstitutes: (stopped: AbortSignal) => Substitutes;
  readonly log: (line: string) => void;
  /** Called when the worker starts or stops monitoring a service. */
  readonly onWatch: (service: string, isWatched: boolean) => void;
}

export interface Worker {
  /** Loses the worker's memory and its running activities. If it is killed, it stores nothing on its way down. */
  stop(options?: { readonly isKilled?: boolean }): Promise<void>;
  /** The worker loses Temporal until the returned function is called. It still reaches the hosts and the store. */
  cutOff(options?: Pick<Link, 'isSilent'>): () => void;
}

/** Starts the parts of `app/worker/main.ts` that need no socket, in the same order. */
export async function startWorker(options: WorkerOptions): Promise<Worker> {
  const { home, temporal, log } = options;
  const stopped = new AbortController();
  setMaxListeners(0, stopped.signal);
  const link: Link = { queues: new Map(), isUp: true };
  const runtime = openRuntime(await loadSettings(options), temporal.connect(link), options);
  const components = await openComponents(runtime, stopped.signal, options.createSubstitutes(stopped.signal));
  const { activityDeps, monitoring, fleet } = components;
  const intake = await startIntakeServer(runtime, components);
  const { main, watch } = createActivities(components);
  const own = fleet.owners.getQueues();
  const onActivityError = (error: unknown) =>
    (error as { type?: string }).type === NOT_OWNER || log(`an activity failed: ${error}`);
  for (const [taskQueue, activities] of [
    [runtime.settings.taskQueue, main],
    [own.main, main],
    [own.watch, watch],
  ] as const)
    link.queues.set(taskQueue, { taskQueue, activities, onActivityError });
  temporal.attach(link);
  const owning = components.own(stopped.signal);
  // Saving graphs and checking its own machine would take a quarter of the time, and no promise depends on them.
  for (const loop of [activityDeps.health, monitoring.selfMonitor]) Object.assign(loop, { run: async () => {} });
  monitoring.selfMonitor.has = (about) => about === 'temporal' && !link.isUp;
  const backgroundTasks = startBackgroundTasks(runtime, components, stopped.signal);
  let unheard: MockActivityEnvironment[] = [];
  return {
    cutOff({ isSilent } = {}) {
      link.isSilent = isSilent;
      link.isUp = false;
      unheard = temporal.detach(link);
      return () => {
        if (stopped.signal.aborted) return;
        link.isUp = true;
        link.isSilent = false;
        for (const attempt of unheard.splice(0)) attempt.cancel('NOT_FOUND');
        temporal.attach(link);
      };
    },
    async stop({ isKilled } = {}) {
      const thaw = isKilled ? freezeFiles(home, fleet) : undefined;
      if (isKilled) link.isUp = false;
      for (const attempt of [...unheard, ...temporal.detach(link)]) attempt.cancel('WORKER_SHUTDOWN');
      // As in main.ts, the monitors store what they know before the worker says that it has left.
      if (!isKilled && fleet.isShared) await clock.sleep(0.1);
      stopped.abort();
      await owning;
      link.isUp = false;
      await backgroundTasks;
      await intake?.close();
      await components.closeSubjectContexts();
      // Lets the cancelled activities end.
      await clock.sleep(5);
      thaw?.();
    },
  };
}

/** Keeps a killed worker's last writes from having any effect. Call the result once it has stopped. */
function freezeFiles(home: string, { owners }: Components['fleet']): () => void {
  owners.confirm = async () => false;
  const copy = `${home}.before-kill`;
  cpSync(home, copy, { recursive: true });
  return () => {
    rmSync(home, { recursive: true });
    renameSync(copy, home);
  };
}

async function loadSettings({ home, configFile }: WorkerOptions): Promise<WorkerSettings> {
  const { subjects, hosts, tools, pollsAlerts } = await loadMedicConfig(configFile);
  const temporal = { address: '127.0.0.1:7233', namespace: 'default' };
  const settings = buildWorkerSettings(
    { profile: 'real', reasoner: { kind: 'claude' }, configFile, hosts, tools, pollsAlerts },
    { home, stage: home, temporal, labDir: null, subjects: [...subjects], metricsPort: 9464 },
  );
  // The simulated hosts are reached only through their services.
  return { ...settings, hosts: settings.hosts.map((host) => ({ ...host, transport: 'none' })) };
}

/** Like `openWorkerRuntime`, on a machine that is never busy. */
function openRuntime(
  settings: WorkerSettings,
  client: Client,
  { name, log: write, onWatch }: WorkerOptions,
): WorkerRuntime {
  const now = Date.now;
  const archive = createArchive(settings);
  return {
    settings,
    worker: { name, identity: `${clock.nowS}@${name}` },
    now,
    secrets: [],
    log: pino({ level: 'warn', base: null, timestamp: false }, { write }),
    warn: write,
    client,
    connection: client.connection as WorkerRuntime['connection'],
    bundlePath: workflowBundlePath(),
    failStartup(error) {
      throw error;
    },
    archive,
    tickets: createTicketRepository({ client, archive }),
    slowdown: { worst: () => 1, close() {} },
    isTooBusy: () => false,
    delays: createTaskDelays(settings.taskQueue, now),
    areTicketsLate: () => false,
    pacer: createPacer({ meter: () => ({ active: 0, idle: clock.monotonicMs }) }),
    metrics: {
      ...createMetrics({ clock: { now }, ticketCounts: createTicketCounter(client, now) }),
      setWatched: onWatch,
    },
    budget: createInstanceBudget({ ...settings, client, now }),
    stopPump() {},
    evidence: createFileStore(settings),
  };
}
