import type { StoreMetrics } from './metrics.js';
import { createSlowScore, type SlowScore } from './slow-score.js';
import type { ProbeTimings } from './timings.js';
import type { LinkState } from './transport.js';

export interface InspectorOptions {
  readonly storeId: number;
  readonly listOtherStores: () => readonly number[];
  readonly ping: (storeId: number, seq: number) => void;
  readonly linkState: (storeId: number) => LinkState;
  readonly times: ProbeTimings;
  readonly monotonicMs: () => number;
  readonly metrics: StoreMetrics;
}

/** Periodically measures the latency of the other stores and whether this process's own timers fire on time. */
export interface Inspector {
  /** Returns this store's own slow score, from 1 (healthy) to 100 (slowest). */
  slowScore(): number;
  /**
   * Returns the slow scores of the other stores, as measured by this store. Healthy scores (1) are omitted, because PD
   * does not show them.
   */
  networkSlowScores(): Record<string, number>;
  onPong(storeId: number, seq: number): void;
  /** Discards a store's in-flight probes after the connection to it breaks, since they say nothing about latency. */
  onDown(storeId: number): void;
  /** Evaluates the previous round of probes and sends the next. Call this every `everyMs`. */
  runRound(): void;
}

/**
 * Timing of the store's slow score, which ranges from 1 (healthy) to 100 (PD evicts the store's leaders). As in a real
 * TiKV, the score is updated every ten seconds and takes five minutes to recover fully. A sped-up lab keeps these
 * times, so that brief CPU stalls on a busy machine do not trigger an eviction.
 */
const STORE_ROUND_MS = 10_000;
const STORE_RECOVERY_MS = 300_000;
/**
 * Maximum time that a single stall of this process adds to the current scoring period (`STORE_ROUND_MS`). Without this
 * cap, one long stall could fill a whole period, and every sample in that period would be slow.
 */
const MAX_STALL_MS = 1_000;
/** Timer delay above which a sample counts as slow in the store's own slow score. */
const SLOW_TIMER_THRESHOLD_MS = 500;
/**
 * Minimum probe latency that is recorded in the histogram. TiKV does not record faster responses, so a rising sample
 * count is itself a sign of a slow network.
 */
const MIN_RECORDED_LATENCY_MS = 100;
const MAX_PROBES_IN_FLIGHT = 60;
/**
 * How late a timer may fire before this process is considered to have stalled. The value is a fraction of the latency
 * at which a probe counts as slow. After a stall, the process cannot know whether the other stores responded in time,
 * so it discards the in-flight probes.
 */
const STALL_THRESHOLD_RATIO = 0.5;

interface Probe {
  readonly seq: number;
  readonly sentAt: number;
}

/**
 * Creates a monitor that scores how slow this store and its connections to other stores are. It has no timer: the
 * caller sends its probes together with the Raft heartbeats, which saves wake-ups.
 */
export function createInspector(options: InspectorOptions): Inspector {
  const { metrics, monotonicMs, times } = options;
  const own = createSlowScore({ recoveryMs: STORE_RECOVERY_MS });
  const scores = new Map<number, SlowScore>();
  const inFlight = new Map<number, Probe[]>();
  let seq = 0;
  let wokenAt = monotonicMs();
  let ownRound = { slow: 0, total: 0, elapsedMs: 0 };

  function runRound(): void {
    const now = monotonicMs();
    const elapsedMs = now - wokenAt;
    const lateMs = elapsedMs - times.everyMs;
    wokenAt = now;
    updateOwnScore({ elapsedMs, lateMs });
    if (lateMs > STALL_THRESHOLD_RATIO * times.slowFrom * times.everyMs) inFlight.clear();
    for (const storeId of options.listOtherStores()) probe(storeId, now);
    show();
  }

  function show(): void {
    metrics.slowScore.set({ type: 'raft' }, own.value);
    metrics.slowScore.set({ type: 'network' }, Math.max(1, ...[...scores.values()].map((score) => score.value)));
  }

  function updateOwnScore({ elapsedMs, lateMs }: { readonly elapsedMs: number; readonly lateMs: number }): void {
    ownRound = {
      slow: ownRound.slow + (lateMs > SLOW_TIMER_THRESHOLD_MS ? 1 : 0),
      total: ownRound.total + 1,
      elapsedMs: ownRound.elapsedMs + Math.min(elapsedMs, MAX_STALL_MS),
    };
    if (ownRound.elapsedMs < STORE_ROUND_MS) return;
    own.endRound(ownRound);
    ownRound = { slow: 0, total: 0, elapsedMs: 0 };
  }

  function probe(storeId: number, now: number): void {
    // A refused connection indicates a problem with the other store's process, not with the network.
    const refused = options.linkState(storeId) === 'refused';
    const unanswered = refused ? [] : (inFlight.get(storeId) ?? []);
    score(storeId).endRound({ slow: unanswered.length >= times.slowFrom ? 1 : 0, total: 1, elapsedMs: times.everyMs });
    if (refused) inFlight.delete(storeId);
    else inFlight.set(storeId, [...unanswered, { seq: ++seq, sentAt: now }].slice(-MAX_PROBES_IN_FLIGHT));
    options.ping(storeId, seq);
  }

  function score(storeId: number): SlowScore {
    const known = scores.get(storeId) ?? createSlowScore({ recoveryMs: times.recoveryMs });
    scores.set(storeId, known);
    return known;
  }

  // Publish the initial, healthy scores now, in case metrics are scraped before the first round of probes.
  show();
  return {
    slowScore: () => own.value,
    networkSlowScores: () =>
      Object.fromEntries([...scores].filter(([, { value }]) => value > 1).map(([id, { value }]) => [id, value])),
    onPong(storeId, answered) {
      const probes = inFlight.get(storeId) ?? [];
      const probe = probes.find((candidate) => candidate.seq === answered);
      if (probe === undefined) return;
      inFlight.set(
        storeId,
        probes.filter((candidate) => candidate.seq > answered),
      );
      const tookMs = monotonicMs() - probe.sentAt;
      if (tookMs < MIN_RECORDED_LATENCY_MS) return;
      metrics.inspectNetworkSeconds.observe({ source: options.storeId, target: storeId }, tookMs / 1000);
    },
    onDown: (storeId) => void inFlight.delete(storeId),
    runRound,
  };
}
