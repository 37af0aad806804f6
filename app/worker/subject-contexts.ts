import { join } from 'node:path';
import pLimit from 'p-limit';
import type { SubjectContext } from '../../activities/subject-context.js';
import { detectLabType } from '../../chaos/labs.js';
import { type CheckSet, formatMistake, listInlinePlaybooks } from '../../src/checks/definition.js';
import { openChecks } from '../../src/checks/open.js';
import { parseDuration } from '../../src/config/parse-duration.js';
import type { WatchTimings } from '../../src/domain/profile.js';
import { openDrift } from '../../src/drift/open.js';
import { openHomeStore } from '../../src/evidence/home.js';
import type { Pacer } from '../../src/host/pacer.js';
import { getPlaybookFolder, readProbedPlaybooks } from '../../src/playbooks/folder.js';
import { tryPlaybooksFirst } from '../../src/playbooks/try-first.js';
import { openSource } from '../../src/source/open.js';
import type { SourceSettings } from '../../src/subject/settings.js';
import type { KnownType, OpenSubject } from '../../src/subject/type.js';
import { attachTools } from '../../src/tools/contribution.js';
import { getSubjectTools, openTools } from '../../src/tools/open.js';
import type { Env } from '../../src/util/env.js';
import { getSubjectType } from '../../subjects/registry.js';
import type { TicketTimes } from '../../workflows/contract.js';
import { loadSubjectChecks } from '../config/checks.js';
import { openHosts } from '../config/hosts.js';
import { attachPlaybooks } from '../config/playbooks.js';
import type { FleetSubject } from '../config/subject.js';
import { openJsonStore } from './json-store.js';
import { chooseReasoner, type ReasonerDeps } from './reasoner.js';
import { buildSelfScope } from './self-scope.js';
import type { WorkerSettings } from './settings.js';

/** The context of each service that a worker manages, keyed by service name. */
export interface OpenSubjectContexts {
  readonly subjectContexts: ReadonlyMap<string, SubjectContext>;
  close(): Promise<void>;
}

type Deps = Omit<ReasonerDeps, 'subject' | 'hosts'> & {
  readonly env: Env;
  readonly warn: (why: string) => void;
  /** Set for an on-demand investigation, as opposed to continuous monitoring. See `OpenDeps`. */
  readonly isOnDemand?: true;
  readonly pacer?: Pacer;
  /**
   * The state directory that contains the snapshots of healthy nodes. Defaults to the state directory in the worker
   * settings.
   */
  readonly snapshotDir?: string;
};

/**
 * Opens a context for each configured service, and for the local test cluster if there is one. Throws the same errors
 * as `chooseReasoner`.
 */
export async function openSubjectContexts(settings: WorkerSettings, deps: Deps): Promise<OpenSubjectContexts> {
  const opened = await Promise.all([
    ...(settings.labDir === null ? [] : [openLab(settings.labDir, settings, deps)]),
    ...settings.subjects.map((fleetSubject) => openSubject(fleetSubject, settings, deps)),
  ]);
  const subjectContexts = opened.map(async ({ open, watch, learning, configuredHosts }): Promise<SubjectContext> => {
    const { subject, hosts } = open;
    const chosen = await chooseReasoner(settings.reasoner, { ...deps, subject, hosts: [...hosts.keys()] });
    const load = async () =>
      (await readProbedPlaybooks(learning.folder, deps.warn)).filter(({ subjects }) =>
        subjects.includes(learning.type),
      );
    const isLive = settings.reasoner.kind === 'rules' || settings.reasoner.kind === 'claude';
    const reasoner = isLive ? tryPlaybooksFirst(chosen, { subject, load, warn: deps.warn }) : chosen;
    return { ...open, reasoner, watch, learning, configuredHosts, times: getTimings(watch, settings.waits) };
  });
  return {
    subjectContexts: new Map((await Promise.all(subjectContexts)).map((context) => [context.subject.name, context])),
    close: async () => void (await Promise.all(opened.map(({ open }) => open.observer.close()))),
  };
}

interface OpenedSubject extends Pick<SubjectContext, 'configuredHosts'> {
  readonly open: OpenSubject;
  readonly watch: WatchTimings;
  readonly learning: NonNullable<SubjectContext['learning']>;
}

