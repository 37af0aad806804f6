/**
 * The kinds of routine polling, most important first. `confirmation` polls a service with a suspected failure, `sample`
 * polls any other service, and `source` reads a data source for the health checks that are defined in YAML.
 */
const PRIORITIES = ['confirmation', 'sample', 'source'] as const;
export type Priority = (typeof PRIORITIES)[number];

/**
 * Starts routine polls only as fast as this process can handle them. Work for tickets is never throttled, so it takes
 * priority over polling. Without throttling, an overloaded process would have thousands of requests open and be too
 * slow to finish any of them in time.
 */
export interface Pacer {
  schedule(priority: Priority, start: () => void): void;
  getDelayMs(priority: Priority): number;
}

/** Returns the total time that the event loop has spent working and waiting, in ms. */
export type LoadMeter = () => { readonly active: number; readonly idle: number };

/**
 * Event loop utilisation above which routine polling is delayed. It is higher than the use of CPU, because it includes
 * the time for which the loop is blocked, as when it starts a process.
 */
const MAX_UTILIZATION = 0.85;
/** Bounds the budget of spare event loop time, which grows while the loop is idle and shrinks while busy. */
const SPARE_MS = { min: -200, max: 20 };
/** These polls start under any load, so that polling never stops and small deployments are never delayed. */
const GUARANTEED = { perSecond: 40, burst: 100 };
/**
 * While tickets wait for CPU, routine polls are limited to this rate even if the event loop has time: under a CPU quota,
 * what it uses is missing in the Temporal server and the workflow thread. A poll that has waited `maxDelayMs` goes on
 * as usual, so that no service is left unmonitored.
 */
const YIELDING = { perSecond: 2, burst: 10, maxDelayMs: { sample: 15_000, source: 60_000 } };
/** Decides in rotation which priority's queue is served first, so that no priority is starved. */
const TURNS: readonly Priority[] = ['confirmation', 'confirmation', 'confirmation', 'sample', 'source'];
const WAIT_WHEN_BUSY_MS = 10;
const WAIT_WHEN_YIELDING_MS = 250;

interface Waiting {
  readonly start: () => void;
  readonly sinceMs: number;
}

export interface PacerOptions {
  readonly meter?: LoadMeter;
  readonly areTicketsLate?: () => boolean;
}

export function createPacer(options: PacerOptions = {}): Pacer {
  const { meter = () => performance.eventLoopUtilization(), areTicketsLate = () => false } = options;
  const queues: Record<Priority, Waiting[]> = { confirmation: [], sample: [], source: [] };
  const getTimeMs = ({ active, idle } = meter()) => active + idle;
  let measured = meter();
  let spareMs = SPARE_MS.max;
  let guaranteed = GUARANTEED.burst;
  let whileYielding = YIELDING.burst;
  let turn = 0;
  let timer: NodeJS.Timeout | null = null;

  function measure(): void {
    const now = meter();
    const elapsedMs = getTimeMs(now) - getTimeMs(measured);
    const gainedMs = MAX_UTILIZATION * elapsedMs - (now.active - measured.active);
    spareMs = Math.min(SPARE_MS.max, Math.max(SPARE_MS.min, spareMs + gainedMs));
    guaranteed = Math.min(GUARANTEED.burst, guaranteed + (GUARANTEED.perSecond * elapsedMs) / 1_000);
    whileYielding = Math.min(YIELDING.burst, whileYielding + (YIELDING.perSecond * elapsedMs) / 1_000);
    measured = now;
  }

  function takeGuaranteedTurn(): boolean {
    if (guaranteed < 1) return false;
    guaranteed -= 1;
    return true;
  }

  const isEmpty = () => PRIORITIES.every((priority) => queues[priority].length === 0);

  const getDelayMs = (priority: Priority) => {
    const [oldest] = queues[priority];
    return oldest ? getTimeMs() - oldest.sinceMs : 0;
  };
  const mustYield = (priority: Priority) =>
    priority !== 'confirmation' &&
    whileYielding < 1 &&
    areTicketsLate() &&
    getDelayMs(priority) < YIELDING.maxDelayMs[priority];

  function begin(start: () => void): void {
    whileYielding = Math.max(0, whileYielding - 1);
    start();
  }

  /**
   * Starts at most one poll per iteration of the event loop. The Temporal SDK handles only one task per iteration, so
   * starting polls in batches would slow it to a few tasks a second. Workflows would then time out before they could
   * open tickets.
   */
  function startNext(): void {
    measure();
    const order = [TURNS[turn % TURNS.length] ?? 'sample', ...PRIORITIES];
    const next = order.find((priority) => queues[priority].length > 0 && !mustYield(priority));
    const waiting = next && (takeGuaranteedTurn() || spareMs > 0) && queues[next].shift();
    if (waiting) {
      turn += 1;
      begin(waiting.start);
    }
    const waitMs = !next ? WAIT_WHEN_YIELDING_MS : spareMs > 0 ? 0 : WAIT_WHEN_BUSY_MS;
    timer = isEmpty() ? null : setTimeout(startNext, waitMs).unref();
  }

  return {
    schedule(priority, start) {
      measure();
      if (timer === null && !mustYield(priority) && takeGuaranteedTurn()) return begin(start);
      queues[priority].push({ start, sinceMs: getTimeMs() });
      timer ??= setTimeout(startNext, 0).unref();
    },
    getDelayMs,
  };
}

/** Delays up to these limits are normal, for example when many services are due to be polled at once. */
const NORMAL_DELAY_MS = { sample: 5_000, source: 60_000 };

/** Describes how far routine polling has fallen behind. Returns `null` if it is on time. */
export function describePollingDelay(pacer: Pacer): string | null {
  const late = (['sample', 'source'] as const).flatMap((priority) => {
    const delayMs = pacer.getDelayMs(priority);
    const what = priority === 'sample' ? 'health polls' : 'reads of metrics and settings';
    return delayMs > NORMAL_DELAY_MS[priority] ? `${what} start ${Math.round(delayMs / 1_000)} s late` : [];
  });
  return late.length === 0 ? null : late.join(', and ');
}
