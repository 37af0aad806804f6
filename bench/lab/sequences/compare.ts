import type { SequenceEvent } from './events.js';
import type { EventOccurrence, Phase } from './sequence.js';

export type Verdict = 'agrees' | 'earlier' | 'later' | 'only real' | 'only simulated';

/**
 * An event's time in the real cluster's recording and in the simulator's. A time is `null` if the event never occurred
 * in that recording.
 */
export interface EventComparison {
  readonly phase: Phase;
  readonly event: string;
  readonly realS: number | null;
  readonly standInS: number | null;
  readonly verdict: Verdict;
}

export interface Comparison {
  /** Events in the order in which they occurred on the real cluster. */
  readonly events: readonly EventComparison[];
  /**
   * Pairs of events that were each within tolerance but occurred in the opposite order in the simulator. Each pair is
   * written as `A < B`, in the real cluster's order.
   */
  readonly swapped: readonly string[];
}

/**
 * If two events were fewer than this many seconds apart on the real cluster, they may occur in either order in the
 * simulator.
 */
const ORDER_TOLERANCE_S = 5;

/** Compares the simulator's events with the real cluster's, by order and by each event's time tolerance. */
export function compareSequences({
  real,
  standIn,
}: {
  real: readonly EventOccurrence[];
  standIn: readonly EventOccurrence[];
}): Comparison {
  const shared = real.flatMap((seen) => {
    const other = standIn.find((one) => isSameEvent(one, seen));
    return other ? [[seen, other] as const] : [];
  });
  const inBoth = shared.map(([seen, other]) =>
    buildEventComparison(seen, getTimingVerdict(seen.event, other.s - seen.s), other.s),
  );
  const onlyReal = real.filter((seen) => !standIn.some((one) => isSameEvent(one, seen)));
  const onlySimulated = standIn.filter((seen) => !real.some((one) => isSameEvent(one, seen)));
  const events = [
    ...inBoth,
    ...onlyReal.map((seen) => buildEventComparison(seen, 'only real', null)),
    ...onlySimulated.map(
      (seen): EventComparison => ({ ...buildEventComparison(seen, 'only simulated', seen.s), realS: null }),
    ),
  ];
  const inTime = shared.filter(([seen, other]) => getTimingVerdict(seen.event, other.s - seen.s) === 'agrees');
  const swapped = inTime.flatMap(([a, otherA]) =>
    inTime
      .filter(([b, otherB]) => b.phase === a.phase && a.s + ORDER_TOLERANCE_S <= b.s && otherA.s > otherB.s)
      .map(([b]) => `${a.event.name} < ${b.event.name}`),
  );
  return { events: events.sort(byPhaseAndTime), swapped };
}

/** Returns one line per difference. The lines contain no times, so they are stable across runs. */
export function listDifferences({ events, swapped }: Comparison): string[] {
  const disagreeing = events.filter(({ verdict }) => verdict !== 'agrees');
  return [
    ...disagreeing.map(({ phase, event, verdict }) => `${verdict}: ${phase === 'after' ? 'healed, ' : ''}${event}`),
    ...swapped.map((pair) => `swapped: ${pair}`),
  ];
}

const buildEventComparison = (
  { phase, event, s }: EventOccurrence,
  verdict: Verdict,
  simulatedS: number | null,
): EventComparison => ({
  phase,
  event: event.name,
  realS: s,
  standInS: simulatedS,
  verdict,
});

const isSameEvent = (a: EventOccurrence, b: EventOccurrence): boolean =>
  a.phase === b.phase && a.event.name === b.event.name;

function getTimingVerdict({ toleranceS }: SequenceEvent, lateS: number): Verdict {
  if (Math.abs(lateS) <= toleranceS) return 'agrees';
  return lateS > 0 ? 'later' : 'earlier';
}

function byPhaseAndTime(a: EventComparison, b: EventComparison): number {
  if (a.phase !== b.phase) return a.phase === 'during' ? -1 : 1;
  return (a.realS ?? a.standInS ?? 0) - (b.realS ?? b.standInS ?? 0);
}
