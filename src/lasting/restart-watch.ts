import pLimit from 'p-limit';
import type { Target } from '../domain/ids.js';
import type { RestartReview, RestartWarning } from '../domain/lasting/restart-warning.js';
import { getStamp } from '../drift/host-index/files.js';
import type { HostIndex } from '../drift/host-index/host-index.js';
import { hasSameStartFiles, toClaim } from '../drift/host-index/node-view.js';
import { takeSnapshot } from '../drift/snapshot/collect.js';
import { MAX_YIELD_MS } from '../drift/snapshot/keeper.js';
import type { Snapshot } from '../drift/snapshot/snapshot.js';
import type { NodeDescription } from '../subject/members.js';
import type { SubjectStateStore } from '../subject/type.js';
import {
  buildWarning,
  inspectStartFiles,
  listGaps,
  type RestartCheckDeps,
  selectHealthyPart,
} from './restart-check.js';
import type { Validator } from './validator.js';

export interface RestartWatchDeps extends RestartCheckDeps {
  readonly service: string;
  readonly findValidator: (node: NodeDescription) => Validator | null;
  /** Limits the number of snapshots being taken at the same time, across all services. */
  readonly limit: (task: () => Promise<void>) => Promise<void>;
  readonly getPollMs: (nodes: number) => number;
  /** While this is true, a look at the files waits. */
  readonly areSamplesLate?: () => boolean;
  /** Keeps the warnings that were reported, so that a restart of Medic neither repeats nor forgets them. */
  readonly memory?: SubjectStateStore;
  /** Called when the warnings have changed, once every node has been looked at. It is called again if it fails. */
  readonly onWarnings?: (now: readonly RestartWarning[], before: readonly RestartWarning[]) => Promise<void>;
  readonly warn: (why: string) => void;
  readonly signal: AbortSignal;
}

const MAX_CONCURRENT_NODES = 6;
/** Without a validator, only the change log waits for a look at the host, so it is taken at one poll in this many. */
const POLLS_WITHOUT_VALIDATOR = 4;

/** Follows the index of each node's host, and asks the service's validator after any change there. */
export class RestartWatch {
  readonly #deps: RestartWatchDeps;
  readonly #warnings = new Map<Target, RestartWarning>();
  /** The times and sizes of each node's files when they were last inspected. */
  readonly #stamps = new Map<Target, string>();
  /** The contents and permissions with which each node last passed. */
  readonly #passed = new Map<Target, string>();
  readonly #watched = new Map<Target, readonly string[]>();
  #nodes: readonly NodeDescription[] = [];
  #reported: readonly RestartWarning[] | null = null;
  #round: Promise<void> | null = null;
  #dueAtMs: number;

  constructor(deps: RestartWatchDeps) {
    this.#deps = deps;
    this.#dueAtMs = deps.now();
  }

  /** A node that is down is left out, because it has a ticket. */
  list(): readonly RestartWarning[] {
    return this.#nodes.flatMap(({ name, isUp }) => (isUp && this.#warnings.get(name)) || []);
  }

