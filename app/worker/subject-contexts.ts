import { join } from 'node:path';
import pLimit from 'p-limit';
import { listNeighbourData } from '../../activities/host-access.js';
import type { SubjectContext } from '../../activities/subject-context.js';
import { detectLabType } from '../../chaos/labs.js';
import { openConsole } from '../../src/checks/console/open.js';
import { formatMistake, listInlinePlaybooks } from '../../src/checks/definition.js';
import { openChecks } from '../../src/checks/open.js';
import { openQueries } from '../../src/checks/queries/open.js';
import { parseDuration } from '../../src/config/parse-duration.js';
import type { OpenTicket } from '../../src/domain/dispatch/correlation.js';
import { DEFAULT_WATCH, type WatchTimings } from '../../src/domain/profile.js';
import type { DependencyGraph } from '../../src/drift/connections/graph.js';
import { openHomeStore } from '../../src/evidence/home.js';
import { describeAccess } from '../../src/host/access.js';
import { createLoginPool } from '../../src/host/logins.js';
import type { Pacer } from '../../src/host/pacer.js';
import { openDrift } from '../../src/lasting/open-drift.js';
import { openFileRepairs } from '../../src/lasting/repairs.js';
import { getPlaybookFolder, readProbedPlaybooks } from '../../src/playbooks/folder.js';
import { tryPlaybooksFirst } from '../../src/reasoner/playbooks-first.js';
import { createGitHost } from '../../src/source/git-host.js';
import { openSource } from '../../src/source/open.js';
import { attach } from '../../src/subject/attach.js';
import type { OpenSubject } from '../../src/subject/type.js';
import type { KnownType } from '../../src/subject-type/type.js';
import { attachTools } from '../../src/tools/contribution.js';
import { getSubjectTools, openTools } from '../../src/tools/open.js';
import type { Env } from '../../src/util/env.js';
import { getSubjectType } from '../../subjects/registry.js';
import type { TicketTimes } from '../../workflows/contract.js';
import { loadSubjectChecks } from '../config/checks.js';
import { listGrantedHosts } from '../config/grants.js';
import { getMachineAddress, mapPhysicalMachines, openHosts } from '../config/hosts.js';
import { attachPlaybooks } from '../config/playbooks.js';
import type { FleetSubject } from '../config/subject.js';
import { openDependencies } from './dependencies.js';
import { EstateContexts } from './implicit-contexts.js';
import { openJsonStore } from './json-store.js';
import { lookNextDoor } from './next-door.js';
import { chooseReasoner, type ReasonerDeps } from './reasoner.js';
import type { WarningUpdate } from './restart-notices.js';
import { buildSelfScope } from './self-scope.js';
import type { WorkerSettings } from './settings.js';
import { openSight } from './sight.js';

export interface OpenSubjectContexts {
  readonly subjectContexts: ReadonlyMap<string, SubjectContext>;
  /** The graph of each configured service's environment, by service. */
  readonly graphs: ReadonlyMap<string, DependencyGraph>;
  close(): Promise<void>;
}

