import { type Comparison, type FactKind, NETWORK_KINDS, type NeighbourChanges } from '../../domain/drift/comparison.js';
import type { NodeDescription } from '../../subject/members.js';
import { isNearby, planIndexedRestoration } from '../host-index/node-view.js';
import { collect } from '../snapshot/collect.js';
import type { RunOptions } from '../snapshot/run-script.js';
import { type BuildDeps, buildComparison } from './build-comparison.js';
import { addConfigCheck } from './config-check.js';
import { listConfigFiles } from './config-files.js';
import { type FactRequest, type FactResult, judgeFact } from './judge-fact.js';
import { listKnownDependencies } from './known-dependencies.js';
import { readNamedPaths } from './named-paths.js';
import { describeToNeighbours } from './neighbour.js';
import { NodeReader, type NodeReading, type ReaderDeps } from './node-reader.js';
import { findRelated, type NodeInCluster, readOutlinesAhead } from './related.js';
import { planRestoration } from './restoration.js';

export interface ComparerDeps extends ReaderDeps, BuildDeps {}

interface CompareOptions {
  /** Set to read no other node. The caller gets no second try, so a slow host is asked again here. */
  readonly isAlone?: boolean;
  /** Adds details to the differences of the node and of each related one, and keeps their order. */
  readonly annotate?: (comparison: Comparison) => Promise<Comparison>;
}

/** The kinds of fact that can be read without inspecting the node's process and files. */
const NETWORK_PART: readonly FactKind[] = [...NETWORK_KINDS, 'sysctl', 'clock', 'setting'];

const hasAnswered = ({ collection }: NodeReading): boolean => collection.records.output('clock') !== undefined;

/** Compares nodes with their baselines (snapshots taken while they were healthy) and with their healthy peers. */
export class NodeComparer {
  readonly #deps: ComparerDeps;
  readonly #reader: NodeReader;

  constructor(deps: ComparerDeps) {
    this.#deps = deps;
    this.#reader = new NodeReader(deps);
  }

  async compare(
    target: NodeInCluster,
    signal?: AbortSignal,
    { isAlone = false, annotate = async (one) => one }: CompareOptions = {},
  ): Promise<Comparison | { readonly failure: string }> {
    const readOther = async (node: NodeDescription, part: RunOptions['part']) => {
      const other = await this.#reader.read({ ...target, node }, signal, { part, patience: 'none' });
      return hasAnswered(other) ? buildComparison({ ...target, node }, other, this.#deps) : null;
    };
    const ownRead = this.#reader.read(target, signal, isAlone ? { patience: 'full' } : {});
    const compareOther =
      isAlone || target.isHealthy(target.node) ? null : readOutlinesAhead(target, readOther, ownRead);
    const reading = await ownRead;
    const { failure, snapshot, secrets, clock } = reading.collection;
    if (failure !== null && !hasAnswered(reading)) return { failure };
    const comparison = buildComparison(target, reading, this.#deps);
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

  /** Compares a node's process and startup files with its own snapshot. Returns `null` unless they were all read. */
  async readChanges(cluster: NodeInCluster, signal: AbortSignal): Promise<NeighbourChanges | null> {
    const target = { ...cluster, nodes: [cluster.node] };
    const reading = await this.#reader.read(target, signal, { part: 'outline', patience: 'none' });
    const { failure, needsMoreTime, snapshot } = reading.collection;
    if (failure !== null || needsMoreTime || snapshot.process.state === 'unknown') return null;
    return describeToNeighbours(buildComparison(target, reading, this.#deps), reading.collection);
  }

  /** Compares a node's process and files, but not its logs, settings or network. Returns `null` unless they were read. */
  async compareFiles(target: NodeInCluster, signal?: AbortSignal): Promise<Comparison | null> {
    const reading = await this.#reader.read(target, signal, { part: 'node', patience: 'full' });
    return reading.collection.failure === null ? buildComparison(target, reading, this.#deps) : null;
  }

  async checkFact(target: NodeInCluster, request: FactRequest, signal?: AbortSignal): Promise<FactResult> {
    const { fact } = request;
    const part = NETWORK_PART.includes(fact.kind) ? 'network' : 'node';
    const reading = await this.#reader.read(target, signal, { fact, patience: 'full', part });
    return judgeFact(request, reading, this.#deps.findIndex?.(target.node.host));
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
    const { records, snapshot, hash } = (await this.#reader.read(target, signal, options)).collection;
    const current = {
      snapshot,
      realPath: records.all('real').get(path) ?? path,
      text: records.all('text').get(path),
      hash,
    };
    const own = planRestoration(path, baseline, current);
    if (own.ok || !remembered || !(this.#deps.isHostOpen?.(target.node.host) || isNearby(snapshot, path))) return own;
    return planIndexedRestoration(remembered, path, baseline, current);
  }

  /** Reads a node's configuration only so that `onSecrets` receives its secrets. */
  async readSecrets(node: NodeDescription, signal: AbortSignal): Promise<void> {
    const known = listKnownDependencies((await this.#deps.store.read(node)) ?? undefined, { isOwn: true });
    await collect(node, { known, part: 'node', readsErrors: false, readsSettings: false, signal }, this.#deps);
  }
}
