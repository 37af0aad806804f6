import {
  type Comparison,
  type Difference,
  type FactKind,
  getDifferenceKey,
  type Hunk,
  INDEXED_FILES,
  NETWORK_KINDS,
  type NeighbourChanges,
} from '../../domain/drift/comparison.js';
import type { Target } from '../../domain/ids.js';
import type { NodeDescription } from '../../subject/members.js';
import { keepUpWith } from '../../util/stragglers.js';
import { toDifferences } from '../host-index/differences.js';
import {
  compareIndexedFact,
  isNearby,
  listChangesSince,
  mergeDifferences,
  planIndexedRestoration,
  toReference,
} from '../host-index/node-view.js';
import { type CollectDeps, type Collection, collect, describeIdentity, takeSnapshot } from '../snapshot/collect.js';
import { type ErrorOptions, listErrors, listReadLogs } from '../snapshot/errors.js';
import { parseSpaceUsers } from '../snapshot/host-facts.js';
import type { HealthHistory } from '../snapshot/keeper.js';
import { listNotices } from '../snapshot/notices.js';
import { parseStat } from '../snapshot/path-facts.js';
import { buildProcessTable } from '../snapshot/process-table.js';
import type { RunOptions } from '../snapshot/run-script.js';
import {
  type FactId,
  getFact,
  isChangedSinceStart,
  isInDataDir,
  PATH_KINDS,
  type Snapshot,
} from '../snapshot/snapshot.js';
import { type Baseline, type BaselineStore, mapBaseline } from '../snapshot/store.js';
import { alignMasks } from '../snapshot/stored-masks.js';
import { compareFact, listDifferences } from './compare.js';
import { addConfigCheck } from './config-check.js';
import { listConfigFiles } from './config-files.js';
import { describeContainer } from './container.js';
import { getContentFact } from './contents.js';
import type { CompareContext } from './healthy-value.js';
import { listKnownDependencies, mergeDependencies } from './known-dependencies.js';
import { readNamedPaths } from './named-paths.js';
import { describeToNeighbours } from './neighbour.js';
import { translatePeers } from './peers.js';
import { findRelated, type NodeInCluster, readOutlinesAhead } from './related.js';
import { planRestoration } from './restoration.js';
import { limitComparison } from './serialize.js';

/** A start script normally replaces itself with the service's program well within this time. */
const SCRIPT_MS = 10_000;

/** Says how far an unhealthy node's restart has got. Returns `undefined` if no restart is pending or in progress. */
export function getStartupPhase({ snapshot, report, clock }: Collection, healthy: Snapshot): Comparison['startup'] {
  const { process, facts, dependencies } = snapshot;
  if (report.isRestartScheduled)
    return process.startedAtMs === healthy.process.startedAtMs && process.restarts === healthy.process.restarts
      ? 'pending'
      : undefined;
  const sinceMs = report.preparingSinceMs ?? (process.state === 'running' ? process.startedAtMs : null);
  if (sinceMs === null || !dependencies.ports.every((port) => facts[`listener tcp/${port}`] === null)) return undefined;
  if (clock.nowMs - sinceMs < SCRIPT_MS) return 'starting';
  const isOtherProgram = process.name && healthy.process.name && process.name !== healthy.process.name;
  return report.preparingSinceMs !== undefined || isOtherProgram ? 'stuck' : undefined;
}

export interface ComparerDeps extends CollectDeps {
  readonly store: BaselineStore;
  /** The longest time for which a fault can go unnoticed by the checks. */
  readonly settleMs: number;
  readonly getHealthHistory: (node: Target) => HealthHistory;
  /** Receives each read for a comparison as it starts. `otherHost` is set if it reads a related node only in outline. */
  readonly onRead?: (read: Promise<Collection>, otherHost?: string) => void;
}

interface CompareOptions {
  /** Set to read no other node. The caller gets no second try, so a slow host is asked again here. */
  readonly isAlone?: boolean;
  /** Adds details to the differences of the node and of each related one, and keeps their order. */
  readonly annotate?: (comparison: Comparison) => Promise<Comparison>;
}

