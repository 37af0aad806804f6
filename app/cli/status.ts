import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import pTimeout, { TimeoutError } from 'p-timeout';
import { connectToLab } from '../../chaos/labs.js';
import type { GateView } from '../../src/domain/fleet/gate.js';
import { listOpenWindows } from '../../src/domain/render/open-windows.js';
import { listBlamingTickets } from '../../src/domain/summary/diagnosis.js';
import type { Phase } from '../../src/domain/ticket/phases.js';
import { createArchive } from '../../src/evidence/archive.js';
import { getSharedStoreLocation } from '../../src/evidence/home.js';
import type { OnUnreadable } from '../../src/evidence/unreadable-record.js';
import { ALL_SERVICES, type TicketRow } from '../../workflows/contract.js';
import { type NamedDispatcher, readDispatchersWithHolds } from '../client/dispatcher-states.js';
import { getGateControls } from '../client/gate-client.js';
import { createTicketRepository } from '../client/ticket-repository.js';
import type { Watcher } from '../client/watchers.js';
import { findFullDisk } from '../instance/home-disk.js';
import { getHomeLockHolder, type RunningInstance, tryReadInstance } from '../instance/process/instance.js';
import { fetchWorkerHealth, fetchWorkerLists } from '../worker/worker-client.js';
import type { CliOptions } from './cli-options.js';
import { EXIT } from './exit-codes.js';
import { standaloneLabDir } from './lab-dir.js';
import { printJson, type Screen } from './screen.js';
import { createArchiveRepository } from './session.js';
import { type MedicStatus, statusTable } from './status-table.js';
import { printTable } from './table.js';
import { withUnreadableRecords } from './unreadable-records.js';

/** Timeout for each query. The queries run concurrently. */
const QUERY_TIMEOUT_MS = 3_000;
const NO_LISTS = { running: null, desks: null, gate: null, watchers: null };
const WAITING_PHASES: readonly Phase[] = ['escalated', 'awaiting-approval'];

/** Implements `medic status`. Exits with 4 if no instance is running or a component is not responding, and otherwise with 1 if the disk is full. */
export const status = (options: CliOptions, screen: Screen): Promise<number> =>
  withUnreadableRecords(screen, async (onUnreadable) => {
    const seen = await collectStatus(options.home, onUnreadable);
    if (options.json) printJson(screen, 'status', seen);
    else printTable(screen, statusTable(seen, { home: options.home, now: Date.now() }));
    if (!seen.medic?.isUp || !seen.temporal?.answers || !seen.worker?.answers) return EXIT.connection;
    return seen.homeError ? EXIT.failure : EXIT.ok;
  });

async function collectStatus(home: string, onUnreadable: OnUnreadable): Promise<MedicStatus> {
  const holder = getHomeLockHolder(home);
  const instance = holder ? tryReadInstance(home) : null;
  const [worker, labs, full] = await Promise.all([
    getWorkerHealth(instance),
    getLabStatuses(home, instance),
    findFullDisk(home),
  ]);
  const lists = worker && (await fetchWorkerLists(home, ['running', 'desks', 'gate', 'watchers']));
  // Tell `queryTemporal` whether a worker is running. Without a worker, it must skip the ticket queries, because each
  // of them would time out.
  const live = lists ?? (instance && (await queryTemporal(instance, home, worker !== null)));
  const { running, desks, gate = null, watchers } = live ?? NO_LISTS;
  const subjects = watchers
    ? toWatchedSubjects(watchers)
    : Object.entries(worker?.watched ?? {}).map(([name, lastLook]) => ({ name, lastLook }));
  const open = await createArchiveRepository(home).listOpen(running ?? [], onUnreadable);
  return {
    home: resolve(home),
    ...(full && { homeError: full.code }),
    medic: holder ? { pid: holder.pid, since: holder.since, isUp: instance !== null } : null,
    temporal: instance && { address: instance.address, ui: instance.uiUrl ?? null, answers: live !== null },
    worker: instance && { answers: worker !== null, busy: worker?.busy ?? null, metrics: getMetricsUrl(instance) },
    problems: worker && (worker.problems ?? []),
    labs,
    ...(worker?.estate && { estate: worker.estate }),
    subjects: subjects.map((subject) => ({
      ...subject,
      ...worker?.coverage?.[subject.name],
      ...worker?.links?.[subject.name],
      blamedBy: listBlamingTickets(open, subject.name),
    })),
    frozen: desks && [...listFleetFreeze(gate), ...listFrozenSubjects(desks)],
    maintenance: desks && listOpenWindows(desks),
    gate,
    tickets: summariseTickets(open, running ? 'temporal' : 'archive'),
  };
}

