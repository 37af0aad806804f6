import { setMaxListeners } from 'node:events';
import { join } from 'node:path';
import pLimit, { type LimitFunction } from 'p-limit';
import { listNeighbourData } from '../../activities/host-access.js';
import { getSubjectContext, type SubjectContext } from '../../activities/subject-context.js';
import { detectLabType } from '../../chaos/labs.js';
import { openConsole } from '../../src/checks/console/open.js';
import { formatMistake, listInlinePlaybooks } from '../../src/checks/definition.js';
import { openChecks } from '../../src/checks/open.js';
import { openQueries } from '../../src/checks/queries/open.js';
import { parseDuration } from '../../src/config/parse-duration.js';
import type { OpenTicket } from '../../src/domain/dispatch/correlation.js';
import type { Target } from '../../src/domain/ids.js';
import { DEFAULT_WATCH, type WatchTimings } from '../../src/domain/profile.js';
import type { DependencyGraph } from '../../src/drift/connections/graph.js';
import type { ChangeLog } from '../../src/evidence/change-log.js';
import { openHomeStore } from '../../src/evidence/home.js';
import { openSeenLog } from '../../src/evidence/seen-changes.js';
import { describeAccess, findStepAccess } from '../../src/host/access.js';
import { createHttpJournal } from '../../src/host/http-journal.js';
import { createLoginPool } from '../../src/host/logins.js';
import type { Pacer } from '../../src/host/pacer.js';
import { openDrift } from '../../src/lasting/open-drift.js';
import { openFileRepairs } from '../../src/lasting/repairs.js';
import { openPublisher } from '../../src/lasting/source-publish.js';
import { getPlaybookFolder, readProbedPlaybooks } from '../../src/playbooks/folder.js';
import { tryPlaybooksFirst } from '../../src/reasoner/playbooks-first.js';
import { createGitHost, type GitHost } from '../../src/source/git-host.js';
import { attachConfigSource, openSource } from '../../src/source/open.js';
import { attach } from '../../src/subject/attach.js';
import type { OpenDeps, OpenSubject } from '../../src/subject/type.js';
import type { KnownType } from '../../src/subject-type/type.js';
import { attachTools } from '../../src/tools/contribution.js';
import { getSubjectTools, openTools } from '../../src/tools/open.js';
import type { Env } from '../../src/util/env.js';
import { pause } from '../../src/util/pause.js';
import { getSubjectType } from '../../subjects/registry.js';
import type { TicketTimes } from '../../workflows/contract.js';
import { loadSubjectChecks } from '../config/checks.js';
import { listGrantedHosts } from '../config/grants.js';
import { getMachineAddress, mapPhysicalMachines, openHosts } from '../config/hosts.js';
import { attachPlaybooks } from '../config/playbooks.js';
import type { FleetSubject } from '../config/subject.js';
import { createAlertCheck } from './alert-hold.js';
import { openDependencies } from './dependencies.js';
import { HostIndexes } from './host-indexes.js';
import { EstateContexts } from './implicit-contexts.js';
import { limitWriteWait, openJsonStore } from './json-store.js';
import { addKnownCommands } from './known-commands.js';
import { lookNextDoor } from './next-door.js';
import { chooseReasoner, type ReasonerDeps } from './reasoner.js';
import { listReportedNodes } from './reported-nodes.js';
import type { WarningUpdate } from './restart-notices.js';
import { buildSelfScope } from './self-scope.js';
import type { WorkerSettings } from './settings.js';
import { openSight } from './sight.js';

export interface OpenSubjectContexts {
  readonly hostIndexes: HostIndexes;
  readonly subjectContexts: ReadonlyMap<string, SubjectContext>;
  /** The graph of each configured service's environment, by service. */
  readonly graphs: ReadonlyMap<string, DependencyGraph>;
  /** Replaces a service's context with one that has its current settings and stored state. */
  reopen(subject: string, opening: Opening): Promise<void>;
  /** Takes in the hosts that the settings now have. A service whose own hosts have changed must also be reopened. */
  followHosts(): void;
  close(): Promise<void>;
}

export interface Opening {
  /** Given for the service's owner. With a shared store, a context without it only reads what the owner has stored. */
  readonly mayWrite?: () => Promise<boolean>;
  /** How many services share the polling budgets. Defaults to all. */
  readonly watched?: number;
}

/** Lets the activities that use a replaced context finish. */
const CLOSE_DELAY_MS = 60_000;
/** Opening a service takes dozens of reads in a row, and each waits its turn in a busy event loop. */
const MAX_CONCURRENT_OPENINGS = 8;