export interface FactRequest {
  readonly fact: FactId;
  /**
   * Narrows the check to part of a file or mount. For a file, this is the start of an added or removed line, or the
   * path of a key. For a mount, it is a mount option.
   */
  readonly line?: string;
  /** A value, or a trimmed line of a file. If it is set, any other value counts as healthy, even a new one. */
  readonly faulty?: string;
  /** True if this node is being read only as a healthy peer, for comparison with the node under repair. */
  readonly isPeerCheck?: boolean;
}

export type FactResult = { readonly answer: 'same' | 'differs' } | { readonly failure: string };

/** The kinds of fact that can be read without inspecting the node's process and files. */
const NETWORK_PART: readonly FactKind[] = [...NETWORK_KINDS, 'sysctl', 'clock', 'setting'];

interface NodeReading {
  readonly collection: Collection;
  readonly context: CompareContext;
  readonly peerNames: readonly Target[];
  readonly unreadPeers: readonly Target[];
}

const hasAnswered = ({ collection }: NodeReading): boolean => collection.records.output('clock') !== undefined;

const MAX_PEERS = 3;
const MAX_PEER_ADDRESSES = 200;
const PEER_CACHE_MS = 10 * 60_000;
const MAX_CACHED_PEERS = 12;
/** A process that has restarted this often, and has run for less than `STABLE_RUN_MS`, is in a crash loop. */
const REPEATED_RESTARTS = 2;
const STABLE_RUN_MS = 60_000;
/** A node can still pass its checks for this long after it has failed, because hosts and sources are polled. */
const DETECTION_MS = 30_000;
const RUNNING_ERRORS_MS = 15 * 60_000;

/** Compares nodes with their baselines (snapshots taken while they were healthy) and with their healthy peers. */
export class NodeComparer {
  readonly #deps: ComparerDeps;
  readonly #freshPeers = new Map<Target, { readonly atMs: number; readonly baseline: Baseline }>();

  constructor(deps: ComparerDeps) {
    this.#deps = deps;
  }

