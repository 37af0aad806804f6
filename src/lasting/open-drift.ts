import { toDataOwner } from '../changes/data-dirs.js';
import { notAvailable } from '../domain/diagnosis/evidence.js';
import type { HttpCall } from '../domain/diagnosis/query.js';
import {
  buildLoneDiffCall,
  type Comparison,
  DIFF_API,
  getInterruption,
  type NextDoor,
} from '../domain/drift/comparison.js';
import { type Instant, instant } from '../domain/ids.js';
import { MAX_STATE_AGE_SAMPLES, type WatchTimings } from '../domain/profile.js';
import { failure } from '../domain/result.js';
import { NodeComparer } from '../drift/compare/comparer.js';
import type { NodeInCluster } from '../drift/compare/related.js';
import { serializeComparison } from '../drift/compare/serialize.js';
import { contributeDiff, DIFF_USAGE, isDiffCall, parseDiffPath } from '../drift/diff-api.js';
import { type HostSight, readOtherHosts, readOwnHost } from '../drift/host-index/host-reports.js';
import { recallDependencies, recallNeighbour, recallSecrets } from '../drift/host-index/unchanged.js';
import { FaultSnapshots } from '../drift/recovery/watch.js';
import { watchNodeChanges } from '../drift/seen/watch.js';
import { type KeeperDeps, listFailingTargets, SnapshotKeeper } from '../drift/snapshot/keeper.js';
import { openKeyedHash } from '../drift/snapshot/keyed-hash.js';
import { NodeSecrets } from '../drift/snapshot/node-secrets.js';
import { type BaselineStore, openBaselineStore } from '../drift/snapshot/store.js';
import type { ObjectStore } from '../evidence/object-store.js';
import { attach } from '../subject/attach.js';
import type { NodeDescription } from '../subject/members.js';
import type { HttpResult } from '../subject/observer.js';
import type { OpenDeps, OpenSubject, SubjectStateStore } from '../subject/type.js';
import { cacheBriefly } from '../util/cache-briefly.js';
import { addOwners } from './owners.js';
import { RestartHistory } from './restart-history.js';
import { RestartWatch, type RestartWatchDeps } from './restart-watch.js';
import { findValidator } from './validator.js';

export interface DriftDeps
  extends Pick<KeeperDeps, 'limit' | 'areTicketsLate' | 'now' | 'warn'>,
    Pick<OpenDeps, 'logSeen' | 'isAlertOpen'>,
    Pick<RestartWatchDeps, 'memory' | 'onWarnings'> {
  readonly objects: ObjectStore;
  /** Keeps which nodes Medic has seen restart. */
  readonly restartMemory?: SubjectStateStore;
  readonly secrets: readonly string[];
  readonly watch: Pick<WatchTimings, 'sampleMs'>;
  /** The time between two snapshots of a node, or `off` for none. If omitted, it depends on the number of nodes. */
  readonly interval?: number | 'off';
  readonly sight?: HostSight;
  /** Reads the nodes and their processes without the sources of the checks, for a process that does not monitor them. */
  readonly observeNodes?: (signal: AbortSignal) => Promise<unknown>;
  readonly lookNextDoor?: (host: string, since: Instant, ownRead: Promise<unknown>) => Promise<NextDoor | undefined>;
}