  onSample(nodes: readonly NodeDescription[]): void {
    const { now, getPollMs, areSamplesLate, warn } = this.#deps;
    this.#nodes = nodes;
    if (this.#round || now() < this.#dueAtMs + (areSamplesLate?.() ? MAX_YIELD_MS : 0)) return;
    this.#round = this.#poll(nodes)
      .catch((error: unknown) => warn(`could not check the startup files: ${String(error)}`))
      .finally(() => {
        this.#dueAtMs = now() + getPollMs(nodes.length);
        this.#round = null;
      });
  }

  async waitUntilIdle(): Promise<void> {
    await this.#round;
  }

  /** Returns `null` if the node cannot be read, or if its files would not survive a restart. */
  async takeHealthySnapshot(node: NodeDescription, hostFactsAfterMs?: number): Promise<Snapshot | null> {
    await this.#deps.findIndex?.(node.host)?.keep(hostFactsAfterMs);
    const inspection = await this.#inspect(node, hostFactsAfterMs);
    this.#claim(node, inspection?.snapshot);
    return inspection && selectHealthyPart(inspection);
  }

  /** Inspects every running node afresh, and records nothing. */
  async review(nodes: readonly NodeDescription[]): Promise<RestartReview> {
    const running = nodes.filter(({ isUp }) => isUp);
    const found = await pLimit(MAX_CONCURRENT_NODES).map(running, async (node) => {
      const validator = this.#deps.findValidator(node);
      const options = { validator, signal: this.#deps.signal, patience: 'full' } as const;
      const inspection = await inspectStartFiles(node, options, this.#deps);
      return {
        warning: inspection && buildWarning(node, inspection),
        gaps: listGaps(node.name, inspection, validator),
      };
    });
    return { warnings: found.flatMap(({ warning }) => warning ?? []), notChecked: found.flatMap(({ gaps }) => gaps) };
  }

  async #poll(nodes: readonly NodeDescription[]): Promise<void> {
    const { memory, onWarnings, signal, getPollMs } = this.#deps;
    if (!this.#reported) {
      this.#reported = ((await memory?.read()) as readonly RestartWarning[] | null) ?? [];
      for (const one of this.#reported) if (!this.#passed.has(one.node)) this.#warnings.set(one.node, one);
    }
    await pLimit(MAX_CONCURRENT_NODES).map(nodes, (node) => this.#pollNode(node, getPollMs(nodes.length)));
    const warnings = nodes.flatMap(({ name }) => this.#warnings.get(name) ?? []);
    // A service that does not answer lists no nodes, which clears nothing.
    if (signal.aborted || nodes.length === 0 || JSON.stringify(warnings) === JSON.stringify(this.#reported)) return;
    await onWarnings?.(warnings, this.#reported);
    this.#reported = warnings;
    await memory?.write(warnings);
  }

  async #pollNode(node: NodeDescription, pollMs: number): Promise<void> {
    const { findIndex, findValidator, store, now } = this.#deps;
    const index = findIndex?.(node.host);
    const hasValidator = findValidator(node) !== null;
    // Entering a container costs more than all the rest, so it is done only for a validator.
    if (!index || (!hasValidator && node.runner.kind === 'container' && node.runner.isHost)) return;
    const paths = this.#watched.get(node.name) ?? this.#claim(node, (await store.read(node))?.latest);
    if (!paths) return;
    await index.poll(now() - pollMs * (hasValidator ? 1 : POLLS_WITHOUT_VALIDATOR));
    if (!hasValidator || !node.isUp) return;
    const [known, stamp] = [this.#stamps.get(node.name), describeWatched(index, paths)];
    const isUnchanged = known === undefined ? await this.#isAsStored(node, index) : known === stamp;
    if (isUnchanged) return void this.#stamps.set(node.name, stamp);
    await this.#deps.limit(async () => {
      const verdict = (await this.#inspect(node))?.validation.verdict;
      if (verdict && verdict !== 'interrupted') this.#stamps.set(node.name, stamp);
    });
  }

  /** Tells the host's index which paths are the node's, and returns them. */
  #claim(node: NodeDescription, snapshot: Snapshot | null | undefined): readonly string[] | undefined {
    if (!snapshot) return undefined;
    const claim = structuredClone(toClaim(this.#deps.service, snapshot));
    this.#deps.findIndex?.(node.host)?.claim(node.name, claim);
    this.#watched.set(node.name, claim.files);
    return claim.files;
  }

  async #isAsStored(node: NodeDescription, index: HostIndex): Promise<boolean> {
    const healthy = (await this.#deps.store.read(node))?.latest;
    if (!healthy || this.#warnings.has(node.name)) return false;
    return index.lastChangeMs < Date.parse(healthy.at) && hasSameStartFiles(healthy, index);
  }

  async #inspect(node: NodeDescription, hostFactsAfterMs?: number) {
    const { findValidator, signal } = this.#deps;
    const hasPassed = (snapshot: Snapshot, hostChangedAtMs: number) =>
      this.#passed.get(node.name) === describeFiles(snapshot, hostChangedAtMs);
    const validator = findValidator(node);
    const inspection = await inspectStartFiles(node, { validator, hasPassed, signal, hostFactsAfterMs }, this.#deps);
    if (!inspection) return null;
    const { snapshot, validation, hasRun, hostChangedAtMs } = inspection;
    // The validator has seen other files than the snapshot if they changed in between.
    if (hasRun && inspection.changed.length > 0 && !(await this.#hasSameFiles(node, snapshot))) return null;
    const warning = buildWarning(node, inspection);
    if (warning) this.#warnings.set(node.name, warning);
    if (validation.verdict === 'valid') {
      this.#warnings.delete(node.name);
      this.#passed.set(node.name, describeFiles(snapshot, hostChangedAtMs));
    }
    return inspection;
  }

  /** Returns `false` if the node cannot be read. A stamp would miss a file that is gone, or that only root can see. */
  async #hasSameFiles(node: NodeDescription, before: Snapshot): Promise<boolean> {
    const after = await takeSnapshot(node, this.#deps, { signal: this.#deps.signal });
    return after !== null && describeFiles(after) === describeFiles(before);
  }
}

/** A file that only root can see is noticed at the next regular snapshot, which brings the index up to date. */
const describeWatched = (index: HostIndex, paths: readonly string[]): string =>
  JSON.stringify([index.lastChangeMs, ...paths.map((path) => getStamp(index.findClaimed(path)))]);

const describeFiles = ({ dependencies, facts, inodes }: Snapshot, hostChangedAtMs = 0): string =>
  JSON.stringify([
    hostChangedAtMs,
    dependencies.startFiles.map((path) => [path, facts[`file ${path}`], inodes[path]?.changedAtMs]),
  ]);