  async compare(
    target: NodeInCluster,
    signal?: AbortSignal,
    { isAlone = false, annotate = async (one) => one }: CompareOptions = {},
  ): Promise<Comparison | { readonly failure: string }> {
    const readOther = async (node: NodeDescription, part: RunOptions['part']) => {
      const other = await this.#read({ ...target, node }, signal, { part, patience: 'none' });
      return hasAnswered(other) ? limitComparison(this.#describe({ ...target, node }, other)) : null;
    };
    const ownRead = this.#read(target, signal, isAlone ? { patience: 'full' } : {});
    const compareOther =
      isAlone || target.isHealthy(target.node) ? null : readOutlinesAhead(target, readOther, ownRead);
    const reading = await ownRead;
    const { failure, snapshot, secrets, clock } = reading.collection;
    if (failure !== null && !hasAnswered(reading)) return { failure };
    const comparison = limitComparison(this.#describe(target, reading));
    const { baseline } = reading.context;
    const checked = baseline && { node: target.node, healthy: baseline.atStart, current: snapshot, signal };
    const compareOthers = async () => {
      const found = compareOther && (await findRelated(comparison, target, compareOther));
      return found?.related ? { ...found, related: await Promise.all(found.related.map(annotate)) } : found;
    };
    const { node } = target;
    const [validated, annotated, others, namedPaths] = await Promise.all([
      checked ? addConfigCheck(comparison, checked, { ...this.#deps, secrets }) : comparison,
      annotate(comparison),
      compareOthers(),
      readNamedPaths(comparison, {
        node,
        host: this.#deps.hosts.get(node.host),
        clockOffsetMs: clock.offsetMs,
        signal,
      }),
    ]);
    return {
      ...validated,
      ...others,
      ...(namedPaths.length > 0 && { namedPaths }),
      configFiles: listConfigFiles(reading.collection),
      differences: validated.differences.map((one, at) => ({ ...annotated.differences[at], ...one })),
      notChecked: [...annotated.notChecked, ...(others?.notChecked ?? [])],
    };
  }

  #describe({ node, nodes }: NodeInCluster, { collection, context, peerNames, unreadPeers }: NodeReading): Comparison {
    const { snapshot, notChecked, clock, secrets } = collection;
    const { baseline, peers, isFailing } = context;
    const { state, startedAtMs } = snapshot.process;
    const others = nodes.filter(({ name }) => name !== node.name).flatMap(({ addresses }) => addresses);
    const notices = listNotices(collection.records, secrets, this.#deps.hosts.get(node.host));
    const startup = baseline && !context.isHealthy && getStartupPhase(collection, baseline.latest);
    const errorStart = this.#findErrorStart(node, collection, context);
    const unappliedFiles = snapshot.dependencies.startFiles.filter((path) => isChangedSinceStart(snapshot, path));
    const differences = listAllDifferences(collection, context);
    const nearbyFiles = differences.flatMap(({ kind, name }) =>
      kind === 'file' && isNearby(snapshot, name) && !snapshot.dependencies.startFiles.includes(name) ? name : [],
    );
    return {
      node: node.name,
      ...(node.label && { label: node.label }),
      host: node.host,
      at: snapshot.at,
      snapshotAt: baseline?.latest.at ?? null,
      ...(baseline && baseline.atStart.at !== baseline.latest.at && { filesAt: baseline.atStart.at }),
      peers: peerNames,
      process: isFailing ? 'failing' : state === 'running' ? 'running' : 'unknown',
      ...(isFailing && isCrashLooping(collection, baseline) && { isCrashLooping: true }),
      ...(startup && { startup }),
      startedAt: state === 'running' && startedAtMs ? new Date(startedAtMs - clock.offsetMs).toISOString() : null,
      dependencies: {
        ...mergeDependencies(snapshot, (baseline ?? peers[0])?.latest),
        ...(nearbyFiles.length > 0 && { nearbyFiles }),
        peerAddresses: others.slice(0, MAX_PEER_ADDRESSES),
      },
      errors: listErrors(collection, { ...errorStart, isFailing, secrets }),
      logs: listReadLogs(collection, errorStart),
      ...(errorStart.failingSinceMs !== undefined && { hasFailureStart: true }),
      differences,
      ...(snapshot.container && { container: describeContainer(context, collection.records) }),
      processes: buildProcessTable(collection, baseline?.latest),
      ...(notices.length > 0 && { notices }),
      notChecked: [
        ...notChecked,
        ...(collection.hostFiles?.ok === false ? [{ what: INDEXED_FILES, why: collection.hostFiles.why }] : []),
        ...listUnreadFiles(collection, context),
        ...listBaselineGaps(collection, baseline),
        ...unreadPeers.map((name) => ({ what: `differences from ${name}`, why: 'it was slow or could not be read' })),
      ],
      ...(collection.needsMoreTime && { needsMoreTime: true }),
      ...(state === 'running' && unappliedFiles.length > 0 && { unappliedFiles }),
    };
  }

  /** Compares a node's process and startup files with its own snapshot. Returns `null` unless they were all read. */
  async readChanges(cluster: NodeInCluster, signal: AbortSignal): Promise<NeighbourChanges | null> {
    const target = { ...cluster, nodes: [cluster.node] };
    const reading = await this.#read(target, signal, { part: 'outline', patience: 'none' });
    const { failure, needsMoreTime, snapshot } = reading.collection;
    if (failure !== null || needsMoreTime || snapshot.process.state === 'unknown') return null;
    return describeToNeighbours(limitComparison(this.#describe(target, reading)), reading.collection);
  }

  /** Compares a node's process and files, but not its logs, settings or network. Returns `null` unless they were read. */
  async compareFiles(target: NodeInCluster, signal?: AbortSignal): Promise<Comparison | null> {
    const reading = await this.#read(target, signal, { part: 'node', patience: 'full' });
    return reading.collection.failure === null ? limitComparison(this.#describe(target, reading)) : null;
  }

  async checkFact(
    target: NodeInCluster,
    { fact, line, faulty, isPeerCheck }: FactRequest,
    signal?: AbortSignal,
  ): Promise<FactResult> {
    const { collection, context } = await this.#read(target, signal, {
      fact,
      patience: 'full',
      part: NETWORK_PART.includes(fact.kind) ? 'network' : 'node',
    });
    const { current, baseline, isHealthy } = context;
    const verdict = await this.#compareFact(target.node, fact, context);
    const key = getDifferenceKey(fact);
    // Be more lenient with a healthy peer that is read only for comparison. It passes even if the expected value is
    // unknown, or if it does not use the file being checked.
    const isReference = isHealthy && isPeerCheck;
    const entry = PATH_KINDS.includes(fact.kind) ? getFact(current, { kind: 'entry', name: fact.name }) : undefined;
    if (verdict.outcome === 'same') return { answer: 'same' };
    if (verdict.outcome === 'differs' && faulty !== undefined)
      return { answer: hasFaultyValue(verdict.difference, faulty) ? 'differs' : 'same' };
    if (verdict.outcome === 'differs')
      return { answer: line !== undefined && isPartRestored(verdict.difference, line) ? 'same' : 'differs' };
    const isUnused = entry !== undefined && !(baseline && getFact(baseline.latest, fact));
    // Treat a data file that no longer exists as healthy. A running service routinely deletes data files, and a deleted
    // file cannot have the wrong owner or mode.
    if (isUnused && entry === null && verdict.outcome === 'unread' && isInDataDir(current, fact.name))
      return { answer: 'same' };
    if (isReference && (verdict.outcome === 'no-reference' || isUnused)) return { answer: 'same' };
    const reason = verdict.outcome === 'unread' ? `${key} could not be read` : `no healthy value is known for ${key}`;
    return { failure: collection.failure ?? reason };
  }

  /** The host's index answers for a path that the snapshots do not have. */
  async #compareFact(node: NodeDescription, fact: FactId, context: CompareContext) {
    const { baseline, current } = context;
    const verdict = compareFact(fact, context);
    if (!baseline || !PATH_KINDS.includes(fact.kind) || ['same', 'differs'].includes(verdict.outcome)) return verdict;
    const files = await this.#deps.findIndex?.(node.host)?.read();
    return (files?.ok && compareIndexedFact(files.value, fact, baseline, current)) || verdict;
  }

  async planRestoration(target: NodeInCluster, path: string, signal?: AbortSignal) {
    const baseline = await this.#deps.store.read(target.node);
    const isInSnapshot = baseline?.atStart.lines[path] ?? baseline?.latest.lines[path];
    const files = isInSnapshot ? undefined : await this.#deps.findIndex?.(target.node.host)?.read();
    const remembered = files?.ok && files.value.past[path] ? files.value : undefined;
    const options = {
      fact: { kind: 'file', name: path },
      text: remembered && path,
      patience: 'full',
      part: 'node',
    } as const;
    const { records, snapshot } = (await this.#read(target, signal, options)).collection;
    const current = { snapshot, realPath: records.all('real').get(path) ?? path, text: records.all('text').get(path) };
    const own = planRestoration(path, baseline, current);
    if (own.ok || !remembered || !(this.#deps.isHostOpen?.(target.node.host) || isNearby(snapshot, path))) return own;
    return planIndexedRestoration(remembered, path, baseline, current);
  }

  /** Reads a node's configuration only so that `onSecrets` receives its secrets. */
  async readSecrets(node: NodeDescription, signal: AbortSignal): Promise<void> {
    const known = listKnownDependencies((await this.#deps.store.read(node)) ?? undefined, { isOwn: true });
    await collect(node, { known, part: 'node', readsErrors: false, readsSettings: false, signal }, this.#deps);
  }

  async #read(
    target: NodeInCluster,
    signal?: AbortSignal,
    {
      fact,
      text,
      part,
      patience,
    }: { readonly fact?: FactId; readonly text?: string } & Pick<RunOptions, 'part' | 'patience'> = {},
  ): Promise<NodeReading> {
    const { node } = target;
    const baseline = await this.#deps.store.read(node);
    const reads = this.#readPeers(target, node.role ?? baseline?.latest.role ?? null, signal);
    const findPeers = async (pace: Promise<unknown>) => {
      const found = await Promise.all([...reads.values()].map((read) => keepUpWith(pace, read)));
      return new Map([...reads.keys()].flatMap((name, at) => (found[at] ? [[name, found[at]] as const] : [])));
    };
    const findFirst = () =>
      Promise.any([...reads.values()].map(async (read) => (await read) ?? Promise.reject())).catch(() => {});
    // If this node has no healthy snapshot, use a peer's snapshot to learn which files and ports to inspect. They
    // cannot be discovered from a process that is down.
    const [model] = baseline
      ? [baseline]
      : translatePeers([...(await findPeers(findFirst())).values()], describeIdentity(node));
    const known = listKnownDependencies(model, { isOwn: baseline !== null, fact, text });
    const readsSettings = !part || fact?.kind === 'setting';
    const options = { known, part, kind: fact?.kind, readsErrors: !part, readsSettings, patience, signal };
    const collecting = collect(node, options, this.#deps);
    if (!fact) this.#deps.onRead?.(collecting, part && node.host);
    // The answer about one fact must not depend on which peers were quick.
    const [collection, peers] = await Promise.all([
      collecting,
      findPeers(fact ? Promise.all(reads.values()) : collecting),
    ]);
    const { snapshot: current, records, report, clock } = collection;
    const isHealthy = target.isHealthy(node);
    const moves = [...records.all('moved')].map(
      ([from, path]) => [from, { path, inode: parseStat(records.all('moved-stat').get(path) ?? '').inode }] as const,
    );
    const align = (stored: Baseline) => mapBaseline(stored, (snapshot) => alignMasks(snapshot, current));
    const context: CompareContext = {
      current,
      baseline: baseline && align(baseline),
      peers: translatePeers([...peers.values()], current.identity, current).map(align),
      isHealthy,
      isFailing: current.process.state === 'stopped' || (!isHealthy && isCrashLooping(collection, baseline)),
      runtimeDirs: report.runtimeDirs ?? [],
      moves: new Map(moves),
      spaceUsers: parseSpaceUsers(records, node.runner),
      clockOffsetMs: clock.offsetMs,
      unredacted: records.all('text'),
    };
    const unreadPeers = [...reads.keys()].filter((name) => !peers.has(name));
    return { collection, context, peerNames: [...peers.keys()], unreadPeers };
  }

  #readPeers({ node, nodes, isHealthy }: NodeInCluster, role: string | null, signal?: AbortSignal) {
    const isPeer = (other: NodeDescription) =>
      other.name !== node.name && role !== null && other.role === role && other.runner.kind === node.runner.kind;
    const peers = nodes.filter((other) => isPeer(other) && isHealthy(other)).slice(0, MAX_PEERS);
    return new Map(peers.map((peer) => [peer.name, this.#readPeer(peer, signal).catch(() => null)]));
  }

  /** A snapshot from before a failover does not show what is normal for a peer's new role, so that peer is read again. */
  async #readPeer(peer: NodeDescription, signal: AbortSignal | undefined): Promise<Baseline | null> {
    const { store, now } = this.#deps;
    const stored = await store.read(peer);
    if (stored?.latest.role === peer.role) return stored;
    const cached = this.#freshPeers.get(peer.name);
    if (cached?.baseline.latest.role === peer.role && now() - cached.atMs < PEER_CACHE_MS) return cached.baseline;
    const snapshot = await takeSnapshot(peer, this.#deps, { signal, patience: 'none' });
    if (!snapshot) return null;
    if (this.#freshPeers.size >= MAX_CACHED_PEERS) this.#freshPeers.clear();
    const baseline = { atStart: snapshot, latest: snapshot };
    this.#freshPeers.set(peer.name, { atMs: now(), baseline });
    return baseline;
  }

  /** Errors are read from the last point at which the node is known to have been healthy. */
  #findErrorStart(
    node: NodeDescription,
    { snapshot, clock }: Collection,
    { baseline, isFailing, isHealthy }: CompareContext,
  ): Pick<ErrorOptions, 'sinceMs' | 'failingSinceMs' | 'healthy'> {
    const { getHealthHistory, settleMs } = this.#deps;
    const { lastHealthyAtMs, recovery } = getHealthHistory(node.name);
    // Skip the errors from before the latest recovery only if the node is failing now. A node that looks healthy may be
    // between two crashes, so its earlier errors still count.
    const hasRecovered = recovery && !isHealthy && recovery.at > (baseline?.latest.at ?? '');
    const healthy = hasRecovered ? recovery : (baseline?.latest ?? null);
    const sinceMs = Math.max(
      healthy ? Date.parse(healthy.at) + clock.offsetMs - 1000 : 0,
      lastHealthyAtMs === null ? 0 : lastHealthyAtMs + clock.offsetMs - settleMs,
      lastHealthyAtMs === null && !healthy ? (snapshot.process.startedAtMs ?? 0) - settleMs : 0,
      isFailing ? 0 : clock.nowMs - RUNNING_ERRORS_MS,
    );
    const isDated = lastHealthyAtMs !== null && !isHealthy;
    return { sinceMs, healthy, ...(isDated && { failingSinceMs: lastHealthyAtMs + clock.offsetMs - DETECTION_MS }) };
  }
}

/** The snapshots have the files with which the node starts, and the host's index has the rest of its folders. */
function listAllDifferences({ hostFiles }: Collection, context: CompareContext): readonly Difference[] {
  const { current, baseline, isFailing } = context;
  const own = listDifferences(context);
  if (!baseline || !hostFiles?.ok) return own;
  const changes = listChangesSince(hostFiles.value, toReference(baseline), (path) => isNearby(current, path));
  return mergeDifferences(
    own,
    changes.flatMap((one) => toDifferences(one, isFailing)),
    [current, baseline.atStart],
  );
}

/** Lists the startup files whose content is unknown although the script gave no reason. */
function listUnreadFiles({ failure, notChecked }: Collection, { current, baseline }: CompareContext) {
  const isRead = (snapshot: Snapshot, name: string) => getContentFact(snapshot, { kind: 'file', name }) !== undefined;
  if (failure !== null || !baseline) return [];
  return baseline.latest.dependencies.startFiles
    .filter((name) => current.inodes[name]?.type === 'file' && isRead(baseline.latest, name) && !isRead(current, name))
    .filter((name) => !notChecked.some(({ what }) => what.endsWith(name)))
    .map((name) => ({ what: `contents of ${name}`, why: 'the file could not be read' }));
}

/** Lists what neither healthy snapshot could read, for example because a tool was installed only later. */
function listBaselineGaps({ snapshot }: Collection, baseline: Baseline | null): Comparison['notChecked'] {
  return (baseline?.latest.unread ?? [])
    .filter((what) => baseline?.atStart.unread?.includes(what) && !snapshot.unread?.includes(what))
    .map((what) => ({ what: `changes to ${what}`, why: 'not read while the node was healthy' }));
}

function hasFaultyValue({ kind, current, hunks }: Difference, faulty: string): boolean {
  if (kind !== 'file') return current === faulty;
  return hunks?.some((hunk) => hunk.current.some((line) => line.trim() === faulty)) ?? true;
}

function isPartRestored({ kind, current, hunks, syntaxError }: Difference, part: string): boolean {
  if (kind === 'mount') return current !== null && !current.split(/[ ,]/).includes(part);
  const concerns = ({ keys, healthy, current: lines }: Hunk) =>
    keys?.includes(part) || [...healthy, ...lines].some((line) => line.startsWith(part));
  return hunks !== undefined && !syntaxError && !hunks.some(concerns);
}

function isCrashLooping({ snapshot: { process }, clock }: Collection, baseline: Baseline | null): boolean {
  const [now, before] = [process.restarts ?? 0, baseline?.latest.process.restarts ?? 0];
  // If the restart count is lower than in the baseline, a manual start has reset the counter.
  const restarts = now >= before ? now - before : now;
  return restarts >= REPEATED_RESTARTS && clock.nowMs - (process.startedAtMs ?? 0) < STABLE_RUN_MS;
}
