import { posix } from 'node:path';
import pLimit from 'p-limit';
import type { Target } from '../domain/ids.js';
import type { RestartReview, RestartWarning } from '../domain/lasting/restart-warning.js';
import { takeSnapshot } from '../drift/snapshot/collect.js';
import { isInDataDir, type Snapshot } from '../drift/snapshot/snapshot.js';
import { runAndCollect } from '../host/collect.js';
import type { NodeDescription } from '../subject/members.js';
import type { SubjectStateStore } from '../subject/type.js';
import { quote } from '../util/quote.js';
import {
  buildWarning,
  inspectStartFiles,
  listGaps,
  type RestartCheckDeps,
  selectHealthyPart,
} from './restart-check.js';
import type { Validator } from './validator.js';

export interface RestartWatchDeps extends RestartCheckDeps {
  readonly findValidator: (node: NodeDescription) => Validator | null;
  /** Limits the number of snapshots being taken at the same time, across all services. */
  readonly limit: (task: () => Promise<void>) => Promise<void>;
  readonly getPollMs: (nodes: number) => number;
  /** Keeps the warnings that were reported, so that a restart of Medic neither repeats nor forgets them. */
  readonly memory?: SubjectStateStore;
  /** Called when the warnings have changed, once every node has been looked at. It is called again if it fails. */
  readonly onWarnings?: (now: readonly RestartWarning[], before: readonly RestartWarning[]) => Promise<void>;
  readonly warn: (why: string) => void;
  readonly signal: AbortSignal;
}

const MAX_CONCURRENT_NODES = 6;
const STAT_LIMITS = { timeoutMs: 8_000, maxBytes: 32 * 1024, canShareConnection: true, isPeriodic: true };

/** Notices when a startup file changes under a running node, and asks the service's validator about it. */
export class RestartWatch {
  readonly #deps: RestartWatchDeps;
  readonly #warnings = new Map<Target, RestartWarning>();
  /** The times and sizes of each node's files when they were last inspected. */
  readonly #stamps = new Map<Target, string>();
  /** The contents and permissions with which each node last passed. */
  readonly #passed = new Map<Target, string>();
  #nodes: readonly NodeDescription[] = [];
  #reported: readonly RestartWarning[] | null = null;
  #round: Promise<void> | null = null;
  #dueAtMs = 0;

  constructor(deps: RestartWatchDeps) {
    this.#deps = deps;
  }

  /** A node that is down is left out, because it has a ticket. */
  list(): readonly RestartWarning[] {
    return this.#nodes.flatMap(({ name, isUp }) => (isUp && this.#warnings.get(name)) || []);
  }

