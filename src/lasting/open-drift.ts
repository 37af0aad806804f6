import { toDataOwner } from '../changes/data-dirs.js';
import { DIFF_API } from '../domain/drift/comparison.js';
import { MAX_STATE_AGE_SAMPLES } from '../domain/profile.js';
import { failure } from '../domain/result.js';
import { NodeComparer } from '../drift/compare/comparer.js';
import { contributeDiff, isDiffCall } from '../drift/diff-api.js';
import { recallDependencies, recallNeighbour, recallSecrets } from '../drift/host-index/unchanged.js';
import { FaultSnapshots } from '../drift/recovery/watch.js';
import { watchNodeChanges } from '../drift/seen/watch.js';
import { ServiceNodes, type ServiceNodesDeps } from '../drift/service-nodes.js';
import { type KeeperDeps, listFailingTargets, SnapshotKeeper } from '../drift/snapshot/keeper.js';
import { borrowKeyedHash, openKeyedHash } from '../drift/snapshot/keyed-hash.js';
import { NodeSecrets } from '../drift/snapshot/node-secrets.js';
import { type BaselineStore, openBaselineStore } from '../drift/snapshot/store.js';
import type { ObjectStore } from '../evidence/object-store.js';
import type { Pacer } from '../host/pacer.js';
import { attach } from '../subject/attach.js';
import type { NodeDescription } from '../subject/members.js';
import type { OpenDeps, OpenSubject, SubjectStateStore } from '../subject/type.js';
import { cacheBriefly } from '../util/cache-briefly.js';
import { createDiffAnswers, type DiffAnswerDeps } from './diff-answers.js';
import { RestartHistory } from './restart-history.js';
import { RestartWatch, type RestartWatchDeps } from './restart-watch.js';
import { findValidator } from './validator.js';

export interface DriftDeps
  extends ServiceNodesDeps,
    Pick<DiffAnswerDeps, 'secrets' | 'sight' | 'lookNextDoor'>,
    Pick<KeeperDeps, 'limit' | 'warn'>,
    Pick<OpenDeps, 'logSeen' | 'isAlertOpen'>,
    Pick<RestartWatchDeps, 'memory' | 'onWarnings'> {
  readonly objects: ObjectStore;
  readonly isOnDemand?: boolean;
  readonly pacer?: Pacer;
  readonly areTicketsLate?: () => boolean;
  /** Keeps which nodes Medic has seen restart. */
  readonly restartMemory?: SubjectStateStore;
  /** The time between two snapshots of a node, or `off` for none. If omitted, it depends on the number of nodes. */
  readonly interval?: number | 'off';
}

const DEFAULT_INTERVAL_MS = 5 * 60_000;
/** Minimum average time between a service's snapshots. It lengthens the default interval in a large cluster. */
const MIN_SPACING_MS = 6_000;
/**
 * Number of polls (usually two minutes) for which a node must stay healthy before a new snapshot of it is trusted. A
 * fault can take this long to make a health check fail.
 */
const SETTLE_SAMPLES = 24;
/** Number of polls (usually 30 seconds) between two looks at a host's files. */
const FILE_POLL_SAMPLES = 6;

/** Used when snapshots are turned off. Stored snapshots are ignored, because they would be out of date. */
const NO_BASELINES: BaselineStore = { read: async () => null, write: async () => {} };

/**
 * Takes snapshots of a service's healthy nodes during monitoring, and adds `diff` queries that show what has changed on
 * a node since then. Does nothing if Medic cannot access the service's hosts.
 */