async function openLab(dir: string, settings: WorkerSettings, deps: Deps): Promise<OpenedSubject> {
  const type = await detectLabType(dir);
  const open = await type.openLab(dir, { ...deps, profile: settings.profile });
  return attachAll(open, { type }, { ...deps, settings });
}

async function openSubject(subject: FleetSubject, settings: WorkerSettings, deps: Deps): Promise<OpenedSubject> {
  const { stateDir, profile, subjects } = settings;
  const type = getSubjectType(subject.type);
  const memory = openJsonStore(stateDir, `subjects/${subject.name}.json`);
  const podMemory = openJsonStore(stateDir, `subjects/${subject.name}.pods.json`);
  const hosts = openHosts(subject.hosts, deps.env);
  const open = await type.open(subject, { ...deps, profile, memory, podMemory, watched: subjects.length, hosts });
  return attachAll(open, { type, subject }, { ...deps, settings });
}

/** Adds the contributions that any service can have, in this order. Those that are not configured are left out. */
async function attachAll(
  own: OpenSubject,
  { type, subject }: { readonly type: KnownType; readonly subject?: FleetSubject },
  { settings, ...shared }: Deps & { readonly settings: WorkerSettings },
): Promise<OpenedSubject> {
  const watch = type.watch[settings.profile];
  const deps = { ...shared, settings, stateDir: settings.stateDir, watch, hosts: subject?.hosts ?? [] };
  const checks = await loadSubjectChecks({ type, subject }, settings.configFile);
  const playbooks = { type: type.name, folder: subject?.playbooks, inline: listInlinePlaybooks(checks) };
  let open = await attachChecks(own, checks, subject, deps);
  open = await attachSource(open, subject ? subject.source : own.source, deps);
  open = await attachPlaybooks(open, playbooks, deps);
  open = attachDrift(open, subject?.snapshotInterval, deps);
  open = attachTools(open, subject ? openTools(getSubjectTools(subject), deps.env) : []);
  return {
    open,
    configuredHosts: subject?.hosts.flatMap(({ name, address }) => [name, address]),
    watch,
    learning: { type: type.name, folder: getPlaybookFolder(settings.home, subject?.playbooks) },
  };
}

/** Limits how many background snapshots this process takes at once, across all services. */
const limitSnapshots = pLimit(2);

/** Enables snapshots of a service's healthy nodes, and `diff` queries that show what has changed since then. */
function attachDrift(
  open: OpenSubject,
  setting: string | undefined,
  { stateDir, snapshotDir = stateDir, ...deps }: Deps & Pick<WorkerSettings, 'stateDir'> & Pick<OpenedSubject, 'watch'>,
): OpenSubject {
  const interval = setting === 'off' ? setting : (parseDuration(setting ?? '') ?? undefined);
  return openDrift(open, { ...deps, interval, objects: openHomeStore(snapshotDir), limit: limitSnapshots });
}

/** Attaches the service's source repository, if one is configured. */
async function attachSource(
  open: OpenSubject,
  source: SourceSettings | undefined,
  { stateDir, ...deps }: Deps & Pick<WorkerSettings, 'stateDir'> & Pick<OpenedSubject, 'watch'>,
): Promise<OpenSubject> {
  if (!source) return open;
  const storageKey = `source/${open.subject.name}`;
  return openSource(open, source, {
    ...deps,
    dir: join(stateDir, storageKey),
    memory: openJsonStore(stateDir, `${storageKey}.json`),
  });
}

export const getTimings = (watch: WatchTimings, waits: WorkerSettings['waits']): TicketTimes => ({
  proof: {
    samples: watch.proofSamples,
    windowMs: watch.proofWindowMs,
    sampleMs: watch.sampleMs,
    deadlineMs: watch.proofDeadlineMs,
  },
  stabilityMs: watch.stabilityMs,
  ...waits,
});

function attachChecks(
  open: OpenSubject,
  set: CheckSet,
  subject: FleetSubject | undefined,
  { settings, ...deps }: Deps & Pick<OpenedSubject, 'watch'> & { readonly settings: WorkerSettings },
): Promise<OpenSubject> {
  for (const mistake of set.mistakes) deps.warn(`skipped because of a configuration error: ${formatMistake(mistake)}`);
  return openChecks(open, set, {
    ...deps,
    memory: openJsonStore(settings.stateDir, `subjects/${open.subject.name}.checks.json`),
    watched: settings.subjects.length,
    prometheus: subject?.tools?.prometheus,
    self: buildSelfScope(settings),
  });
}
