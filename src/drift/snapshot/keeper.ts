import { isDeepStrictEqual } from 'node:util';
import type { Target } from '../../domain/ids.js';
import type { CheckResult } from '../../domain/monitor/violation.js';
import type { NodeDescription } from '../../subject/members.js';
import { getBackoffMs } from '../../util/backoff.js';
import type { LogMark } from './errors.js';
import type { Snapshot } from './snapshot.js';
import { advanceBaseline, type Baseline, type BaselineStore } from './store.js';

export interface KeeperDeps {
  readonly store: BaselineStore;
  /** Returns `null` if the host could not be read or the process is not running. */
  readonly takeSnapshot: (node: NodeDescription, hostFactsAfterMs: number) => Promise<Snapshot | null>;
  /** Limits the number of snapshots being taken at the same time, across all services. */
  readonly limit: (task: () => Promise<void>) => Promise<void>;
  /** While this is true, snapshots wait, except a node's first after a start. */
  readonly isBehind?: () => boolean;
  /** While this is true, no snapshot replaces an earlier one that differs from it. It must not throw. */
  readonly isAlertOpen?: () => Promise<boolean>;
  readonly getIntervalMs: (nodes: number) => number;
  /** How long a node must stay healthy after a snapshot before that snapshot replaces the previous one. */
  readonly settleMs: number;
  readonly now: () => number;
  readonly warn: (why: string) => void;
}

export type HealthHistory = Pick<NodeProgress, 'lastHealthyAtMs' | 'recovery'>;

class NodeProgress {
  isHealthy = false;
  /** Increases whenever the node fails or restarts, which invalidates a snapshot in progress. */
  generation = 0;
  lastHealthyAtMs: number | null = null;
  /**
   * The time of the first snapshot after the node's latest failure or restart, and the sizes of its log files then.
   * Used to skip errors that were logged before the node recovered.
   */
  recovery: LogMark | null = null;
  recoveredGeneration = 0;
  /** The node's latest recovery, restart or snapshot. What a neighbour read of the host before that may hold the fault. */
  hostFactsAfterMs = 0;
  dueAtMs = 0;
  failedAttempts = 0;
  isBusy = false;
  /** A snapshot that becomes the baseline at `settlesAtMs`, if the node stays healthy until then. */
  candidate: Snapshot | null = null;
  settlesAtMs = 0;
  node: NodeDescription;

  constructor(node: NodeDescription) {
    this.node = node;
  }
}

const FIRST_RETRY_MS = 5_000;
const MISSING_AFTER_ATTEMPTS = 3;
export const MAX_YIELD_MS = 15 * 60_000;
/** How long a failing node keeps the baselines of the nodes that it depends on, and an alert those of its service. */
export const MAX_HOLD_MS = 60 * 60_000;

/** Includes targets that are about to fail a check. A `risk` is excluded, because the node still works. */
export const listFailingTargets = (results: readonly CheckResult[]): ReadonlySet<Target | null> =>
  new Set(
    results.flatMap(({ broken, pending = [] }) => [
      ...pending,
      ...broken
        .filter(({ risk, severity }) => !risk && severity !== 'info')
        .flatMap(({ target, involves = [] }) => [target, ...involves]),
    ]),
  );

/** Takes snapshots of healthy nodes in the background, and decides when one becomes a node's baseline. */
export class SnapshotKeeper {
  readonly #deps: KeeperDeps;
  readonly #tasks = new Set<Promise<void>>();
  #nodes = new Map<Target, NodeProgress>();
  #failing: ReadonlySet<Target | null> = new Set();
  #isClosed = false;

  constructor(deps: KeeperDeps) {
    this.#deps = deps;
  }

