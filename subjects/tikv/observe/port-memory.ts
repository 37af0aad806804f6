import { NOT_AVAILABLE } from '../../../src/domain/diagnosis/evidence.js';
import { type Gap, gap, type Reading } from '../../../src/domain/monitor/reading.js';

/** One port, and how it is asked. */
export interface PortLook<T> {
  /** What it is and where: `status 10.0.1.4:20180`. */
  readonly port: string;
  readonly look: () => Promise<Reading<T>>;
  readonly isOpen: (value: T) => boolean;
  /** How long a good answer stands; absent: not at all. */
  readonly goodForMs?: number;
}

const TURNS = 10;

/** Which ports have ever answered us. */
export interface PortMemory {
  ask<T>(port: PortLook<T>): Promise<Reading<T>>;
}

/** After trouble each sample looks for itself, until what was wrong could have cleared. */
const WARY_MS = 60_000;

/** A port that never answered is tried again after so long only: each try costs a whole deadline. */
const TRY_AGAIN_MS = 30_000;

/**
 * From outside of a cluster some ports cannot be reached at all: a status port on loopback, an address of an inner network.
 * Until a port has answered us once, its silence says nothing about its process; so it is a gap, not a sign. One per cluster:
 * it outlives whoever comes and goes there.
 */
export function createPortMemory(clock: () => number): PortMemory {
  const opened = new Set<string>();
  const good = new Map<string, { readonly until: number; readonly reading: Reading<unknown> }>();
  const troubledAt = new Map<string, number>();
  let turn = 0;
  const closed = new Map<string, { readonly at: number; readonly gap: Gap }>();
  return {
    async ask<T>({ port, look, isOpen, goodForMs = 0 }: PortLook<T>): Promise<Reading<T>> {
      const kept = good.get(port);
      if (kept && goodForMs > 0 && clock() < kept.until) return kept.reading as Reading<T>;
      good.delete(port);
      const last = closed.get(port);
      if (last && clock() - last.at < TRY_AGAIN_MS) return last.gap;
      const reading = await look();
      if (reading.known && isOpen(reading.value)) {
        opened.add(port);
        closed.delete(port);
        // Spread, so that the ports of a large cluster are not all asked in one sample.
        turn = (turn + 1) % TURNS;
        const isWary = clock() - (troubledAt.get(port) ?? Number.NEGATIVE_INFINITY) < WARY_MS;
        if (!isWary) good.set(port, { until: clock() + (goodForMs * (turn + TURNS / 2)) / TURNS, reading });
      } else troubledAt.set(port, clock());
      if (!reading.known || opened.has(port)) return reading;
      const never = { at: reading.observedAt, source: reading.source };
      const shut = gap(`${NOT_AVAILABLE}it has never answered from where Medic runs`, never);
      closed.set(port, { at: clock(), gap: shut });
      return shut;
    },
  };
}

/** For a lab of our own: every port is meant for us. */
export const EVERY_PORT_IS_OPEN: PortMemory = { ask: ({ look }) => look() };