type ComparedNode = NodeInCluster & { readonly canReload: boolean };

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
/** How far back a comparison looks for restarts and changes in other services. */
const NEXT_DOOR_MS = 60 * 60_000;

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
  const describeNodes = (state: unknown) => listNodes(open, state);
  const store = interval === 'off' ? NO_BASELINES : openBaselineStore(deps.objects, subject.name, hosts);
  const closing = new AbortController();
  const nodeSecrets = new NodeSecrets();
  const onSecrets = nodeSecrets.remember.bind(nodeSecrets);
  const settleMs = SETTLE_SAMPLES * watch.sampleMs;
  const getHash = () => openKeyedHash(deps.objects);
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
  const restarts = new RestartWatch({
    ...deps,
    ...shared,
    signal: closing.signal,
    service: subject.name,
    findValidator: (node) => (last ? findValidator(subject, last.state, node) : null),
    getPollMs: (nodes) => Math.max(FILE_POLL_SAMPLES * watch.sampleMs, (nodes * MIN_SPACING_MS) / 10),
  });
  const history = deps.restartMemory && new RestartHistory(deps.restartMemory, deps.warn);
  const keeper = new SnapshotKeeper({
    ...deps,
    ...shared,
    takeSnapshot: (...args) => restarts.takeHealthySnapshot(...args),
    getIntervalMs: (nodes) =>
      typeof interval === 'number' ? interval : Math.max(DEFAULT_INTERVAL_MS, nodes * MIN_SPACING_MS),
  });
  const recoveries = new FaultSnapshots({
    ...deps,
    ...shared,
    service: subject.name,
    signal: closing.signal,
    canReload: async (node) => (await findNode(node, closing.signal))?.canReload === true,
  });
  const comparer = new NodeComparer({
    ...shared,
    getHealthHistory: (node) => keeper.getHealthHistory(node),
    onRead(read, otherHost) {
      nodeSecrets.track(read, otherHost);
      read.then((collection) => recoveries.onRead(collection)).catch(() => {});
    },
  });
  /** The latest complete comparison of each node, by the path of the query for that node alone. */
  const compared = new Map<string, { readonly atMs: number; readonly response: HttpResult }>();
  const isRecent = ({ atMs }: { readonly atMs: number }) => now() - atMs <= MAX_STATE_AGE_SAMPLES * watch.sampleMs;
  let last: { readonly state: unknown; readonly atMs: number } | null = null;

  const readState = async (signal?: AbortSignal): Promise<unknown> =>
    last && isRecent(last) ? last.state : observer.observe('vitals', signal);

  const { observeNodes } = deps;
  const readNodesOnly = observeNodes && cacheBriefly(() => observeNodes(closing.signal), watch.sampleMs, now);
  /** Enough to list the nodes, which is all that a neighbour's ticket usually needs. */
  const readNodeState = (signal?: AbortSignal): Promise<unknown> =>
    readNodesOnly && !(last && isRecent(last)) ? readNodesOnly() : readState(signal);

  const findRunningNode = async (name: string) => {
    const state = await readNodeState(closing.signal);
    const node = describeNodes(state).find((one) => one.name === name && one.isUp);
    const status = node && subject.processStatus?.(state, name);
    const startedAt = status?.known && status.value.state === 'running' ? status.value.startedAt : null;
    return node && startedAt ? { node, startedAt } : null;
  };

  const findNode = async (name: string, signal?: AbortSignal): Promise<ComparedNode | null> => {
    const state = await readState(signal);
    const nodes = describeNodes(state);
    const node = nodes.find((one) => one.name === name);
    const failing = listFailingTargets(
      subject.checks.filter(({ use }) => use === 'files').map(({ check }) => check(state)),
    );
    const reload = subject.findOperation?.(state, name, 'reload');
    const canReload = reload?.ok === true && !reload.value.stops;
    return node ? { node, nodes, canReload, isHealthy: (one) => one.isUp && !failing.has(one.name) } : null;
  };

  /** The node has worked with whatever happened before the first snapshot of its latest healthy run. */
  const lookNextDoor = async (node: NodeDescription, ownRead: Promise<unknown>) => {
    const healthyAt = (await store.read(node))?.atStart.at;
    const earliest = instant(now() - NEXT_DOOR_MS);
    return deps.lookNextDoor?.(node.host, healthyAt && healthyAt > earliest ? healthyAt : earliest, ownRead);
  };

  // The tickets of one incident ask about the same neighbours at the same time.
  const readOutline = cacheBriefly(
    async (name: string) => {
      const target = await findNode(name, closing.signal);
      return target && comparer.readChanges(target, closing.signal);
    },
    watch.sampleMs,
    now,
  );

  /** The comparison that asks reads its own host's network, so a node there that has not changed needs no read. */
  const readChanges = async (name: string, isSameHost = false) => {
    const found = isSameHost && (await findRunningNode(name));
    return (
      (found && (await recallNeighbour(found.node, found.startedAt, { ...shared, ...watch }))) || readOutline(name)
    );
  };

  const readOthers = (host: string, ownRead: Promise<unknown>) =>
    sight ? readOtherHosts(sight, { host, nowMs: now() }, ownRead) : [];

  const listFiles = async (node: NodeDescription, path: string): Promise<HttpResult> => {
    const ownRead = store
      .read(node)
      .then((baseline) => sight && readOwnHost(sight, { host: node.host, baseline, path, nowMs: now() }));
    const [own, others] = await Promise.all([ownRead, path === '/' ? readOthers(node.host, ownRead) : []]);
    if (!own) return toFailure(`Medic keeps no index of ${node.host} that this ticket may read`);
    const body = serializeComparison({ hostChanges: [own, ...others] }, [...secrets, ...nodeSecrets.list(node.host)]);
    return { status: 200, node: node.name, body };
  };

  const compare = async (target: ComparedNode, isAlone: boolean, signal?: AbortSignal): Promise<HttpResult> => {
    const annotate = async (one: Comparison) => {
      const node = target.nodes.find(({ name }) => name === one.node);
      return node ? addOwners(node, one, { hosts, now, secrets: [...secrets, ...nodeSecrets.list()], signal }) : one;
    };
    const ownRead = comparer.compare(target, signal, { isAlone, annotate });
    const { host } = target.node;
    const [result, nextDoor, others] = await Promise.all([
      ownRead,
      isAlone ? undefined : lookNextDoor(target.node, ownRead),
      isAlone ? [] : readOthers(host, ownRead),
    ]);
    if ('failure' in result) return toFailure(result.failure);
    const own =
      sight &&
      !isAlone &&
      (await readOwnHost(sight, { host, baseline: await store.read(target.node), comparison: result, nowMs: now() }));
    const hostChanges = [...(own ? [own] : []), ...others];
    const known = [result, ...(result.related ?? [])].flatMap(({ host }) => nodeSecrets.list(host ?? target.node.host));
    const body = serializeComparison(
      {
        ...result,
        nextDoor,
        ...(hostChanges.length > 0 && { hostChanges }),
        ...(target.canReload && { canReload: true }),
      },
      [...secrets, ...known],
    );
    const response = { status: 200, node: result.node, body };
    const { path } = buildLoneDiffCall(result.node);
    for (const [key, one] of compared) if (key === path || !isRecent(one)) compared.delete(key);
    if (!result.needsMoreTime && getInterruption(result) === null)
      compared.set(path, { atMs: Date.parse(result.at), response });
    return response;
  };

  const answer = async (call: HttpCall, signal?: AbortSignal): Promise<HttpResult> => {
    const request = parseDiffPath(call.path);
    if (!request) return toFailure(DIFF_USAGE);
    const target = await findNode(request.node, signal);
    if (hasPods && (!target || request.fact?.kind === 'object')) return observer.http(call, signal);
    if (!target)
      return {
        status: null,
        body: '',
        node: null,
        ...notAvailable(`${request.node} is not on a host that Medic can access`),
      };
    if (request.files) return listFiles(target.node, request.files);
    if (!request.fact) return compare(target, request.isAlone === true, signal);
    keeper.holdBaseline(request.node);
    const result = await comparer.checkFact(target, { ...request, fact: request.fact }, signal);
    return 'failure' in result ? toFailure(result.failure) : { status: 200, node: request.node, body: result.answer };
  };

  /** Reads the nodes on a host that have had no snapshot or comparison since this process started. */
  const readNewNodes = async (host: string) => {
    const nodes = describeNodes(last ? last.state : await readNodeState(closing.signal));
    const unread = nodes.filter((node) => node.host === host && !nodeSecrets.has(node));
    const read = async (node: NodeDescription) => {
      const values = await recallSecrets(node, { ...shared, ...watch });
      return values ? onSecrets(node, values) : deps.limit(() => comparer.readSecrets(node, closing.signal));
    };
    await Promise.all(unread.map(read));
  };

  return attach(open, {
    contribution: hasPods ? { name: 'host-diff', ownsCall: isDiffCall } : contributeDiff(),
    ...(interval !== 'off' && { recoveries }),
    async readSecrets(host) {
      if (host !== undefined) await nodeSecrets.refresh(host, now(), () => readNewNodes(host));
      return nodeSecrets.list(host);
    },
    onSample(state, results) {
      open.onSample?.(state, results);
      const nodes = describeNodes(state);
      history?.onSample(nodes);
      if (interval === 'off') return;
      last = { state, atMs: now() };
      keeper.onSample(nodes, listFailingTargets(results));
      restarts.onSample(nodes);
    },
    recallResponse({ api, path }) {
      const found = api === DIFF_API ? compared.get(path) : undefined;
      return found && isRecent(found) ? found.response : null;
    },
    async recallDependencies(name) {
      const found = await findRunningNode(name);
      // A comparison that a plan's check reuses may be as old.
      const sampleMs = MAX_STATE_AGE_SAMPLES * watch.sampleMs;
      return found && recallDependencies(found.node, found.startedAt, { ...shared, sampleMs });
    },
    async compareFiles(name, signal) {
      const target = await findNode(name, signal);
      const result = target && (await comparer.compareFiles(target, signal));
      return (
        result && { status: 200, node: name, body: serializeComparison(result, [...secrets, ...nodeSecrets.list()]) }
      );
    },
    async planRestoration(name, path, signal) {
      const target = await findNode(name, signal);
      return target ? comparer.planRestoration(target, path, signal) : failure(`${name} has no snapshots`);
    },
    async listData(names, signal) {
      const nodes = describeNodes(last?.state ?? (await readState(signal))).filter(({ host }) => names.includes(host));
      const withStored = async (node: NodeDescription) => {
        const stored = (await store.read(node))?.latest.dependencies.dataDirs ?? [];
        return { ...node, dataDirs: [...(node.dataDirs ?? []), ...stored] };
      };
      return toDataOwner(subject.name, await Promise.all(nodes.map(withStored)));
    },
    listNodes: async (signal) => describeNodes(await readNodeState(signal)),
    readChanges,
    hasRestarted: history && ((node) => history.hasRestarted(node)),
    listMissingSnapshots: () => keeper.listMissing(),
    listRestartWarnings: () => restarts.list(),
    reviewRestarts: (state) => restarts.review(describeNodes(state)),
    async observe(tier, ...rest) {
      const state = await observer.observe(tier, ...rest);
      last = { state, atMs: now() };
      return tier === 'placement' ? { ...(state as object), hasDiffApi: true } : state;
    },
    answer: (call, signal) => answer(call, signal).catch((error) => toFailure(String(error))),
    close() {
      closing.abort();
      return Promise.all([keeper.close(), restarts.waitUntilIdle(), history?.waitUntilIdle()]);
    },
  });
}

const listNodes = ({ subject, getStatusAddress }: OpenSubject, state: unknown): readonly NodeDescription[] =>
  (subject.describeNodes?.(state) ?? []).map((node) => {
    const status = getStatusAddress?.(node.name);
    return status && node.addresses.length > 0 && !node.addresses.includes(status)
      ? { ...node, addresses: [...node.addresses, status] }
      : node;
  });

const toFailure = (failure: string): HttpResult => ({ status: null, body: '', failure, node: null });