  onSample(nodes: readonly NodeDescription[]): void {
    const { now, getPollMs, warn } = this.#deps;
    this.#nodes = nodes;
    if (this.#round || now() < this.#dueAtMs) return;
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
    const inspection = await this.#inspect(node, hostFactsAfterMs);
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
        warning: inspection && buildWarning(node.name, inspection),
        gaps: listGaps(node.name, inspection, validator),
      };
    });
    return { warnings: found.flatMap(({ warning }) => warning ?? []), notChecked: found.flatMap(({ gaps }) => gaps) };
  }

  async #poll(nodes: readonly NodeDescription[]): Promise<void> {
    const { memory, findValidator, onWarnings, signal } = this.#deps;
    const watched = nodes.filter((node) => node.isUp && findValidator(node));
    if (!this.#reported) {
      this.#reported = ((await memory?.read()) as readonly RestartWarning[] | null) ?? [];
      for (const one of this.#reported) if (!this.#passed.has(one.node)) this.#warnings.set(one.node, one);
    }
    await pLimit(MAX_CONCURRENT_NODES).map(watched, (node) => this.#pollNode(node));
    const warnings = nodes.flatMap(({ name }) => this.#warnings.get(name) ?? []);
    // A service that does not answer lists no nodes, which clears nothing.
    if (signal.aborted || nodes.length === 0 || JSON.stringify(warnings) === JSON.stringify(this.#reported)) return;
    await onWarnings?.(warnings, this.#reported);
    this.#reported = warnings;
    await memory?.write(warnings);
  }

  async #pollNode(node: NodeDescription): Promise<void> {
    const healthy = (await this.#deps.store.read(node))?.latest;
    const stamp = healthy && (await this.#readStamp(node, healthy));
    if (!healthy || !stamp) return;
    const known = this.#stamps.get(node.name);
    const isUnchanged =
      known === undefined ? !this.#warnings.has(node.name) && isOlder(stamp, healthy) : known === stamp;
    if (isUnchanged) return void this.#stamps.set(node.name, stamp);
    await this.#deps.limit(async () => {
      const verdict = (await this.#inspect(node))?.validation.verdict;
      if (verdict && verdict !== 'interrupted') this.#stamps.set(node.name, stamp);
    });
  }

  async #inspect(node: NodeDescription, hostFactsAfterMs?: number) {
    const { findValidator, signal } = this.#deps;
    const hasPassed = (snapshot: Snapshot) => this.#passed.get(node.name) === describeStartFiles(snapshot);
    const validator = findValidator(node);
    const inspection = await inspectStartFiles(node, { validator, hasPassed, signal, hostFactsAfterMs }, this.#deps);
    if (!inspection) return null;
    const { snapshot, validation, changed } = inspection;
    const hasRun = validator !== null && changed.length > 0 && !hasPassed(snapshot);
    // The validator has seen other files than the snapshot if they changed in between.
    if (hasRun && !(await this.#hasSameFiles(node, snapshot))) return null;
    const warning = buildWarning(node.name, inspection);
    if (warning) this.#warnings.set(node.name, warning);
    if (validation.verdict === 'valid') {
      this.#warnings.delete(node.name);
      this.#passed.set(node.name, describeStartFiles(snapshot));
    }
    return inspection;
  }

  /** Returns `false` if the node cannot be read. A stamp would miss a file that is gone, or that only root can see. */
  async #hasSameFiles(node: NodeDescription, before: Snapshot): Promise<boolean> {
    const after = await takeSnapshot(node, this.#deps, { signal: this.#deps.signal });
    return after !== null && describeStartFiles(after) === describeStartFiles(before);
  }

  /** One cheap command, without sudo. A file that it cannot see is still covered by the regular snapshots. */
  async #readStamp({ host: name }: NodeDescription, snapshot: Snapshot): Promise<string | null> {
    const host = this.#deps.hosts.get(name);
    const command = `stat -Lc '%Z %z %s' -- ${listWatchedPaths(snapshot).map(quote).join(' ')} 2> /dev/null; echo end`;
    const result = host && (await runAndCollect(host, { command, ...STAT_LIMITS }, this.#deps.signal));
    return result?.outcome.exitCode === 0 ? result.output : null;
  }
}

/** A folder's time shows that a file was added to it. Folders in which the service itself writes are left out. */
function listWatchedPaths(snapshot: Snapshot): readonly string[] {
  const { startFiles, dataDirs } = snapshot.dependencies;
  const busy = [...dataDirs, ...snapshot.logFiles.map((path) => posix.dirname(path))];
  const folders = Object.keys(snapshot.listings).filter((path) => !busy.includes(path) && !isInDataDir(snapshot, path));
  return [...startFiles, ...folders];
}

/** Checks that no path changed later than the newest file in the snapshot. Both times are by the host's clock. */
function isOlder(stamp: string, { inodes }: Snapshot): boolean {
  const newestMs = Math.max(...Object.values(inodes).map(({ changedAtMs }) => changedAtMs));
  return !stamp.split('\n').some((line) => Number.parseInt(line, 10) * 1000 > newestMs);
}

const describeStartFiles = ({ dependencies, facts, inodes }: Snapshot): string =>
  JSON.stringify(dependencies.startFiles.map((path) => [path, facts[`file ${path}`], inodes[path]?.changedAtMs]));
