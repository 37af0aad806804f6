import type { Target } from '../domain/ids.js';
import type { WatchTimings } from '../domain/profile.js';
import type { Pacer } from '../host/pacer.js';
import { countStallsDuring, startTimeout } from '../host/responsive-clock.js';
import type { NodeDescription, SubjectNode } from '../subject/members.js';
import { type CheckSet, type CodedReader, findVariant, type RequestVariant } from './definition.js';
import type { Round } from './evaluator.js';
import { listRequestUses, readFailedRequests } from './sources/failed-requests.js';
import type { PlannedSource } from './sources/plan.js';
import { createPoller, type Poller } from './sources/poller.js';
import { type ReadDeps, type ReadRequest, readSource } from './sources/read.js';
import { failed, type SourceReading, type SourceResult, unavailable } from './sources/reading.js';

export interface SamplerDeps extends ReadDeps {
  readonly watch: Pick<WatchTimings, 'sampleMs'>;
  /** The number of services that this process monitors. @default 1 */
  readonly watched?: number;
  readonly pacer?: Pacer;
}

/** Returns the time before which readings count as stale. A `node` of `null` means the whole cluster. */
export type FreshnessRule = (source: string, node: Target | null) => number;

export interface ReadOptions {
  /** A source whose previous read took longer than this is not waited for. @default 0 */
  readonly waitMs?: number;
  readonly freshness?: FreshnessRule;
  /** Set to wait only for the sources whose latest reading is too old for `freshness`. */
  readonly awaitsOnlyStale?: true;
  readonly nodes?: readonly SubjectNode[];
}

/** Collects the input for evaluating the checks: the cluster state and the latest reading of each data source. */
export interface Sampler {
  setState(state: unknown): void;
  /** Starts reading each source whose next poll is due, or whose latest reading is too old. */
  read(options?: ReadOptions): Promise<void>;
  /** Returns the latest readings. Those that are too old for `freshness` count as not read yet. */
  getRound(freshness?: FreshnessRule): Round;
  close(): Promise<void>;
}

export function createSampler(
  { sources, checks }: CheckSet,
  plan: readonly PlannedSource[],
  deps: SamplerDeps,
): Sampler {
  const { open, now, watch } = deps;
  const codedReaders = new Map<RequestVariant, CodedReader>();
  const requestUses = new Map(
    plan
      .map(({ source }) => [source.name, listRequestUses(source, sources, checks)] as const)
      .filter(([, uses]) => uses.length > 0),
  );
  const poller = createPoller({ plan, read, sampleMs: watch.sampleMs, watched: deps.watched, pacer: deps.pacer, now });
  let latest: { state: unknown; nodes: readonly SubjectNode[]; atMs: number } | null = null;
  let described: readonly NodeDescription[] | undefined;

  function read(request: ReadRequest): Promise<SourceResult> {
    const { variant } = request;
    const reader = codedReaders.get(variant) ?? variant.createReader?.({ ...deps, sources: [...sources.values()] });
    if (!reader) return countStallsDuring(readSource(request, deps));
    codedReaders.set(variant, reader);
    described ??= open.subject.describeNodes?.(latest?.state) ?? [];
    return reader(request, described).catch((error: Error) => failed(error.message));
  }

  /** A report of failed requests is as fresh as the readings of those requests. */
  const includeRequests = (freshness?: FreshnessRule): FreshnessRule | undefined =>
    freshness &&
    ((name, node) => {
      const reports = [...requestUses].filter(([, uses]) => uses.some(({ source }) => source.name === name));
      return Math.max(freshness(name, node), ...reports.map(([report]) => freshness(report, node)));
    });

  function getReading(name: string, node: SubjectNode | null, freshness?: FreshnessRule): SourceReading {
    const source = sources.get(name);
    const owner = source?.scope === 'node' ? node : null;
    const variant = source && findVariant(source, owner);
    // Put the spread last. In Node 20, adding properties after a spread makes V8 create a new hidden class for every
    // object, which is slow.
    const stamp = (result: SourceResult) => ({ atMs: latest?.atMs ?? 0, intervalMs: watch.sampleMs, ...result });
    if (!variant) return stamp(unavailable(`a node with the role ${node?.role} has no data source named ${name}`));
    if (variant.kind === 'requests') {
      const getRequest = (request: string) => getReading(request, owner, includeRequests(freshness));
      const report = readFailedRequests(requestUses.get(name) ?? [], owner, getRequest);
      return report ?? stamp({ kind: 'response', value: { error: '' } });
    }
    if (variant.kind === 'state' && latest) {
      const found = variant.scope === 'cluster' ? variant.read(latest.state) : node && variant.read(latest.state, node);
      if (found) return stamp(found.known ? { kind: 'response', value: found.value } : failed(found.reason));
    }
    const reading = poller.getReading(name, owner);
    const isUsable = reading !== null && reading.atMs >= (freshness?.(name, owner?.name ?? null) ?? 0);
    return isUsable ? reading : stamp({ kind: 'waiting', reason: `${name} has not been read yet` });
  }

  return {
    setState(state) {
      latest = { state, nodes: open.subject.nodes?.(state) ?? [], atMs: now() };
      described = undefined;
    },
    async read({ waitMs = 0, freshness, awaitsOnlyStale, nodes } = {}) {
      const reads = latest ? poller.poll(nodes ?? latest.nodes, includeRequests(freshness)) : [];
      await waitForReads(awaitsOnlyStale ? reads.filter(({ isTooOld }) => isTooOld) : reads, waitMs);
    },
    getRound(freshness) {
      // Cache the readings, because thousands of expressions request the same few readings.
      const readings = new Map<string, Map<SubjectNode | null, SourceReading>>();
      const getCachedReading: Round['getReading'] = (name, reader) => {
        const node = sources.get(name)?.scope === 'cluster' ? null : reader;
        const cached = readings.get(name)?.get(node);
        if (cached) return cached;
        const reading = getReading(name, node, freshness);
        readings.set(name, (readings.get(name) ?? new Map<SubjectNode | null, SourceReading>()).set(node, reading));
        return reading;
      };
      return { nodes: latest?.nodes ?? [], nowMs: now(), getReading: getCachedReading };
    },
    close: poller.close,
  };
}

function waitForReads(reads: ReturnType<Poller['poll']>, waitMs: number): Promise<void> {
  const awaited = reads.filter(({ previousMs }) => previousMs < waitMs);
  if (awaited.length === 0) return Promise.resolve();
  return new Promise((resolve) => {
    const cancelTimeout = startTimeout(resolve, waitMs);
    void Promise.all(awaited.map(({ done }) => done)).then(() => {
      cancelTimeout();
      resolve();
    });
  });
}