export function openDrift(open: OpenSubject, deps: DriftDeps): OpenSubject {
  const { subject, observer, hosts } = open;
  if (!subject.describeNodes || hosts.size === 0) return open;
  const { now, secrets, watch, interval, logSeen, sight } = deps;
  const hasPods = subject.tools?.includes(DIFF_API);
  const store = interval === 'off' ? NO_BASELINES : openBaselineStore(deps.objects, subject.name, hosts);
  const closing = new AbortController();
  const serviceNodes = new ServiceNodes(open, deps, closing.signal);
  const nodeSecrets = new NodeSecrets();
  const onSecrets = nodeSecrets.remember.bind(nodeSecrets);
  const settleMs = SETTLE_SAMPLES * watch.sampleMs;
  const getHash =
    deps.isOnDemand || deps.observeNodes ? borrowKeyedHash(deps.objects) : () => openKeyedHash(deps.objects);
  const findIndex = sight?.findIndex;
  const onReading =
    logSeen && interval !== 'off' ? watchNodeChanges(subject.name, { ...deps, hosts, findIndex, logSeen }) : undefined;
  const shared = {
    getHash,
    findIndex,
    isHostOpen: sight?.isOpen,
    hosts,
    http: observer.http,
    secrets,
    onSecrets,
    onReading,
    now,
    store,
    settleMs,
  };
  // A snapshot or a pass over a host's files costs as much as dozens of samples.
  const areSamplesLate = () => (deps.pacer?.getDelayMs('sample') ?? 0) > 0;
  const restarts = new RestartWatch({
    ...deps,
    ...shared,
    areSamplesLate,
    signal: closing.signal,
    service: subject.name,
    findValidator: (node) => (serviceNodes.last ? findValidator(subject, serviceNodes.last.state, node) : null),
    getPollMs: (nodes) => Math.max(FILE_POLL_SAMPLES * watch.sampleMs, (nodes * MIN_SPACING_MS) / 10),
  });
  const history = deps.restartMemory && new RestartHistory(deps.restartMemory, deps.warn);
  const keeper = new SnapshotKeeper({
    ...deps,
    ...shared,
    isBehind: () => areSamplesLate() || deps.areTicketsLate?.() === true,
    takeSnapshot: (...args) => restarts.takeHealthySnapshot(...args),
    getIntervalMs: (nodes) =>
      typeof interval === 'number' ? interval : Math.max(DEFAULT_INTERVAL_MS, nodes * MIN_SPACING_MS),
  });
  const recoveries = new FaultSnapshots({
    ...deps,
    ...shared,
    service: subject.name,
    signal: closing.signal,
    canReload: async (node) => (await serviceNodes.find(node, closing.signal))?.canReload === true,
  });
  const comparer = new NodeComparer({
    ...shared,
    getHealthHistory: (node) => keeper.getHealthHistory(node),
    onRead(read, otherHost) {
      nodeSecrets.track(read, otherHost);
      read.then((collection) => recoveries.onRead(collection)).catch(() => {});
    },
  });

  // The tickets of one incident ask about the same neighbours at the same time.
  const readOutline = cacheBriefly(
    async (name: string) => {
      const target = await serviceNodes.find(name, closing.signal);
      return target && comparer.readChanges(target, closing.signal);
    },
    watch.sampleMs,
    now,
  );

  /** The comparison that asks reads its own host's network, so a node there that has not changed needs no read. */
  const readChanges = async (name: string, isSameHost = false) => {
    const found = isSameHost && (await serviceNodes.findRunning(name));
    return (
      (found && (await recallNeighbour(found.node, found.startedAt, { ...shared, ...watch }))) || readOutline(name)
    );
  };

  /** Reads the nodes on a host that have had no snapshot or comparison since this process started. */
  const readNewNodes = async (host: string) => {
    const nodes = serviceNodes.describe(
      serviceNodes.last ? serviceNodes.last.state : await serviceNodes.readNodeState(closing.signal),
    );
    const unread = nodes.filter((node) => node.host === host && !nodeSecrets.has(node));
    const read = async (node: NodeDescription) => {
      const values = await recallSecrets(node, { ...shared, ...watch });
      return values ? onSecrets(node, values) : deps.limit(() => comparer.readSecrets(node, closing.signal));
    };
    await Promise.all(unread.map(read));
  };

  return attach(open, {
    contribution: hasPods ? { name: 'host-diff', ownsCall: isDiffCall } : contributeDiff(),
    ...createDiffAnswers(open, { ...deps, serviceNodes, comparer, keeper, store, nodeSecrets }),
    ...(interval !== 'off' && { recoveries }),
    async readSecrets(host) {
      if (host !== undefined) await nodeSecrets.refresh(host, now(), () => readNewNodes(host));
      return nodeSecrets.list(host);
    },
    onSample(state, results) {
      open.onSample?.(state, results);
      const nodes = serviceNodes.describe(state);
      history?.onSample(nodes);
      if (interval === 'off') return;
      serviceNodes.remember(state);
      keeper.onSample(nodes, listFailingTargets(results));
      restarts.onSample(nodes);
    },
    async recallDependencies(name) {
      const found = await serviceNodes.findRunning(name);
      // A comparison that a plan's check reuses may be as old.
      const sampleMs = MAX_STATE_AGE_SAMPLES * watch.sampleMs;
      return found && recallDependencies(found.node, found.startedAt, { ...shared, sampleMs });
    },
    async planRestoration(name, path, signal) {
      const target = await serviceNodes.find(name, signal);
      return target ? comparer.planRestoration(target, path, signal) : failure(`${name} has no snapshots`);
    },
    async listData(names, signal) {
      const nodes = serviceNodes
        .describe(serviceNodes.last?.state ?? (await serviceNodes.readState(signal)))
        .filter(({ host }) => names.includes(host));
      const withStored = async (node: NodeDescription) => {
        const stored = (await store.read(node))?.latest.dependencies.dataDirs ?? [];
        return { ...node, dataDirs: [...(node.dataDirs ?? []), ...stored] };
      };
      return toDataOwner(subject.name, await Promise.all(nodes.map(withStored)));
    },
    listNodes: async (signal) => serviceNodes.describe(await serviceNodes.readNodeState(signal)),
    readChanges,
    hasRestarted: history && ((node) => history.hasRestarted(node)),
    listMissingSnapshots: () => keeper.listMissing(),
    listRestartWarnings: () => restarts.list(),
    reviewRestarts: (state) => restarts.review(serviceNodes.describe(state)),
    async observe(tier, ...rest) {
      const state = await observer.observe(tier, ...rest);
      serviceNodes.remember(state);
      return tier === 'placement' ? { ...(state as object), hasDiffApi: true } : state;
    },
    close() {
      closing.abort();
      return Promise.all([keeper.close(), restarts.waitUntilIdle(), history?.waitUntilIdle()]);
    },
  });
}
