import { surveyHosts } from '../../activities/host-sight.js';
import type { DispatcherState } from '../../src/domain/dispatch/dispatcher.js';
import type { HostIndex } from '../../src/drift/host-index/host-index.js';
import { watchNodeChanges } from '../../src/drift/seen/watch.js';
import { takeSnapshot } from '../../src/drift/snapshot/collect.js';
import { openKeyedHash } from '../../src/drift/snapshot/keyed-hash.js';
import { advanceBaseline, openBaselineStore } from '../../src/drift/snapshot/store.js';
import { openHomeStore } from '../../src/evidence/home.js';
import { type LogSeen, openSeenLog } from '../../src/evidence/seen-changes.js';
import type { KnownHost } from '../../src/host/settings.js';
import type { OpenSubject } from '../../src/subject/type.js';
import { pause, repeat } from '../../src/util/pause.js';
import { nullIfNotFound } from '../client/open-run.js';
import { type ImplicitSubject, planImplicitSubjects } from '../config/implicit-subjects.js';
import type { ActivityDeps } from './activities.js';
import type { HostIndexes } from './host-indexes.js';
import { openHostAccess, openImplicitSubject } from './implicit-contexts.js';
import { openJsonStore } from './json-store.js';
import type { WorkerSettings } from './settings.js';

const MIN_INTERVAL_MS = 3_600_000;
/** Lengthens the interval in a large estate, to 17 hours for 2,000 hosts on one worker. */
const INTERVAL_PER_HOST_MS = 30_000;
/** Lets the alerts that are already firing arrive first. */
const FIRST_ROUND_MS = 20_000;
const ROUND_PAUSE_MS = 10 * 60_000;

type HostSubject = ImplicitSubject & { readonly host: KnownHost };

function listHosts(settings: WorkerSettings): HostSubject[] {
  return [...planImplicitSubjects(settings).byName.values()].flatMap(({ host, ...rest }) =>
    host && !host.container && host.transport !== 'none' ? { ...rest, host } : [],
  );
}

const getPendingName = (subject: string): string => `${subject}.pending`;

export const listHostSnapshotFolders = (settings: WorkerSettings): string[] =>
  listHosts(settings).flatMap(({ name }) => [name, getPendingName(name)]);

type Deps = ActivityDeps & { readonly hostIndexes: HostIndexes };

export async function keepHostSnapshots(
  deps: Deps,
  isOwn: (subject: string) => boolean,
  signal: AbortSignal,
): Promise<void> {
  await pause(FIRST_ROUND_MS, signal);
  await repeat(ROUND_PAUSE_MS, signal, () => visitOwnHosts(deps, isOwn, signal));
}

/** Visits the known hosts that this worker owns, one at a time. That is all that they cost until an alert fires. */
export async function visitOwnHosts(
  deps: Deps,
  isOwn: (subject: string) => boolean,
  signal: AbortSignal,
): Promise<void> {
  const { settings, subjectContexts, hostIndexes, log, now } = deps;
  const hosts = listHosts(settings).filter(({ name }) => isOwn(name));
  const roundMs = hosts.length * INTERVAL_PER_HOST_MS;
  // A survey goes through every service's endpoints, so the hosts share one.
  let survey: ReturnType<typeof surveyHosts> | undefined;
  for (const implicit of hosts) {
    if (signal.aborted || deps.areTicketsLate()) return;
    const { name, host } = implicit;
    try {
      const access = openHostAccess(implicit, process.env);
      survey ??= surveyHosts(subjectContexts, name);
      // The index is a history, and not a healthy state, so it is kept whatever alerts are firing.
      if (survey.listServices(access, host.name).length === 0)
        await hostIndexes.find(access, host.name)?.keep(now() - roundMs);
      if (canTellHealth(deps))
        await visitHost(name, planVisit(implicit, Math.max(MIN_INTERVAL_MS, roundMs), deps, signal));
    } catch (error) {
      log.warn({ subject: name, error: String(error) }, 'failed to take a snapshot');
    }
  }
}

