import { setMaxListeners } from 'node:events';
import pLimit, { type LimitFunction } from 'p-limit';
import type { Target } from '../../domain/ids.js';
import type { Pacer } from '../../host/pacer.js';
import type { SubjectNode } from '../../subject/members.js';
import { findVariant, isRequest, type RequestVariant } from '../definition.js';
import { listReadTargets, type PlannedSource } from './plan.js';
import type { ReadRequest } from './read.js';
import type { SourceFailure, SourceReading, SourceResult } from './reading.js';

export interface PollerOptions {
  readonly plan: readonly PlannedSource[];
  readonly read: (request: ReadRequest & Pick<SlotRead, 'intervalMs'>) => Promise<SourceResult>;
  readonly sampleMs: number;
  /** The number of monitored services, which share the limits on bandwidth and reads per second. @default 1 */
  readonly watched?: number;
  /** Delays scheduled reads while the process is overloaded. If omitted, each read starts when it is due. */
  readonly pacer?: Pacer;
  readonly now: () => number;
}

export interface Poller {
  /**
   * Starts the reads that are due.
   *
   * @param getOldestMs - Returns the time of the oldest acceptable reading. If a source's reading is older, the source
   *   is read again even if its next poll is not due.
   * @returns The reads in progress.
   */
  poll(nodes: readonly SubjectNode[], getOldestMs?: (source: string, node: Target | null) => number): PendingRead[];
  /** Returns the latest reading, or `null` if there is none that is recent enough to use. */
  getReading(source: string, node: SubjectNode | null): SourceReading | null;
  close(): Promise<void>;
}

export interface PendingRead {
  readonly done: Promise<void>;
  /** How long the previous read took, or 0 if there was none. */
  readonly previousMs: number;
  /** True if the latest reading is older than the caller accepts. */
  readonly isTooOld: boolean;
}

interface Slot {
  reading: SourceReading | null;
  inProgress: Promise<void> | null;
  /** True while a scheduled read waits for its turn. */
  isQueued: boolean;
  dueAtMs: number;
  tookMs: number;
  /** The size of the latest response. */
  bytes: number;
}

interface PolledSource {
  readonly planned: PlannedSource;
  readonly slots: Map<Target | null, Slot>;
  /** Limits concurrent reads. Each source has its own queue, so a source that hangs does not delay the others. */
  readonly queue: LimitFunction;
}

export const DEFAULT_TIMEOUT_MS = 5_000;
const CONCURRENT_READS = 16;
/** Intervals, as multiples of `sampleMs`, for reads that need a login, a TLS handshake or a PromQL query. */
const DEFAULT_SAMPLES: Partial<Record<RequestVariant['kind'], number>> = { command: 3, sql: 3, promql: 3, tls: 12 };
/** The limit for one source across all nodes. A source without `every` is polled less often to meet it. */
const BYTES_PER_SECOND = 256 * 1024;
const MAX_DEFAULT_INTERVAL_MS = 300_000;
/** With more services, the limits on bandwidth and reads shrink in proportion: each of 8 gets half. */
const FULL_SHARES = 4;
/** Per source, across all nodes. It prevents a flood of retries if no node of a large cluster can be read. */
const RETRIES_PER_SECOND = 2;
/** The longest retry delay, as a multiple of `sampleMs`. It is extended to meet `RETRIES_PER_SECOND`. */
const RETRY_SAMPLES = 6;
/** A scrape that times out may have filled a narrow link for nothing, so such scrapes get only this share of the time. */
const FAILED_SCRAPE_SHARE = 0.1;
/** A download that outlasts its timeout fills a narrow link, so it gets only this share of the time. */
const LONG_DOWNLOAD_SHARE = 0.25;
const HTTP_KINDS = ['http', 'prometheus', 'api'];
/** The share of its interval after which a source is read again while a value is near its limit. */
const URGENT_SHARE = 1 / 3;

export function createPoller(options: PollerOptions): Poller {
  const { plan, sampleMs, pacer, now } = options;
  const closing = new AbortController();
  // Every read in progress listens to this signal, and Node warns of a leak from the eleventh.
  setMaxListeners(0, closing.signal);
  const sources = new Map<string, PolledSource>(
    plan
      .filter(({ source }) => source.variants.some(isRequest))
      .map((planned) => [planned.source.name, { planned, slots: new Map(), queue: pLimit(CONCURRENT_READS) }]),
  );
  // Due times are checked only about once every `sampleMs`. Start a read up to half that interval early, so that a read
  // that is due in a moment does not have to wait for the next check.
  const isDue = ({ dueAtMs }: Slot, nowMs: number) => nowMs >= dueAtMs - sampleMs / 2;

  function requestRead(polled: PolledSource, slot: Slot, read: SlotRead, isUrgent: boolean): void {
    const start = () => {
      // A first read is a routine one too, which needs no process of its own.
      const intervalMs = isUrgent ? undefined : slot.reading ? slot.dueAtMs - slot.reading.atMs : 0;
      slot.inProgress ??= polled.queue(() => readIntoSlot(polled, slot, { ...read, intervalMs }, options));
    };
    if (isUrgent || !pacer) start();
    else if (!slot.isQueued && !slot.inProgress) {
      slot.isQueued = true;
      pacer.schedule('source', () => {
        slot.isQueued = false;
        // Check again that the read is due. While it was queued, the source may have been read on demand for a ticket.
        if (isDue(slot, now())) start();
      });
    }
  }

  return {
    poll(nodes, getOldestMs) {
      const nowMs = now();
      const pending: PendingRead[] = [];
      for (const [name, polled] of sources) {
        const targets = listReadTargets(polled.planned, nodes);
        forgetOtherNodes(polled, targets);
        targets.forEach((node, index) => {
          const variant = findVariant(polled.planned.source, node);
          if (!variant || !isRequest(variant)) return;
          const slot = getSlot(polled, node);
          const isTooOld = (slot.reading?.atMs ?? 0) < (getOldestMs?.(name, node?.name ?? null) ?? 0);
          if (isTooOld || (isDue(slot, nowMs) && (polled.planned.isPolledOn?.(node) ?? true)))
            requestRead(
              polled,
              slot,
              { variant, node, signal: closing.signal, phase: (getTurn(variant, targets, index) + 1) / targets.length },
              isTooOld,
            );
          if (slot.inProgress) pending.push({ done: slot.inProgress, previousMs: slot.tookMs, isTooOld });
        });
      }
      return pending;
    },
    getReading(name, node) {
      const polled = sources.get(name);
      const source = polled?.planned.source;
      const reading = polled?.slots.get(source?.scope === 'node' ? (node?.name ?? null) : null)?.reading;
      if (!reading) return null;
      const maxAgeMs = 2 * (reading.intervalMs + (source?.timeoutMs ?? DEFAULT_TIMEOUT_MS));
      return reading.kind !== 'response' || now() - reading.atMs <= maxAgeMs ? reading : null;
    },
    async close() {
      closing.abort();
      await Promise.all(
        [...sources.values()].flatMap(({ slots }) => [...slots.values()].flatMap(({ inProgress }) => inProgress ?? [])),
      );
    },
  };
}