const getMetricsUrl = ({ ports }: RunningInstance): string => `http://127.0.0.1:${ports.metrics}/metrics`;

const getWorkerHealth = async (instance: RunningInstance | null) =>
  instance && fetchWorkerHealth(getMetricsUrl(instance));

/**
 * Lists the running tickets, the dispatchers (the workflows that open tickets) and the monitoring workers by asking
 * Temporal directly. Used when the local worker does not provide these lists. The client is imported lazily, because it
 * takes a second to load. Returns `null` if Temporal is not responding.
 */
async function queryTemporal(instance: RunningInstance, home: string, hasWorker: boolean) {
  const [{ connectClient }, { readWatchers }] = await Promise.all([
    import('../client/connection.js'),
    import('../client/watchers.js'),
  ]);
  const connected = await connectClient({ ...instance, withinMs: QUERY_TIMEOUT_MS }).catch(() => null);
  if (!connected) return null;
  const { client, connection } = connected;
  const queryWithTimeout = <T>(question: () => Promise<T>) =>
    pTimeout(question(), { milliseconds: QUERY_TIMEOUT_MS }).catch(() => null);
  try {
    const isShared = getSharedStoreLocation(resolve(home)) !== null;
    const watchers = isShared ? queryWithTimeout(() => readWatchers(client, instance.taskQueuePrefix)) : null;
    // Queries need a worker. In a multi-worker setup, another worker may respond even if the local one is down.
    if (!hasWorker && !isShared) return NO_LISTS;
    const repository = createTicketRepository({ client, archive: createArchive({ home: resolve(home) }) });
    const [gate, desks, running] = await Promise.all([
      queryWithTimeout(getGateControls({ client, taskQueue: instance.taskQueuePrefix }).read),
      queryWithTimeout(() => readDispatchersWithHolds(client)),
      queryWithTimeout(repository.listRunning),
    ]);
    return { running, desks, gate, watchers: await watchers };
  } finally {
    await connection.close();
  }
}

const toWatchedSubjects = (watchers: readonly Watcher[]): MedicStatus['subjects'] =>
  watchers.map(({ subject, ...watcher }) => ({ name: subject, lastLook: null, ...watcher }));

const listFleetFreeze = (gate: GateView | null) =>
  (gate?.stops ?? []).flatMap(({ kind, by, reason }) =>
    kind === 'freeze' ? { subject: ALL_SERVICES, by, reason } : [],
  );

const listFrozenSubjects = (dispatchers: readonly NamedDispatcher[]) =>
  dispatchers.flatMap(({ subject, desk: { frozen } }) =>
    frozen ? [{ subject, by: frozen.by, reason: frozen.reason }] : [],
  );

function summariseTickets(open: readonly TicketRow[], from: MedicStatus['tickets']['from']): MedicStatus['tickets'] {
  const awaitingOperator = open
    .filter(({ phase, isStuck }) => isStuck || WAITING_PHASES.includes(phase as Phase))
    .map(({ ticket, phase, symptom, waitsFor }) => ({ ticket, phase, symptom, waitsFor }));
  return { open: open.length, needSomebody: awaitingOperator, from };
}

/** Covers the running instance's lab and that of `medic lab up`, which may be the same or not exist. */
async function getLabStatuses(home: string, instance: RunningInstance | null): Promise<MedicStatus['labs']> {
  const dirs = new Set([instance?.labDir, standaloneLabDir(home)].filter((dir) => dir !== undefined));
  return Promise.all([...dirs].filter((dir) => existsSync(dir)).map(getLabStatus));
}

async function getLabStatus(dir: string): Promise<MedicStatus['labs'][number]> {
  // The timeout excludes `connectToLab`, which only loads local code and files but can be slow on a busy machine.
  const nodesRequest = connectToLab(dir).then((lab) => pTimeout(lab.ps(), { milliseconds: QUERY_TIMEOUT_MS }));
  const nodes = (await nodesRequest.catch((error: unknown) => (error instanceof TimeoutError ? error : null))) ?? [];
  if (nodes instanceof TimeoutError) return { dir, nodes: 0, running: 0, timedOut: true };
  return { dir, nodes: nodes.length, running: nodes.filter(({ state }) => state === 'running').length };
}