/** A host is not known to be healthy while its alerts cannot be read. */
function canTellHealth({ settings, selfMonitor }: Deps): boolean {
  const canHaveTickets = settings.subjects.length === 0 || settings.intake || settings.pollsAlerts;
  return Boolean(canHaveTickets) && selfMonitor.list().every(({ about }) => about !== 'alerts');
}

function planVisit(implicit: HostSubject, intervalMs: number, deps: Deps, signal: AbortSignal): Visit {
  const { settings, subjectContexts, hostIndexes, dispatcher, changeLog, secrets, log, now } = deps;
  const { name, host, environment } = implicit;
  const warn = (why: string) => log.warn({ subject: name }, why);
  return {
    logSeen: openSeenLog(changeLog, { environment, now, warn }),
    warn,
    stateDir: settings.stateDir,
    intervalMs,
    secrets,
    signal,
    now,
    open() {
      const { open, services } = openImplicitSubject(implicit, subjectContexts, { env: process.env, now });
      return { open, services, index: hostIndexes.find({ ...open, hostSettings: [host] }, host.name) };
    },
    readTickets: (subject) => dispatcher.read(subject).catch(nullIfNotFound),
  };
}

interface Visit extends Pick<ActivityDeps, 'secrets' | 'now'> {
  readonly stateDir: string;
  readonly intervalMs: number;
  readonly signal?: AbortSignal;
  readonly logSeen: LogSeen;
  readonly warn: (why: string) => void;
  /** Opens the host, and lists the declared services on it. Called only if a visit is due. */
  open(): { readonly open: OpenSubject; readonly services: readonly string[]; readonly index?: HostIndex };
  /** Returns `null` if nothing has ever been reported about the subject. */
  readTickets(subject: string): Promise<Pick<DispatcherState, 'tickets' | 'nextNumber'> | null>;
}

/**
 * An alert may fire long after its fault began. So, except for the first, a snapshot becomes the healthy state only at
 * the next visit, and only if the host and its services have had no ticket in between.
 */
export async function visitHost(name: string, visit: Visit): Promise<void> {
  const { stateDir, intervalMs, secrets, signal, now } = visit;
  const memory = openJsonStore(stateDir, `host-visits/${name}.json`);
  const last = (await memory.read()) as { readonly atMs: number; readonly nextNumber: number } | null;
  if (last && now() - last.atMs < intervalMs) return;
  const { open, services, index } = visit.open();
  const states = await Promise.all([name, ...services].map(visit.readTickets));
  if (states.some((state) => state?.tickets.length)) return;
  const nextNumber = states.reduce((sum, state) => sum + (state?.nextNumber ?? 0), 0);
  await memory.write({ atMs: now(), nextNumber });
  // A host's only service gets its alerts, and has snapshots of its own.
  if (services.length === 1) return;
  const beganMs = now() - 1;
  const objects = openHomeStore(stateDir);
  const [healthy, pending] = [
    openBaselineStore(objects, name, open.hosts),
    openBaselineStore(objects, getPendingName(name), open.hosts),
  ];
  const nodes = open.subject.describeNodes?.(await open.observer.observe('vitals', signal)) ?? [];
  const findIndex = () => index;
  const getHash = () => openKeyedHash(objects);
  const onReading = watchNodeChanges(name, { ...visit, findIndex, objects, hosts: open.hosts });
  for (const node of nodes.filter(({ isUp }) => isUp)) {
    const snapshot = await takeSnapshot(
      node,
      { hosts: open.hosts, http: open.observer.http, secrets, findIndex, onReading, getHash, now },
      { signal, hostFactsAfterMs: beganMs },
    );
    if (!snapshot) continue;
    const [baseline, waiting] = await Promise.all([healthy.read(node), pending.read(node)]);
    if (!baseline) await healthy.write(node, advanceBaseline(null, snapshot));
    else if (waiting && last?.nextNumber === nextNumber && Date.parse(waiting.latest.at) >= last.atMs)
      await healthy.write(node, advanceBaseline(baseline, waiting.latest));
    await pending.write(node, advanceBaseline(null, snapshot));
  }
}