  /** Records each node's health, and starts any snapshots or baseline updates that are due. */
  onSample(nodes: readonly NodeDescription[], failing: ReadonlySet<Target | null>): void {
    const nowMs = this.#deps.now();
    this.#nodes = new Map(nodes.map((node) => [node.name, this.#nodes.get(node.name) ?? new NodeProgress(node)]));
    // On a new cluster-wide failure, discard every snapshot that is still waiting to be accepted as healthy. Any of
    // them could contain the change that caused the failure.
    const hasNewSharedFailure = [...failing].some((one) => !this.#failing.has(one) && !this.#nodes.has(one ?? ''));
    this.#failing = failing;
    // A switchover rewrites the replication settings of every node, and need not restart any of them.
    const hasSwitchedOver = nodes.some(({ name, role }) => {
      const before = this.#nodes.get(name)?.node.role;
      return role && before && role !== before;
    });
    // A change on a healthy node, such as a firewall ban, may be why a node that depends on it has begun to fail.
    const heldRoles = nodes.flatMap(({ name, isUp, dependsOn = [] }) => {
      const isRecent = nowMs - (this.#nodes.get(name)?.lastHealthyAtMs ?? Number.NEGATIVE_INFINITY) < MAX_HOLD_MS;
      return isRecent && (!isUp || failing.has(name)) ? dependsOn : [];
    });
    for (const node of nodes) {
      const progress = this.#nodes.get(node.name) as NodeProgress;
      const hasRestarted = hasSwitchedOver || (node.runId !== undefined && node.runId !== progress.node.runId);
      progress.node = { ...node, runId: node.runId ?? progress.node.runId };
      if (hasRestarted || failing.size > 0 || (!progress.isHealthy && progress.generation > 0))
        progress.hostFactsAfterMs = nowMs;
      progress.isHealthy = node.isUp && !failing.has(node.name);
      if (hasNewSharedFailure || heldRoles.includes(node.role ?? '')) progress.candidate = null;
      if (!progress.isHealthy || hasRestarted) {
        progress.generation += 1;
        progress.candidate = null;
        // Delay the next snapshot unless the node has restarted. Snapshots add load, so a flapping node on a busy host
        // must not trigger a snapshot every time it recovers.
        progress.dueAtMs = hasRestarted || progress.dueAtMs === 0 ? 0 : nowMs + this.#deps.settleMs;
      }
      if (!progress.isHealthy) continue;
      progress.lastHealthyAtMs = nowMs;
      const dueAtMs = progress.candidate ? progress.settlesAtMs : progress.dueAtMs;
      const yieldMs = dueAtMs > 0 && this.#deps.isBehind?.() ? MAX_YIELD_MS : 0;
      if (!progress.isBusy && nowMs >= dueAtMs + yieldMs) this.#start(progress);
    }
  }

  /** Lists the healthy nodes whose snapshots keep failing, or cannot be stored. */
  listMissing(): Target[] {
    return [...this.#nodes].flatMap(([name, { isHealthy, failedAttempts }]) =>
      isHealthy && failedAttempts >= MISSING_AFTER_ATTEMPTS ? name : [],
    );
  }

  getHealthHistory(node: Target): HealthHistory {
    const { lastHealthyAtMs = null, recovery = null } = this.#nodes.get(node) ?? {};
    return { lastHealthyAtMs, recovery };
  }

  /** Postpones the next update, because a repair is being verified against the current baseline. */
  holdBaseline(node: Target): void {
    const progress = this.#nodes.get(node);
    if (!progress?.candidate) return;
    const { candidate } = progress;
    progress.settlesAtMs = this.#deps.now() + this.#deps.settleMs;
    // The alert's ticket may have closed by then, and the snapshot may hold its fault.
    void this.#deps.isAlertOpen?.().then((isOpen) => {
      if (isOpen && progress.candidate === candidate) progress.candidate = null;
    });
  }

  async waitUntilIdle(): Promise<void> {
    await Promise.all(this.#tasks);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.waitUntilIdle();
  }

  #start(progress: NodeProgress): void {
    progress.isBusy = true;
    const task = this.#deps
      .limit(() => this.#advance(progress))
      .catch((error: unknown) => {
        progress.failedAttempts = MISSING_AFTER_ATTEMPTS;
        progress.dueAtMs = this.#deps.now() + this.#deps.getIntervalMs(this.#nodes.size);
        this.#deps.warn(`could not store the snapshot of ${progress.node.name}: ${String(error)}`);
      })
      .finally(() => {
        progress.isBusy = false;
        this.#tasks.delete(task);
      });
    this.#tasks.add(task);
  }

  async #advance(progress: NodeProgress): Promise<void> {
    const { store, takeSnapshot, getIntervalMs, settleMs, now } = this.#deps;
    const { node, candidate, generation } = progress;
    if (this.#isClosed || !progress.isHealthy) return;
    if (candidate) {
      progress.candidate = null;
      const baseline = await store.read(node);
      if (baseline && (await this.#isInDoubt(candidate, baseline))) return;
      return store.write(node, advanceBaseline(baseline, candidate));
    }
    const intervalMs = getIntervalMs(this.#nodes.size);
    const stored = await store.read(node);
    // After Medic restarts, schedule the next snapshot from the time of the stored one instead of taking it at once.
    if (stored && generation === 0 && progress.dueAtMs === 0) {
      progress.dueAtMs = Math.min(Date.parse(stored.latest.at), now()) + intervalMs;
      if (progress.dueAtMs > now()) return;
    }
    const snapshot = await takeSnapshot(node, Math.max(progress.hostFactsAfterMs, now() - settleMs));
    progress.hostFactsAfterMs = now();
    progress.failedAttempts = snapshot ? 0 : progress.failedAttempts + 1;
    const retryMs = getBackoffMs(progress.failedAttempts - 1, { firstMs: FIRST_RETRY_MS, maxMs: intervalMs });
    if (generation !== progress.generation) return;
    progress.dueAtMs = now() + (snapshot ? intervalMs : retryMs);
    if (!snapshot) return;
    // The first snapshot becomes the baseline at once, because there is no earlier baseline to lose.
    if (!stored) return store.write(node, advanceBaseline(null, snapshot));
    if (progress.recoveredGeneration !== generation) {
      const logs = Object.entries(snapshot.inodes).filter(([path]) => snapshot.logFiles.includes(path));
      progress.recovery = { at: snapshot.at, inodes: Object.fromEntries(logs) };
      progress.recoveredGeneration = generation;
    }
    if ((await this.#isInDoubt(snapshot, stored)) || generation !== progress.generation) return;
    progress.candidate = snapshot;
    progress.settlesAtMs = now() + settleMs;
  }

  /** The team's alert may see a fault that no check does. The tickets are not asked about a node that has not changed. */
  async #isInDoubt({ facts, process }: Snapshot, { latest }: Baseline): Promise<boolean> {
    if (process.runId === latest.process.runId && isDeepStrictEqual(facts, latest.facts)) return false;
    return (await this.#deps.isAlertOpen?.()) === true;
  }
}