type Deps = Omit<ReasonerDeps, 'subject' | 'hosts'> & {
  readonly env: Env;
  readonly warn: (why: string) => void;
  /** Set for an on-demand investigation, as opposed to continuous monitoring. See `OpenDeps`. */
  readonly isOnDemand?: true;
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
  const watched = subjects.length;
  const addSight = openSight(settings, env);
  const shareReads = createLoginPool();
  const dependencies = openDependencies(subjects, { ...deps, stateDir: snapshotDir });
  const subjectContexts = new EstateContexts(settings, {
    ...deps,
    addSight,
    objects: openHomeStore(snapshotDir),
    limit: limitSnapshots,
    watch: DEFAULT_WATCH[profile],
    times: getTimings(DEFAULT_WATCH[profile], settings.waits),
  });
  const openMemory = (name: string) => openJsonStore(stateDir, `${name}.json`);

  async function openLab(dir: string): Promise<SubjectContext> {
    const type = await detectLabType(dir);
    return buildContext(type, await type.openLab(dir, { ...deps, profile }));
  }

  async function openConfigured(config: FleetSubject): Promise<SubjectContext> {
    const type = getSubjectType(config.type);
    const memory = openMemory(`subjects/${config.name}`);
    const podMemory = openMemory(`subjects/${config.name}.pods`);
    const objects = openHomeStore(snapshotDir);
    const hosts = (deps.openHosts ?? openHosts)(listGrantedHosts(config), env);
    shareReads(config.hosts, hosts);
    return buildContext(
      type,
      await type.open(config, { ...deps, profile, memory, podMemory, objects, watched, hosts }),
      config,
    );
  }

  /** Adds the contributions that any service can have, in this order. Those that are not configured are left out. */
  async function attachAll(type: KnownType, own: OpenSubject, config?: FleetSubject): Promise<OpenSubject> {
    const { name } = own.subject;
    const common = { ...deps, stateDir, watch: type.watch[profile], hosts: config?.hosts ?? [] };

    const checks = await loadSubjectChecks({ type, subject: config }, settings.configFile);
    for (const mistake of checks.mistakes) warn(`skipped because of a configuration error: ${formatMistake(mistake)}`);
    const reading = { ...common, prometheus: config?.tools?.prometheus, self: buildSelfScope(settings) };
    let open = await openChecks(own, checks, {
      ...reading,
      memory: openMemory(`subjects/${name}.checks`),
      historyMemory: openMemory(`subjects/${name}.past`),
      listTickets: deps.listTicketsOf?.bind(null, name),
      watched,
    });
    open = openQueries(open, checks, reading);
    open = openConsole(open, checks.console, common.hosts);

    open = attach(open, { contribution: { name: 'access', promptContext: describeAccess(common.hosts) } });

    const source = config ? config.source : own.source;
    const key = `source/${name}`;
    if (source) open = await openSource(open, source, { ...common, dir: join(stateDir, key), memory: openMemory(key) });

    const playbooks = { type: type.name, folder: config?.playbooks, inline: listInlinePlaybooks(checks) };
    open = await attachPlaybooks(open, playbooks, common);

    const setting = config?.snapshotInterval ?? '';
    const interval = setting === 'off' ? setting : (parseDuration(setting) ?? undefined);
    const graph = dependencies.graphs.get(name);
    open = openDrift(open, {
      ...common,
      interval,
      objects: openHomeStore(snapshotDir),
      limit: limitSnapshots,
      lookNextDoor:
        graph &&
        ((host, since, ownRead) => lookNextDoor(subjectContexts, graph, { service: name, host, since }, ownRead)),
      memory: openMemory(`subjects/${name}.warnings`),
      restartMemory: openMemory(`subjects/${name}.restarts`),
      onWarnings: async (warnings, before) => deps.onWarnings?.({ subject: name, warnings, before }),
    });

    return attachTools(
      { ...open, fileRepairs: openRepairs(open, config) },
      config ? openTools(getSubjectTools(config), env, { own: config, all: subjects }) : [],
    );
  }

  function openRepairs(open: OpenSubject, config?: FleetSubject) {
    const { name } = open.subject;
    const { configSource, environment = name, hosts = [] } = config ?? {};
    const view = { dir: join(stateDir, 'source', `${name}.config`), path: env.PATH || '/usr/bin:/bin' };
    return openFileRepairs(open, {
      memory: openMemory(`subjects/${name}.repairs`),
      repository: configSource && {
        ...configSource,
        git: createGitHost({ ...configSource, ...view }),
        secrets: deps.secrets,
      },
      groups: [name, environment],
      addresses: new Map(hosts.map((host) => [host.name, host.address])),
      now: deps.now,
    });
  }

  async function buildContext(type: KnownType, own: OpenSubject, config?: FleetSubject): Promise<SubjectContext> {
    const open = addSight(await attachAll(type, own, config), config);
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
      environment: config?.environment,
      listNeighbourData: (host, signal) => listNeighbourData(contexts, { service: subject.name, host }, signal),
      learning: { type: type.name, folder },
      configuredHosts: config?.hosts.flatMap(({ name, address }) => [name, address]),
      machines: new Map(config?.hosts.map((host) => [host.name, getMachineAddress(host)])),
      physicalMachines: mapPhysicalMachines(config?.hosts ?? []),
      kind: `${type.name} ${config?.use ?? 'none'}`,
      times: getTimings(watch, settings.waits),
    };
  }

  const contexts = await Promise.all([...(labDir === null ? [] : [openLab(labDir)]), ...subjects.map(openConfigured)]);
  for (const context of contexts) subjectContexts.set(context.subject.name, dependencies.attach(context));
  return {
    subjectContexts,
    graphs: dependencies.graphs,
    close: async () => void (await Promise.all([dependencies.close(), subjectContexts.close()])),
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