type Deps = Omit<ReasonerDeps, 'subject' | 'hosts'> & {
  readonly env: Env;
  readonly warn: (why: string) => void;
  readonly changeLog: ChangeLog;
  /** Set for an on-demand investigation, as opposed to continuous monitoring. See `OpenDeps`. */
  readonly isOnDemand?: true;
  /** Set if several workers use the store, so that only a service's owner may write its state. */
  readonly isShared?: boolean;
  /** Finds a node of a service that another worker monitors. */
  readonly findNodeElsewhere?: (subject: string, address: string) => Target | undefined;
  readonly pacer?: Pacer;
  /** Takes the place of the configured services' transports. */
  readonly openHosts?: typeof openHosts;
  readonly areTicketsLate?: () => boolean;
  /** Where the snapshots of healthy nodes are. Defaults to the state directory in the worker settings. */
  readonly snapshotDir?: string;
  readonly listTicketsOf?: (subject: string) => Promise<readonly OpenTicket[]>;
  readonly onWarnings?: (update: WarningUpdate) => Promise<void>;
};

/** Limits how many background snapshots this process takes at once, across all services. */
const limitSnapshots = pLimit(2);

/** Includes the lab, if there is one. Throws the same errors as `chooseReasoner`. */
export async function openSubjectContexts(settings: WorkerSettings, deps: Deps): Promise<OpenSubjectContexts> {
  const { stateDir, profile, labDir, subjects } = settings;
  const { env, warn, snapshotDir = stateDir } = deps;
  let sight = openSight(settings, env);
  const addSight: typeof sight.add = (...args) => sight.add(...args);
  const shareReads = createLoginPool();
  const dependencies = openDependencies(subjects, { ...deps, stateDir: snapshotDir });
  const closing = new AbortController();
  setMaxListeners(0, closing.signal);
  const hostIndexes = new HostIndexes(settings, {
    ...deps,
    objects: openHomeStore(snapshotDir),
    signal: closing.signal,
  });
  const subjectContexts = new EstateContexts(settings, {
    ...deps,
    hostIndexes,
    addSight,
    objects: openHomeStore(snapshotDir),
    limit: limitSnapshots,
    watch: DEFAULT_WATCH[profile],
    times: getTimings(DEFAULT_WATCH[profile], settings.waits),
  });
  const openMemory = (name: string) => openJsonStore(stateDir, `${name}.json`);

  /** Opens the state that a context keeps a copy of. A write is skipped unless the context is that of the owner. */
  function openOwnState({ mayWrite, watched = subjects.length }: Opening) {
    const guard = <S extends { write(...args: never[]): Promise<void> }>(store: S): S => ({
      ...store,
      write: async (...args: never[]) => ((await (mayWrite?.() ?? !deps.isShared)) ? store.write(...args) : undefined),
    });
    const open = (name: string) =>
      deps.isShared ? limitWriteWait(guard(openMemory(name)), warn) : guard(openMemory(name));
    const objects = openHomeStore(snapshotDir);
    // Only monitoring writes healthy snapshots. Any worker may store how a node looked during a fault.
    return { watched, objects: mayWrite ? guard(objects) : objects, open };
  }
  type OwnState = ReturnType<typeof openOwnState>;

  /** An on-demand investigation logs nothing. It would otherwise take a change for logged before a worker has seen it. */
  function openHistory(
    service: string,
    environment?: string,
  ): Pick<OpenDeps, 'logSeen' | 'isAlertOpen' | 'listReportedNodes'> {
    const { changeLog, listTicketsOf, isOnDemand, now } = deps;
    const listNeighbours = () =>
      settings.subjects.filter((one) => one.environment === environment && one.name !== service);
    return {
      logSeen: isOnDemand ? undefined : openSeenLog(changeLog, { environment, service, now, warn }),
      isAlertOpen: listTicketsOf && createAlertCheck(() => listTicketsOf(service), now),
      listReportedNodes: listTicketsOf && ((hostname) => listReportedNodes(listNeighbours(), hostname, listTicketsOf)),
    };
  }

  async function openLab(dir: string, state: OwnState): Promise<SubjectContext> {
    const type = await detectLabType(dir);
    return buildContext(type, await type.openLab(dir, { ...deps, profile }), state);
  }

  async function openConfigured(config: FleetSubject, state: OwnState): Promise<SubjectContext> {
    const type = getSubjectType(config.type);
    const { objects, watched } = state;
    const memory = state.open(`subjects/${config.name}`);
    const podMemory = state.open(`subjects/${config.name}.pods`);
    const hosts = (deps.openHosts ?? openHosts)(listGrantedHosts(config), env);
    shareReads(config.hosts, hosts);
    const own = await type.open(config, {
      ...deps,
      ...openHistory(config.name, config.environment),
      profile,
      memory,
      podMemory,
      objects,
      watched,
      hosts,
    });
    return buildContext(type, own, state, config);
  }

  /** Adds the contributions that any service can have, in this order. Those that are not configured are left out. */
  async function attachAll(
    type: KnownType,
    own: OpenSubject,
    state: OwnState,
    config?: FleetSubject,
  ): Promise<OpenSubject> {
    const { name } = own.subject;
    const common = {
      ...deps,
      ...openHistory(name, config?.environment),
      stateDir,
      watch: type.watch[profile],
      hosts: config?.hosts ?? [],
    };

    const checks = await loadSubjectChecks({ type, subject: config }, settings.configFile);
    for (const mistake of checks.mistakes) warn(`skipped because of a configuration error: ${formatMistake(mistake)}`);
    const reading = { ...common, prometheus: config?.tools?.prometheus, self: buildSelfScope(settings) };
    let open = await openChecks(own, checks, {
      ...reading,
      memory: state.open(`subjects/${name}.checks`),
      historyMemory: state.open(`subjects/${name}.past`),
      listTickets: deps.listTicketsOf?.bind(null, name),
      watched: state.watched,
    });
    open = openQueries(open, checks, reading);
    open = openConsole(open, checks.console, common.hosts);

    open = attach(open, {
      contribution: {
        name: 'access',
        promptContext: describeAccess(common.hosts),
        stepAccess: findStepAccess(common.hosts),
      },
    });

    const source = config ? config.source : own.source;
    const key = `source/${name}`;
    if (source) open = await openSource(open, source, { ...common, dir: join(stateDir, key), memory: state.open(key) });

    const playbooks = { type: type.name, folder: config?.playbooks, inline: listInlinePlaybooks(checks) };
    open = await attachPlaybooks(open, playbooks, common);

    const setting = config?.snapshotInterval ?? '';
    const interval = setting === 'off' ? setting : (parseDuration(setting) ?? undefined);
    const graph = dependencies.graphs.get(name);
    open = openDrift(open, {
      ...common,
      interval,
      objects: state.objects,
      limit: limitSnapshots,
      observeNodes: deps.isOnDemand && ((signal) => own.observer.observe('vitals', signal)),
      sight: hostIndexes.openSight(subjectContexts, name, { hosts: open.hosts, hostSettings: config?.hosts }, graph),
      lookNextDoor:
        graph &&
        ((host, since, ownRead) => lookNextDoor(subjectContexts, graph, { service: name, host, since }, ownRead)),
      memory: state.open(`subjects/${name}.warnings`),
      restartMemory: state.open(`subjects/${name}.restarts`),
      onWarnings: async (warnings, before) => deps.onWarnings?.({ subject: name, warnings, before }),
    });

    return attachTools(
      { ...open, fileRepairs: openRepairs(open, config) },
      config ? openTools(getSubjectTools(config), env, { own: config, all: subjects }) : [],
    );
  }

  // Reads and repairs share a service's view and mirror, also after the service is reopened.
  const gitHosts = new Map<string, GitHost>();
  function openConfigSource(name: string, { publish: command, ...source }: NonNullable<FleetSubject['configSource']>) {
    const dir = join(stateDir, 'source', `${name}.config`);
    const git = gitHosts.get(name) ?? createGitHost({ ...source, dir, env, path: env.PATH || '/usr/bin:/bin' });
    gitHosts.set(name, git);
    const repository = { ...source, git, secrets: deps.secrets };
    if (command === undefined) return repository;
    const journal = createHttpJournal({ objects: openHomeStore(settings.home), now: deps.now });
    return { ...repository, publisher: openPublisher({ ...repository, command, journal, env, dir: `${dir}.clones` }) };
  }

  function openRepairs(open: OpenSubject, config?: FleetSubject) {
    const { name } = open.subject;
    const { configSource, environment = name, hosts = [] } = config ?? {};
    return openFileRepairs(open, {
      memory: openMemory(`subjects/${name}.repairs`),
      repository: configSource && openConfigSource(name, configSource),
      groups: [name, environment],
      addresses: new Map(hosts.map((host) => [host.name, host.address])),
      now: deps.now,
    });
  }

  async function buildContext(
    type: KnownType,
    own: OpenSubject,
    state: OwnState,
    config?: FleetSubject,
  ): Promise<SubjectContext> {
    const sighted = addSight(addCommits(await attachAll(type, own, state, config), config), config);
    const open = addKnownCommands(sighted, config, settings);
    const { subject, hosts } = open;
    const watch = type.watch[profile];
    const folder = getPlaybookFolder(settings.home, config?.playbooks);
    const load = async () =>
      (await readProbedPlaybooks(folder, warn)).filter((each) => each.subjects.includes(type.name));
    const chosen = await chooseReasoner(settings.reasoner, { ...deps, subject, hosts: [...hosts.keys()] });
    const isLive = settings.reasoner.kind === 'rules' || settings.reasoner.kind === 'claude';
    return {
      ...open,
      reasoner: isLive ? tryPlaybooksFirst(chosen, { subject, load, warn }) : chosen,
      watch,
      findNodeAt: (address) => deps.findNodeElsewhere?.(subject.name, address) ?? open.findNodeAt?.(address) ?? null,
      environment: config?.environment,
      listNeighbourData: (host, signal) =>
        listNeighbourData([...subjectContexts.values()], { service: subject.name, host }, signal),
      learning: { type: type.name, folder },
      readHostFiles: (access, host) => hostIndexes.read(access, host),
      configuredHosts: config?.hosts.flatMap(({ name, address }) => [name, address]),
      namespace: config?.kubernetes?.namespace,
      machines: new Map(config?.hosts.map((host) => [host.name, getMachineAddress(host)])),
      physicalMachines: mapPhysicalMachines(config?.hosts ?? []),
      kind: `${type.name} ${config?.use ?? 'none'}`,
      times: getTimings(watch, settings.waits),
    };
  }

  /** This comes last, so that no check or comparison takes the repository for one of the service's hosts. */
  function addCommits(open: OpenSubject, { configSource }: Partial<FleetSubject> = {}): OpenSubject {
    return configSource ? attachConfigSource(open, openConfigSource(open.subject.name, configSource)) : open;
  }

  const add = (context: SubjectContext) => subjectContexts.set(context.subject.name, dependencies.attach(context));
  const first = openOwnState({});
  const opening = subjects.map((config) => openConfigured(config, first));
  for (const context of await Promise.all([...(labDir === null ? [] : [openLab(labDir, first)]), ...opening]))
    add(context);

  const replaced = new Set<Promise<unknown>>();
  const lanes = new Map<string, LimitFunction>();
  const limitOpenings = pLimit(MAX_CONCURRENT_OPENINGS);
  /** A service's contexts replace each other in the order in which they were asked for. */
  function reopenInTurn(name: string, given: Opening): Promise<void> {
    const inTurn = lanes.get(name) ?? pLimit(1);
    lanes.set(name, inTurn);
    return inTurn(() => limitOpenings(reopen, name, openOwnState(given)));
  }
  async function reopen(name: string, state: OwnState): Promise<void> {
    const config = settings.subjects.find((one) => one.name === name);
    const before = getSubjectContext(subjectContexts, name);
    add(await (config ? openConfigured(config, state) : openLab(labDir ?? '', state)));
    const closed = pause(CLOSE_DELAY_MS, closing.signal)
      .then(() => before.observer.close())
      .catch((error: Error) => warn(`failed to close the earlier connections of ${name}: ${error.message}`))
      .finally(() => replaced.delete(closed));
    replaced.add(closed);
  }

  return {
    subjectContexts,
    hostIndexes,
    graphs: dependencies.graphs,
    reopen: reopenInTurn,
    followHosts() {
      sight = openSight(settings, env);
      hostIndexes.forget();
      subjectContexts.followHosts(sight.findOtherHosts);
    },
    async close() {
      closing.abort();
      await Promise.all([dependencies.close(), subjectContexts.close(), ...replaced]);
    },
  };
}

/** A service type that sets its own number of samples or window always gets them in full. */
const hasDefaultProof = ({ proofSamples, proofWindowMs, sampleMs }: WatchTimings): boolean =>
  Object.values(DEFAULT_WATCH).some(
    (usual) =>
      usual.proofSamples === proofSamples && usual.proofWindowMs === proofWindowMs && usual.sampleMs === sampleMs,
  );

export const getTimings = (watch: WatchTimings, waits: WorkerSettings['waits']): TicketTimes => ({
  proof: {
    samples: watch.proofSamples,
    windowMs: watch.proofWindowMs,
    sampleMs: watch.sampleMs,
    deadlineMs: watch.proofDeadlineMs,
    ...(hasDefaultProof(watch) && {
      byEvidence: { samples: 3, sampleMs: 0.4 * watch.sampleMs, windowMs: watch.sampleMs },
    }),
  },
  stabilityMs: watch.stabilityMs,
  ...waits,
});