/** A source in code reads a host once for all its nodes, so they take their turn together. */
const getTurn = ({ createReader }: RequestVariant, targets: readonly (SubjectNode | null)[], index: number): number =>
  createReader ? targets.findIndex((one) => one?.parameters.host === targets[index]?.parameters.host) : index;

function getSlot({ slots }: PolledSource, node: SubjectNode | null): Slot {
  const name = node?.name ?? null;
  const slot = slots.get(name) ?? { reading: null, inProgress: null, isQueued: false, dueAtMs: 0, tookMs: 0, bytes: 0 };
  slots.set(name, slot);
  return slot;
}

function forgetOtherNodes({ slots }: PolledSource, targets: readonly (SubjectNode | null)[]): void {
  if (slots.size === targets.length && targets.every((node) => slots.has(node?.name ?? null))) return;
  const names = new Set(targets.map((node) => node?.name ?? null));
  for (const name of slots.keys()) if (!names.has(name)) slots.delete(name);
}

interface SlotRead extends Pick<ReadRequest, 'variant' | 'node' | 'signal'> {
  /** The fraction of the polling interval by which this node's reads are staggered. It is above 0 and at most 1. */
  readonly phase: number;
  /** For a scheduled read, the time since the previous one. */
  readonly intervalMs?: number;
}

async function readIntoSlot(polled: PolledSource, slot: Slot, read: SlotRead, options: PollerOptions): Promise<void> {
  if (read.signal.aborted) return;
  const { planned } = polled;
  const askedAtMs = options.now();
  const { timeoutMs = DEFAULT_TIMEOUT_MS } = planned.source;
  const result = await options.read({ needs: planned, timeoutMs, ...read });
  const atMs = (result.kind === 'response' ? result.atMs : undefined) ?? askedAtMs;
  if (result.kind === 'response') slot.bytes = result.bytes ?? 0;
  const isUrgent = result.kind === 'response' && result.isUrgent === true;
  const downloadMs = (result.kind === 'response' && HTTP_KINDS.includes(read.variant.kind) && result.latencyMs) || 0;
  const intervalMs = Math.max(
    getIntervalMs(polled, { variant: read.variant, bytes: slot.bytes }, options),
    downloadMs > timeoutMs ? downloadMs / LONG_DOWNLOAD_SHARE : 0,
  );
  // All nodes are first read at the same time. Stagger their second reads over the polling interval, which keeps later
  // reads staggered too.
  const usualMs = slot.reading === null ? intervalMs * read.phase : intervalMs;
  const waitMs = isUrgent ? intervalMs * URGENT_SHARE : usualMs;
  const retryMs = Math.max(RETRY_SAMPLES * options.sampleMs, (1000 * polled.slots.size) / RETRIES_PER_SECOND);
  slot.tookMs = options.now() - askedAtMs;
  const restMs = read.variant.isScraped ? slot.tookMs / FAILED_SCRAPE_SHARE : 0;
  const getRetryMs = ({ isTooLarge }: SourceFailure) =>
    isTooLarge ? MAX_DEFAULT_INTERVAL_MS : Math.min(Math.max(waitMs, restMs), retryMs);
  slot.dueAtMs = atMs + (result.kind === 'response' ? waitMs : getRetryMs(result));
  const hasResponded = result.kind !== 'response' && (slot.reading?.kind === 'response' || slot.reading?.hasResponded);
  slot.reading = { ...result, atMs, intervalMs, ...(hasResponded && { hasResponded }) };
  slot.inProgress = null;
}

function getIntervalMs(
  { planned, slots }: PolledSource,
  { variant, bytes }: { readonly variant: RequestVariant; readonly bytes: number },
  { sampleMs, watched = 1 }: PollerOptions,
): number {
  if (planned.source.everyMs !== undefined) return Math.max(sampleMs, planned.source.everyMs);
  const usualMs = sampleMs * (variant.everySamples ?? DEFAULT_SAMPLES[variant.kind] ?? 1);
  const nodes = slots.size * Math.max(1, watched / FULL_SHARES);
  const { readsPerSecond = Number.POSITIVE_INFINITY } = variant;
  const bandwidthMs = Math.min(MAX_DEFAULT_INTERVAL_MS, (1000 * bytes * nodes) / BYTES_PER_SECOND);
  return Math.max(usualMs, bandwidthMs, (1000 * nodes) / readsPerSecond);
}
