import { setMaxListeners } from 'node:events';
import { cpSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Client } from '@temporalio/client';
import { pino } from 'pino';
import { createInstanceBudget } from '../../app/budget/instance-budget.js';
import { createTicketRepository } from '../../app/client/ticket-repository.js';
import { knownNames } from '../../app/config/known-names.js';
import { loadMedicConfig } from '../../app/config/medic.js';
import { buildWorkerSettings } from '../../app/instance/start-worker.js';
import { createMainActivities, createWatchQueueActivities } from '../../app/worker/activities.js';
import { startBackgroundTasks } from '../../app/worker/background-tasks.js';
import { openComponents, type Substitutes } from '../../app/worker/components.js';
import { startMonitors } from '../../app/worker/monitors.js';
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
import { clock } from './platform/clock.js';
import type { SimulatedTemporal } from './platform/temporal.js';

// A third as many samples as in production, over about the same times. This more than doubles the speed.
Object.assign(DEFAULT_WATCH.real, { sampleMs: 15_000, graceSamples: 2, clearSamples: 3, proofSamples: 3 });
// Fills a cache of the process, so that the first history runs like any other.
await knownNames();

export interface WorkerOptions {
  readonly home: string;
  readonly configFile: string;
  readonly temporal: SimulatedTemporal;
  /** The hosts must not answer once `stopped` has aborted. */
  readonly createSubstitutes: (stopped: AbortSignal) => Substitutes;
  readonly log: (line: string) => void;
}

export interface Worker {
  /** Loses the worker's memory and its running activities. If it is killed, it stores nothing on its way down. */
  stop(options?: { readonly isKilled?: boolean }): Promise<void>;
}

/** Starts the parts of `app/worker/main.ts` that need no socket, in the same order. */
export async function startWorker(options: WorkerOptions): Promise<Worker> {
  const { home, temporal, log } = options;
  const stopped = new AbortController();
  setMaxListeners(0, stopped.signal);
  const runtime = openRuntime(await loadSettings(options), temporal.connect(stopped.signal), log);
  const components = await openComponents(runtime, stopped.signal, options.createSubstitutes(stopped.signal));
  const { activityDeps, monitoring } = components;
  const pacing = { heartbeatMs: monitoring.heartbeatMs, pacer: runtime.pacer };
  const intake = await startIntakeServer(runtime, components);
  temporal.attach({
    taskQueue: runtime.settings.taskQueue,
    activities: {
      ...createMainActivities(activityDeps),
      ...createWatchQueueActivities(activityDeps, monitoring, pacing),
    },
    onActivityError: (error) => log(`an activity failed: ${error}`),
  });
  await startMonitors(monitoring.monitors);
  // Saving graphs and checking its own machine would take a quarter of the time, and no promise depends on them.
  for (const loop of [activityDeps.health, monitoring.selfMonitor]) Object.assign(loop, { run: async () => {} });
  const backgroundTasks = startBackgroundTasks(runtime, components, stopped.signal);
  return {
    async stop({ isKilled } = {}) {
      const copy = `${home}.before-kill`;
      if (isKilled) cpSync(home, copy, { recursive: true });
      stopped.abort();
      temporal.detach();
      await backgroundTasks;
      await intake?.close();
      await components.closeSubjectContexts();
      // Lets the cancelled activities end.
      await clock.sleep(5);
      if (!isKilled) return;
      rmSync(home, { recursive: true });
      renameSync(copy, home);
    },
  };
}

async function loadSettings({ home, configFile }: WorkerOptions): Promise<WorkerSettings> {
  const { subjects, hosts, tools, pollsAlerts } = await loadMedicConfig(configFile);
  const stage = join(home, 'state');
  mkdirSync(stage, { recursive: true });
  const temporal = { address: '127.0.0.1:7233', namespace: 'default' };
  const settings = buildWorkerSettings(
    { profile: 'real', reasoner: { kind: 'claude' }, configFile, hosts, tools, pollsAlerts },
    { home, stage, temporal, labDir: null, subjects: [...subjects], metricsPort: 9464 },
  );
  // The simulated hosts are reached only through their services.
  return { ...settings, hosts: settings.hosts.map((host) => ({ ...host, transport: 'none' })) };
}

/** Like `openWorkerRuntime`, on a machine that is never busy. */
function openRuntime(settings: WorkerSettings, client: Client, write: WorkerOptions['log']): WorkerRuntime {
  const now = Date.now;
  const archive = createArchive(settings);
  return {
    settings,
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
    metrics: createMetrics({ clock: { now }, ticketCounts: createTicketCounter(client, now) }),
    budget: createInstanceBudget({ ...settings, client, now }),
    stopPump() {},
    evidence: createFileStore(settings),
  };
}
