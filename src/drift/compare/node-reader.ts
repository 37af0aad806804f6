import type { Target } from '../../domain/ids.js';
import type { NodeDescription } from '../../subject/members.js';
import { keepUpWith } from '../../util/stragglers.js';
import { type CollectDeps, type Collection, collect, describeIdentity, takeSnapshot } from '../snapshot/collect.js';
import { parseSpaceUsers } from '../snapshot/host-facts.js';
import { parseStat } from '../snapshot/path-facts.js';
import type { RunOptions } from '../snapshot/run-script.js';
import type { FactId } from '../snapshot/snapshot.js';
import { type Baseline, type BaselineStore, mapBaseline } from '../snapshot/store.js';
import { alignMasks } from '../snapshot/stored-masks.js';
import type { CompareContext } from './healthy-value.js';
import { listKnownDependencies } from './known-dependencies.js';
import { translatePeers } from './peers.js';
import type { NodeInCluster } from './related.js';

export interface ReaderDeps extends CollectDeps {
  readonly store: BaselineStore;
  /** Receives each read for a comparison as it starts. `otherHost` is set if it reads a related node only in outline. */
  readonly onRead?: (read: Promise<Collection>, otherHost?: string) => void;
}

interface ReadOptions extends Pick<RunOptions, 'part' | 'patience'> {
  readonly fact?: FactId;
  readonly text?: string;
}

export interface NodeReading {
  readonly collection: Collection;
  readonly context: CompareContext;
  readonly peerNames: readonly Target[];
  readonly unreadPeers: readonly Target[];
}

const MAX_PEERS = 3;
const PEER_CACHE_MS = 10 * 60_000;
const MAX_CACHED_PEERS = 12;
/** A process that has restarted this often, and has run for less than `STABLE_RUN_MS`, is in a crash loop. */
const REPEATED_RESTARTS = 2;
const STABLE_RUN_MS = 60_000;

/** Reads a node together with what it is compared with: its baseline, and its healthy peers. */
export class NodeReader {
  readonly #deps: ReaderDeps;
  readonly #freshPeers = new Map<Target, { readonly atMs: number; readonly baseline: Baseline }>();

  constructor(deps: ReaderDeps) {
    this.#deps = deps;
  }

  async read(
    target: NodeInCluster,
    signal?: AbortSignal,
    { fact, text, part, patience }: ReadOptions = {},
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
    const { snapshot: current, records, report, clock, hash } = collection;
    const isHealthy = target.isHealthy(node);
    const moves = [...records.all('moved')].map(
      ([from, path]) => [from, { path, inode: parseStat(records.all('moved-stat').get(path) ?? '').inode }] as const,
    );
    const align = (stored: Baseline) => mapBaseline(stored, (snapshot) => alignMasks(snapshot, current, hash));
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
      hash,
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
}

export function isCrashLooping({ snapshot: { process }, clock }: Collection, baseline: Baseline | null): boolean {
  const [now, before] = [process.restarts ?? 0, baseline?.latest.process.restarts ?? 0];
  // If the restart count is lower than in the baseline, a manual start has reset the counter.
  const restarts = now >= before ? now - before : now;
  return restarts >= REPEATED_RESTARTS && clock.nowMs - (process.startedAtMs ?? 0) < STABLE_RUN_MS;
}
