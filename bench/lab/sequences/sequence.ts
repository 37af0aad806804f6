import { FAULT_EVENTS, RECOVERY_EVENTS, type RowContext, type SequenceEvent, type Target } from './events.js';
import { expandRows, type Recording, type Row } from './rows.js';

/**
 * Reference point for event times. `during` times are measured from the injection of the fault, and `after` times from
 * its removal.
 */
export type Phase = 'during' | 'after';

/** The first occurrence of an event. */
export interface EventOccurrence {
  readonly phase: Phase;
  readonly event: SequenceEvent;
  readonly s: number;
}

/**
 * The recovery phase starts this many seconds before the recorded time of the fault's removal. On the real cluster,
 * that time was logged when the removal finished, so the first signs of recovery can precede it.
 */
const HEALING_ALLOWANCE_S = 1;

/** Returns the events that occurred in a recording, in order. */
export function extractEventSequence(recording: Recording): EventOccurrence[] {
  const rows = expandRows(recording);
  const healedAtS = recording.healed_at_s ?? Number.POSITIVE_INFINITY;
  const untouched = rows.filter(({ s }) => s < 0);
  const during = rows.filter(({ s }) => s >= 0 && s < healedAtS - HEALING_ALLOWANCE_S);
  const after = rows.filter(({ s }) => s >= healedAtS - HEALING_ALLOWANCE_S);
  const before = untouched.at(-1) ?? rows[0];
  if (before === undefined) return [];
  const sampleContext = { before, target: findTargetStore(recording), pdLeaderBefore: recording.pd_leader_before };
  return [
    ...findFirstOccurrences({
      phase: 'during',
      events: FAULT_EVENTS,
      start: before,
      rows: during,
      look: sampleContext,
      zeroS: 0,
    }),
    ...findFirstOccurrences({
      phase: 'after',
      events: RECOVERY_EVENTS,
      start: during.at(-1) ?? before,
      rows: after,
      look: sampleContext,
      zeroS: healedAtS,
    }),
  ];
}

interface PhaseScanOptions {
  readonly phase: Phase;
  readonly events: readonly SequenceEvent[];
  /** The last observation of the cluster before the phase began. Events that it already shows are ignored. */
  readonly start: Row;
  readonly rows: readonly Row[];
  readonly look: Omit<RowContext, 'row' | 'last'>;
  readonly zeroS: number;
}

function findFirstOccurrences({ phase, events, start, rows, look, zeroS }: PhaseScanOptions): EventOccurrence[] {
  const seen = events.flatMap((event): EventOccurrence[] => {
    if (event.matches({ ...look, row: start, last: start })) return [];
    const row = rows.find((row, index) => event.matches({ ...look, row, last: rows[index - 1] ?? start }));
    return row === undefined ? [] : [{ phase, event, s: Math.max(0, Math.round((row.s - zeroS) * 10) / 10) }];
  });
  return seen.sort((a, b) => a.s - b.s);
}

/** Returns the store named in a fault's description, or `null` for PD faults. */
function findTargetStore({ what, stores_by_id }: Recording): Target | null {
  const name = /tikv-?(\d+)/.exec(what);
  const found = Object.entries(stores_by_id).find(([, store]) => store === name?.[0]);
  return name && found ? { id: found[0], number: Number(name[1]) } : null;
}
